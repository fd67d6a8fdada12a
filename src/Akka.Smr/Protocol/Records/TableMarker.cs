using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The snapshot of a group whose state is on disk. It states only that the table file has a checkpoint at or after the snapshot's entry.
/// Its bytes are constant, so its metadata identifies it. They are one frame with header version 3, which earlier versions refuse.
/// </summary>
internal static class TableMarker
{
    public static ReadOnlyMemory<byte> Bytes { get; } = (byte[])[7, 0, 0, 0, 3, .. "tables"u8, 255, 255, 255, 255];

    private static ulong Digest { get; } = SnapshotDigest.Of(Bytes.Span);

    public static bool Is(SnapshotMeta snapshot) => Is(snapshot.Transfer);

    public static bool Is(TransferId snapshot) => snapshot.Length == Bytes.Length && snapshot.Digest == Digest;
}
