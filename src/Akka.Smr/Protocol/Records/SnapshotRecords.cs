using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Protocol.Records;

/// <summary>One stored piece of a snapshot.</summary>
internal sealed record SnapshotPiece(ReadOnlyMemory<byte> Bytes) : ISmrMessage;

/// <summary>The stored metadata of a complete snapshot and its pieces. A snapshot without a manifest counts as nonexistent.</summary>
internal sealed record SnapshotManifest(SnapshotMeta Snapshot, IReadOnlyList<PieceSummary> Pieces) : ISmrMessage;

/// <summary>The length and <see cref="SnapshotDigest"/> of a piece.</summary>
internal readonly record struct PieceSummary(int Length, ulong Digest);

/// <summary>
/// The stored list of all snapshots, complete or not, that may have data in the store. It is needed because a snapshot store cannot be
/// enumerated.
/// </summary>
internal sealed record SnapshotList(IReadOnlyList<KnownSnapshot> Snapshots) : ISmrMessage
{
    /// <summary>True if an earlier list was lost, so that the store may have further snapshots.</summary>
    public bool IsIncomplete { get; init; }
}

/// <summary>An entry of the list: a snapshot and the number of the last attempt to store it.</summary>
internal readonly record struct KnownSnapshot(SnapshotName Name, long Attempt);

/// <summary>
/// The key under which a snapshot's pieces are stored. Local snapshots and snapshots received from other members use the same scheme.
/// </summary>
internal readonly record struct SnapshotName(StorageId Creator, LogIndex Index)
{
    /// <summary>The name of a snapshot.</summary>
    public static SnapshotName Of(SnapshotMeta snapshot) => new(snapshot.Creator, snapshot.Id.Index);
}
