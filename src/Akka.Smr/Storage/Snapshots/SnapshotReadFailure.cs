namespace Akka.Smr.Storage.Snapshots;

/// <summary>The reason why a part of a snapshot cannot be read.</summary>
/// <param name="Reason">A description of what is missing, corrupt or has timed out.</param>
/// <param name="IsCorrupt">
/// True if the store replied and its data is corrupt or missing, so a retry would fail too. Other store failures may be transient.
/// </param>
internal sealed record SnapshotReadFailure(string Reason, bool IsCorrupt)
{
    /// <summary>Creates the failure for a store call that has failed or has found corrupt data.</summary>
    public static SnapshotReadFailure Of(string what, in StoreOutcome outcome) =>
        outcome.IsCorrupt
            ? Corrupt($"{what} is corrupt: {outcome.Failure}")
            : new SnapshotReadFailure($"{what} can't be read: {outcome.Failure}.", false);

    /// <summary>Creates the failure for missing or corrupt data.</summary>
    public static SnapshotReadFailure Corrupt(string reason) => new(reason, true);
}
