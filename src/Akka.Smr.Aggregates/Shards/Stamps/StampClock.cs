using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Shards.Stamps;

/// <summary>
/// Issues a shard's stamps, and records the greatest one in its log. It is separate from the clock of transactions, whose stamp must
/// stand still after a fork until the regions are compared. It has no state until the first stamped decision.
/// </summary>
internal sealed class StampClock(HandoverParticipant slices, SeenStamp node)
{
    private bool _hasUnstamped;

    /// <inheritdoc cref="StampClockPart.Stamp" />
    public long Closed { get; private set; }

    /// <inheritdoc cref="StampClockPart.ForkedAt" />
    public long ForkedAt { get; private set; }

    /// <summary>The greatest stamp in this leader's decisions, applied or not. That of a void decision does no harm.</summary>
    public long LastIssued { get; private set; }

    /// <summary>The greatest applied stamp of any kind, also of the shards from which slices came. Later stamps exceed it.</summary>
    public long Applied => Math.Max(Closed, slices.Clock.Stamp);

    /// <summary>True if <see cref="Closed"/> covers every change. The next stamped decision makes it true.</summary>
    public bool IsSettled => Closed > 0 && !_hasUnstamped && slices.Clock.Stamp <= Closed;

    public StampClockPart[] Parts => Closed == 0 ? [] : [new StampClockPart(Closed, _hasUnstamped, ForkedAt)];

    /// <summary>Returns the stamp of the leader's next decision. It exceeds every stamp that this node has seen.</summary>
    /// <param name="seen">A stamp that it must exceed.</param>
    /// <param name="now">The leader's time.</param>
    public long Issue(long seen, long now) =>
        LastIssued = Math.Max(Math.Max(Math.Max(LastIssued, Applied), Math.Max(seen, node.Value)) + 1, now);

    /// <summary>Returns the stamp of a decision that only closes one. It is no greater, so that idle shards come to rest.</summary>
    public long IssueExactly(long stamp)
    {
        LastIssued = Math.Max(LastIssued, stamp);
        return stamp;
    }

    public void Advance(long stamp)
    {
        (_hasUnstamped, Closed) = (_hasUnstamped && stamp <= Applied, Math.Max(Closed, stamp));
        node.Observe(stamp);
    }

    public void MarkUnstamped() => _hasUnstamped = Closed > 0;

    /// <summary>Skips the stamps that a fork may have lost. Stamps that are ahead of the time have increased by one each.</summary>
    public void Fork(long now)
    {
        if (Closed > 0)
            Closed = ForkedAt = Math.Max(now, Applied < now ? 0 : Applied + TimeSpan.TicksPerSecond);
    }

    public void Restore(StampClockPart part)
    {
        (Closed, _hasUnstamped, ForkedAt) = part;
        node.Observe(Closed);
    }
}
