namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// The snapshot on which the replica's log builds is missing or corrupt. The message gives the affected part and the remedy.
/// </summary>
internal sealed class CorruptSnapshotException(string what) : Exception(
    $"The snapshot store is corrupt. {what} This replica has stopped, because its log was trimmed up to that snapshot. "
    + StoreFailures.Remedy);
