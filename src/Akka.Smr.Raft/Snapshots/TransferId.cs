using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Snapshots;

/// <summary>Identifies the bytes of one snapshot. Received chunks may be kept only for exactly the same bytes.</summary>
/// <param name="Creator">The storage on which the snapshot was created.</param>
/// <param name="Id">The last entry that the snapshot covers.</param>
/// <param name="Length">Number of bytes.</param>
/// <param name="Digest">Hash of the bytes.</param>
internal readonly record struct TransferId(StorageId Creator, EntryId Id, long Length, ulong Digest)
{
    /// <inheritdoc />
    public override string ToString() => $"{Id} of {Creator}, {Length} bytes";
}
