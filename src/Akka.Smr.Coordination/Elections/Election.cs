using System.Runtime.CompilerServices;
using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Elections;

/// <summary>
/// A leader election. The earliest candidate leads, and the next one takes over when the leader resigns or its session expires.
/// </summary>
public sealed class Election
{
    private readonly Coordination _coordination;
    private readonly SessionQueue _queue;

    internal Election(Coordination coordination, string name, SessionQueue queue) =>
        (_coordination, Name, _queue) = (coordination, name, queue);

    /// <summary>The name of the election.</summary>
    public string Name { get; }

    /// <summary>
    /// Becomes a candidate and waits until elected. Failures and cancellation behave as in <see cref="Locks.ClusterLock.Acquire"/>.
    /// </summary>
    /// <param name="value">The value that observers see while this candidate leads, such as an address.</param>
    /// <param name="cancellationToken">
    /// Cancels the wait with an <see cref="OperationCanceledException"/> and withdraws the candidacy.
    /// </param>
    public async Task<Leadership> Campaign(string value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return new Leadership(
            Name,
            await _queue.Enter(new AcquireOptions { Value = Encoding.UTF8.GetBytes(value) }, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Returns the current leader, or null if there is none.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<ElectedLeader?> Leader(CancellationToken cancellationToken = default) =>
        Of(await _queue.First(cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// Yields the current leader, and then each change of the leader or its value; null means that there is no leader. The stream survives
    /// node and network failures. A slow reader skips leaders that have already been replaced.
    /// </summary>
    /// <param name="cancellationToken">Ends the stream with an <see cref="OperationCanceledException"/>.</param>
    public async IAsyncEnumerable<ElectedLeader?> Leaders([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ElectedLeader? last = null;
        var isFirst = true;
        await foreach (var list in _coordination.RetryingKeys.Follow(KeyRange.Prefix(Name + "/"), _queue.First, cancellationToken)
            .ConfigureAwait(false))
        {
            var leader = Of(list);
            if (leader == last && !isFirst)
                continue;
            (last, isFirst) = (leader, false);
            yield return leader;
        }
    }

    private static ElectedLeader? Of(KeyList first) =>
        first.Entries is [var leader] ? new ElectedLeader(leader.Text, leader.CreateRevision) : null;
}
