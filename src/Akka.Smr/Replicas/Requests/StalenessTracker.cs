using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// How old a replica's state is at most. It is known by nothing but the read indexes that the replica itself has asked for: once it has
/// applied one, its state includes all that was acknowledged to anybody before it asked. The answer may have been long on its way, and
/// whoever speaks as a leader may have been deposed long ago.
/// </summary>
internal sealed class StalenessTracker
{
    // A replica that falls behind forgets the later ones, and takes itself for older than it is.
    private const int MostAwaited = 64;

    private readonly Dictionary<long, Instant> _asked = [];
    private readonly Queue<(LogIndex Index, Instant AskedAt)> _awaited = new();
    private LogIndex _applied;
    private Instant? _completeAsOf;

    /// <summary>A read index is asked for, by a round to a quorum: a lease would make this the matter of two clocks.</summary>
    public void Asked(long question, Instant now) => _asked.Add(question, now);

    /// <summary>The question has failed.</summary>
    public void Failed(long question) => _asked.Remove(question);

    /// <summary>The question is answered; one that is not known is passed over.</summary>
    public void Answered(long question, LogIndex index)
    {
        if (!_asked.Remove(question, out var askedAt))
            return;
        if (_awaited.Count < MostAwaited)
            _awaited.Enqueue((index, askedAt));
        Applied(_applied);
    }

    /// <summary>The state goes up to here.</summary>
    public void Applied(LogIndex index)
    {
        _applied = index;
        while (_awaited.TryPeek(out var next) && next.Index <= index)
            _completeAsOf = _awaited.Dequeue().AskedAt;
    }

    /// <summary>Whether the state certainly includes all that was acknowledged up to a time of this machine's wall clock.</summary>
    public bool IsCompleteAsOf(long utcTicks) => _completeAsOf is { } then && then.UtcTicks >= utcTicks;

    /// <summary>Whether the state is certainly no older than this.</summary>
    public bool IsWithin(TimeSpan age, Instant now) => _completeAsOf is { } then && Between(then, now) <= age;

    /// <summary>A machine that sleeps may stop its monotonic clock, and one that is set its wall clock: the later of the two is right, or too careful.</summary>
    private static TimeSpan Between(Instant then, Instant now)
    {
        var (steady, told) = (now.Monotonic - then.Monotonic, TimeSpan.FromTicks(now.UtcTicks - then.UtcTicks));
        return steady > told ? steady : told;
    }
}
