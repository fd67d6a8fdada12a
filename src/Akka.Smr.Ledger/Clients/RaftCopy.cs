using Akka.Smr.Ledger.Protos;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Ledger.Clients;

/// <summary>Confirms a replica's state with a linearizable read, which a Raft group does not log. Thread-safe.</summary>
internal sealed class RaftCopy(SmrClient group, TaskClock clock)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    // An index that was committed while this process ran; zero if none is known.
    private long _reached;
    private volatile bool _isCutOff;
    private int _isProbing;

    /// <summary>Takes the index of a command that this process has sent. No earlier process has applied it.</summary>
    public void OnCommitted(long index) => Interlocked.CompareExchange(ref _reached, index, 0);

    /// <inheritdoc cref="ILocalCopy.CatchUp" />
    public async Task<(long Index, Recency Recency)> CatchUp()
    {
        // Only the first readers wait for a majority that is missing.
        if (!_isCutOff && await Confirm().ConfigureAwait(false) is { } index)
            return (index, Recency.Current);
        if (Interlocked.Exchange(ref _isProbing, 1) == 0)
            _ = Probe();
        var status = await group.Status().ConfigureAwait(false);
        if (status.Role == "Standby")
            return (status.CommitIndex, Recency.Unknown);
        if (Volatile.Read(ref _reached) is > 0 and var reached)
            return (reached, Recency.Unknown);

        // A restarted replica does not know which entries after its snapshot it had applied.
        return status.Role != "Recovering" && status.AppliedIndex >= status.LastLogIndex
            ? (status.AppliedIndex, Recency.Unknown)
            : throw new SmrRejectedException(SmrRejection.Unavailable, "The replica has not applied its log since it started.");
    }

    private async Task Probe()
    {
        try
        {
            await Confirm().ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _isProbing, 0);
        }
    }

    private async Task<long?> Confirm()
    {
        // No checkpoint has this size, so the reply is empty.
        using var timeout = clock.Timeout(MaxWait);
        var result = await group.Query<object>(new GetCheckpoint { MinSize = long.MaxValue }, ReadConsistency.Linearizable, timeout.Token)
            .ConfigureAwait(false);
        _isCutOff = !result.IsDone;
        if (!result.IsDone)
            return null;
        Volatile.Write(ref _reached, result.Index);
        return result.Index;
    }
}
