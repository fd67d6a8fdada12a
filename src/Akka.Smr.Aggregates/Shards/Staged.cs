using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>A change with its result.</summary>
/// <param name="Change">The change.</param>
/// <param name="After">The aggregate's record afterwards; null if it does not exist.</param>
/// <param name="LastImported">The last imported event of the aggregate before the change.</param>
internal sealed record Staged(AggregateChange Change, AggregateRecord? After, long LastImported)
{
    /// <summary>The aggregate's record before the change, without transactions; null if it did not exist.</summary>
    public AggregateRecord? Before { get; init; }

    /// <summary>The stamp of the change's transaction; zero for a single command.</summary>
    public long CommittedAt { get; init; }

    /// <summary>The messages to send. They exist only on the leader that made the decision.</summary>
    public List<PendingTell>? Tells { get; init; }
}
