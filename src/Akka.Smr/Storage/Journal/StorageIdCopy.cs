using System.Buffers.Binary;
using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// A copy of a replica's storage id, without which its data cannot be found once the journal's record is corrupt. A group's configuration
/// has the ids of its members, but not those of a standby. So only replicas with sites store it, at each start.
/// </summary>
internal static class StorageIdCopy
{
    public static bool IsKept(ActorSystem system, GroupSettings settings) => SiteContext.Of(system).Covers(settings.Owner);

    /// <summary>Stores the copy without waiting for the result.</summary>
    public static void Save(ActorSystem system, GroupSettings settings, StorageId storage)
    {
        var metadata = new SnapshotMetadata(JournalIds.IdentityCopy(settings), 1, system.Scheduler.Now.UtcDateTime);
        DurablePlugins.Of(system).SnapshotStore(settings)
            .Tell(new SaveSnapshot(metadata, StorageEnvelope.Write(PieceOf(storage))), ActorRefs.Nobody);
    }

    public static SnapshotPiece PieceOf(StorageId storage)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, storage.Value);
        return new SnapshotPiece(bytes);
    }

    public static StorageId Read(SnapshotPiece piece) => new(BinaryPrimitives.ReadInt64LittleEndian(piece.Bytes.Span));
}
