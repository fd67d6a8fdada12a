namespace Akka.Smr.Storage.Snapshots;

/// <summary>Why something of a snapshot can't be had.</summary>
/// <param name="Reason">What is missing, damaged, or not answered.</param>
/// <param name="IsDamage">
/// Whether the store has answered, and what it has is not what was stored there: then trying again is in vain. A store that fails may
/// be well again.
/// </param>
internal sealed record SnapshotReadFailure(string Reason, bool IsDamage)
{
    /// <summary>The store has failed, or can't make sense of its own bytes.</summary>
    public static SnapshotReadFailure Of(string what, in StoreOutcome outcome) =>
        outcome.IsDamage ? Damage($"{what} is damaged: {outcome.Failure}") : new SnapshotReadFailure($"{what} can't be read: {outcome.Failure}.", false);

    /// <summary>What was stored is not there, or not as it was.</summary>
    public static SnapshotReadFailure Damage(string reason) => new(reason, true);
}
