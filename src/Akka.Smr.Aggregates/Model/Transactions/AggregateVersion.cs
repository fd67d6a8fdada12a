namespace Akka.Smr.Aggregates;

/// <summary>
/// Identifies a state of an aggregate. It changes with every event, and survives splits, merges and moves. The default value stands for an
/// aggregate without events.
/// </summary>
/// <param name="Incarnation">
/// Distinguishes the aggregate from earlier ones that had the same id and have ended. It also changes with the first event after a restore,
/// a recovery or a promotion, so that a version whose event was lost never matches another state.
/// </param>
/// <param name="Sequence">The sequence number of the aggregate's last event.</param>
public readonly record struct AggregateVersion(long Incarnation, long Sequence)
{
    /// <summary>The version of an aggregate that has no events yet, or that has ended.</summary>
    public static AggregateVersion None => default;

    /// <inheritdoc />
    public override string ToString() => this == None ? "none" : FormattableString.Invariant($"{Incarnation}.{Sequence}");
}
