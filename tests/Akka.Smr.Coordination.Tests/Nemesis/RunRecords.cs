using Akka.Smr.Coordination.Keys;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>Records all client requests and results, and checks their invariants.</summary>
internal sealed class RunRecords
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    public CellTransactionHistory Transactions { get; } = new();

    public RevisionHistoryChecker Revisions { get; } = new();

    public LockHolderHistory Holders { get; } = new();

    public GuardedStorage Storage { get; } = new();

    /// <summary>
    /// Waits until the store is idle and all watchers have seen its last revision, then returns that revision. Call it after the clients
    /// have stopped.
    /// </summary>
    public async Task<long> Close(Coordination coordination, IReadOnlyCollection<Watcher> watchers)
    {
        // Only killed clients may have left keys. Those are deleted when their sessions expire.
        var keys = coordination.Keys;
        var list = await keys.List(KeyRange.All);
        for (var end = coordination.Time.Now
            + WaitTimeout; list.Entries.FirstOrDefault(entry => entry.Session != 0) is { } left; list = await keys.List(KeyRange.All))
            await Wait(coordination, end, $"{left.Key} outlives its session.");

        Revisions.Listed("", list);
        var last = await keys.Put($"{Cells.Prefix}end", "");
        for (var end = coordination.Time.Now + WaitTimeout; watchers.FirstOrDefault(
            watcher => watcher.Record is null || watcher.Record.Last < last) is { } late;)
            await Wait(coordination, end, $"{late.Record} ends at {late.Record?.Last}, and was never told of revision {last}.");
        return last;
    }

    /// <param name="last">The revision returned by <see cref="Close"/>.</param>
    public void Verify(long last)
    {
        Revisions.Verify(last);
        Transactions.Verify();
        Holders.Verify();
        Storage.Verify();
    }

    private static Task Wait(Coordination coordination, TimeSpan end, string failureMessage)
    {
        Assert.True(coordination.Time.Now < end, failureMessage);
        return coordination.Time.Delay(PollInterval, CancellationToken.None);
    }
}
