using System.Runtime.CompilerServices;
using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Elections;

/// <summary>An election of one leader: who came first leads, and the next one follows when it resigns or dies.</summary>
public sealed class Election
{
    private readonly Coordination _coordination;
    private readonly SessionQueue _line;

    internal Election(Coordination coordination, string name, SessionQueue line) => (_coordination, Name, _line) = (coordination, name, line);

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>Stands for election, and waits until it leads. Fails and is cancelled as <see cref="Locks.ClusterLock.Acquire"/>.</summary>
    /// <param name="value">What all are told who ask for the leader, as an address.</param>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>, and the candidacy.</param>
    public async Task<Leadership> Campaign(string value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return new Leadership(Name, await _line.Enter(new AcquireOptions { Value = Encoding.UTF8.GetBytes(value) }, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Who leads; null if nobody does.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<ElectedLeader?> Leader(CancellationToken cancellationToken = default) =>
        Of(await _line.First(cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// Who leads now, and from then on each who leads or proclaims something new, over any failure; null while nobody does. Whoever reads slowly is not
    /// told those who lead no more.
    /// </summary>
    /// <param name="cancellationToken">Ends it by an <see cref="OperationCanceledException"/>.</param>
    public async IAsyncEnumerable<ElectedLeader?> Leaders([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ElectedLeader? last = null;
        var isFirst = true;
        await foreach (var list in _coordination.PatientKeys.Follow(KeyRange.Prefix(Name + "/"), _line.First, cancellationToken).ConfigureAwait(false))
        {
            var leader = Of(list);
            if (leader == last && !isFirst)
                continue;
            (last, isFirst) = (leader, false);
            yield return leader;
        }
    }

    private static ElectedLeader? Of(KeyList first) => first.Entries is [var leader] ? new ElectedLeader(leader.Text, leader.CreateRevision) : null;
}
