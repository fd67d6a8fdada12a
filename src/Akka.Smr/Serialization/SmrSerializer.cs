using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Packets;
using Akka.Smr.Protocol;
using Akka.Smr.Replicas.Journal;
using Akka.Smr.Snapshots;
using Akka.Smr.Vigils;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Serialization;

/// <summary>
/// Everything that the plugin sends, except users' objects, which it carries as bytes (see <see cref="UserPayload"/>), and what earlier
/// versions have stored: today's goes to stores in a <see cref="StoredForm"/>.
/// Commands, replies, entries and pieces of snapshots refer to the bytes that they were read from. It throws nothing but
/// <see cref="SerializationException"/>: anything else would end the connection to the peer.
/// </summary>
public sealed class SmrSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    /// <inheritdoc />
    public override int Identifier => 4100;

    /// <inheritdoc />
    public override string Manifest(object o) => o switch
    {
        Envelope => Manifests.Envelope,
        Packet => Manifests.Packet,
        CommandBatch => Manifests.CommandBatch,
        ReplyBatch => Manifests.ReplyBatch,
        QueryBatch => Manifests.QueryBatch,
        PastQuery => Manifests.PastQuery,
        JournalRecord => Manifests.JournalRecord,
        SnapshotChunk => Manifests.SnapshotChunk,
        SnapshotChunkReceived => Manifests.SnapshotChunkReceived,
        DigestReport => Manifests.DigestReport,
        TryCommand => Manifests.TryCommand,
        CommandTried => Manifests.CommandTried,
        WhichVersion => Manifests.WhichVersion,
        VersionKnown => Manifests.VersionKnown,
        Beats => Manifests.Beats,
        Pulse => Manifests.Pulse,
        PulseAnswer => Manifests.PulseAnswer,
        DescribeGroup => Manifests.DescribeGroup,
        GroupDescription => Manifests.GroupDescription,
        LeaderKnown => Manifests.LeaderKnown,
        Introduction => Manifests.Introduction,
        GroupFounded => Manifests.GroupFounded,
        GroupExists => Manifests.GroupExists,
        WhoAreYou => Manifests.WhoAreYou,
        WhichGroup => Manifests.WhichGroup,
        ThisGroup => Manifests.ThisGroup,
        GetStatus => Manifests.GetStatus,
        StatusReport => Manifests.StatusReport,
        GetDigest => Manifests.GetDigest,
        DigestAnswer => Manifests.DigestAnswer,
        GetLog => Manifests.GetLog,
        LogDescription => Manifests.LogDescription,
        TransferLeadership => Manifests.TransferLeadership,
        DemandSnapshot => Manifests.DemandSnapshot,
        ChangeMembership => Manifests.ChangeMembership,
        ChangeLease => Manifests.ChangeLease,
        ChangeSessions => Manifests.ChangeSessions,
        AdministrationDone => Manifests.AdministrationDone,
        ReadBackup => Manifests.ReadBackup,
        BackupPart => Manifests.BackupPart,
        ReleaseAgenda => Manifests.ReleaseAgenda,
        ReadEvents => Manifests.ReadEvents,
        EventsPage => Manifests.EventsPage,
        AwaitIndex => Manifests.AwaitIndex,
        IndexKnown => Manifests.IndexKnown,
        StorageIdentity => Manifests.StorageIdentity,
        HighWaterMark => Manifests.HighWaterMark,
        MarkList => Manifests.MarkList,
        SnapshotPiece => Manifests.SnapshotPiece,
        SnapshotManifest => Manifests.SnapshotManifest,
        SnapshotList => Manifests.SnapshotList,
        _ => throw Unknown(o),
    };

    /// <inheritdoc />
    public override byte[] ToBinary(object obj)
    {
        try
        {
            return Write(obj);
        }
        catch (Exception failure) when (failure is not SerializationException)
        {
            throw new SerializationException($"A {obj?.GetType().Name} could not be written: {failure.Message}", failure);
        }
    }

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest)
    {
        try
        {
            return Read(bytes, manifest);
        }
        catch (Exception failure) when (failure is not SerializationException)
        {
            throw new SerializationException($"What came as {manifest} makes no sense: {failure.Message}", failure);
        }
    }

    private static byte[] Write(object message) => message switch
    {
        Envelope m => EnvelopeCodec.Write(m),
        Packet m => PacketCodec.Write(m),
        CommandBatch m => RequestCodec.Write(m),
        ReplyBatch m => RequestCodec.Write(m),
        QueryBatch m => RequestCodec.Write(m),
        PastQuery m => PastCodec.Write(m),
        JournalRecord m => m.Bytes.ToArray(),
        SnapshotChunk m => SnapshotCodec.Write(m),
        SnapshotChunkReceived m => SnapshotCodec.Write(m),
        DigestReport m => SnapshotCodec.Write(m),
        TryCommand m => VettingCodec.Write(m),
        CommandTried m => VettingCodec.Write(m),
        WhichVersion m => VettingCodec.Write(m),
        VersionKnown m => VettingCodec.Write(m),
        Beats m => VigilCodec.Write(m),
        Pulse m => VigilCodec.Write(m),
        PulseAnswer m => VigilCodec.Write(m),
        DescribeGroup m => DirectoryCodec.Write(m),
        GroupDescription m => DirectoryCodec.Write(m),
        LeaderKnown m => DirectoryCodec.Write(m),
        Introduction m => FoundingCodec.Write(m),
        GroupFounded m => FoundingCodec.Write(m),
        GroupExists m => FoundingCodec.Write(m),
        WhoAreYou m => FoundingCodec.Write(m),
        WhichGroup m => FoundingCodec.Write(m),
        ThisGroup m => FoundingCodec.Write(m),
        StatusReport m => AdministrationCodec.Write(m),
        DigestAnswer m => AdministrationCodec.Write(m),
        GetLog m => AdministrationCodec.Write(m),
        LogDescription m => AdministrationCodec.Write(m),
        TransferLeadership m => AdministrationCodec.Write(m),
        ChangeMembership m => AdministrationCodec.Write(m),
        ChangeLease m => AdministrationCodec.Write(m),
        ChangeSessions m => AdministrationCodec.Write(m),
        AdministrationDone m => AdministrationCodec.Write(m),
        ReadBackup m => BackupCodec.Write(m),
        BackupPart m => BackupCodec.Write(m),
        GetStatus or GetDigest or DemandSnapshot or ReleaseAgenda => [],
        ReadEvents m => FeedCodec.Write(m),
        EventsPage m => FeedCodec.Write(m),
        AwaitIndex m => FeedCodec.Write(m),
        IndexKnown m => FeedCodec.Write(m),
        StorageIdentity m => m.Bytes.ToArray(),
        HighWaterMark m => m.Bytes.ToArray(),
        MarkList m => MarkCodec.Write(m),
        SnapshotPiece m => StoredSnapshotCodec.Write(m),
        SnapshotManifest m => StoredSnapshotCodec.Write(m),
        SnapshotList m => StoredSnapshotCodec.Write(m),
        _ => throw Unknown(message),
    };

    private static object Read(byte[] bytes, string manifest) => manifest switch
    {
        Manifests.Envelope => EnvelopeCodec.Read(bytes),
        Manifests.Packet => PacketCodec.Read(bytes),
        Manifests.CommandBatch => RequestCodec.ReadCommands(bytes),
        Manifests.ReplyBatch => RequestCodec.ReadReplies(bytes),
        Manifests.QueryBatch => RequestCodec.ReadQueries(bytes),
        Manifests.PastQuery => PastCodec.Read(bytes),
        Manifests.JournalRecord => new JournalRecord(bytes),
        Manifests.SnapshotChunk => SnapshotCodec.ReadChunk(bytes),
        Manifests.SnapshotChunkReceived => SnapshotCodec.ReadReceived(bytes),
        Manifests.DigestReport => SnapshotCodec.ReadDigest(bytes),
        Manifests.TryCommand => VettingCodec.ReadTry(bytes),
        Manifests.CommandTried => VettingCodec.ReadTried(bytes),
        Manifests.WhichVersion => VettingCodec.ReadWhichVersion(bytes),
        Manifests.VersionKnown => VettingCodec.ReadVersionKnown(bytes),
        Manifests.Beats => VigilCodec.ReadBeats(bytes),
        Manifests.Pulse => VigilCodec.ReadPulse(bytes),
        Manifests.PulseAnswer => VigilCodec.ReadAnswer(bytes),
        Manifests.DescribeGroup => DirectoryCodec.ReadDescribe(bytes),
        Manifests.GroupDescription => DirectoryCodec.ReadDescription(bytes),
        Manifests.LeaderKnown => DirectoryCodec.ReadLeaderKnown(bytes),
        Manifests.Introduction => FoundingCodec.ReadIntroduction(bytes),
        Manifests.GroupFounded => FoundingCodec.ReadFounded(bytes),
        Manifests.GroupExists => FoundingCodec.ReadExists(bytes),
        Manifests.WhoAreYou => FoundingCodec.ReadWhoAreYou(bytes),
        Manifests.WhichGroup => FoundingCodec.ReadWhichGroup(bytes),
        Manifests.ThisGroup => FoundingCodec.ReadThisGroup(bytes),
        Manifests.GetStatus => GetStatus.Instance,
        Manifests.StatusReport => AdministrationCodec.ReadStatus(bytes),
        Manifests.GetDigest => GetDigest.Instance,
        Manifests.DigestAnswer => AdministrationCodec.ReadDigest(bytes),
        Manifests.GetLog => AdministrationCodec.ReadGetLog(bytes),
        Manifests.LogDescription => AdministrationCodec.ReadLog(bytes),
        Manifests.TransferLeadership => AdministrationCodec.ReadTransfer(bytes),
        Manifests.DemandSnapshot => DemandSnapshot.Instance,
        Manifests.ChangeMembership => AdministrationCodec.ReadChange(bytes),
        Manifests.ChangeLease => AdministrationCodec.ReadLease(bytes),
        Manifests.ChangeSessions => AdministrationCodec.ReadSessions(bytes),
        Manifests.AdministrationDone => AdministrationCodec.ReadDone(bytes),
        Manifests.ReadBackup => BackupCodec.ReadQuestion(bytes),
        Manifests.BackupPart => BackupCodec.ReadPart(bytes),
        Manifests.ReleaseAgenda => ReleaseAgenda.Instance,
        Manifests.ReadEvents => FeedCodec.ReadRequest(bytes),
        Manifests.EventsPage => FeedCodec.ReadPage(bytes),
        Manifests.AwaitIndex => FeedCodec.ReadAwaitIndex(bytes),
        Manifests.IndexKnown => FeedCodec.ReadIndexKnown(bytes),
        Manifests.StorageIdentity => new StorageIdentity(bytes),
        Manifests.HighWaterMark => new HighWaterMark(bytes),
        Manifests.MarkList => MarkCodec.Read(bytes),
        Manifests.SnapshotPiece => StoredSnapshotCodec.ReadFormatOne(bytes, StoredSnapshotCodec.ReadPiece),
        Manifests.SnapshotManifest => StoredSnapshotCodec.ReadFormatOne(bytes, StoredSnapshotCodec.ReadManifest),
        Manifests.SnapshotList => StoredSnapshotCodec.ReadFormatOne(bytes, StoredSnapshotCodec.ReadList),
        _ => throw new SerializationException($"No form is known by the manifest '{manifest}': a newer version, or another program, may have written it."),
    };

    private static SerializationException Unknown(object message) =>
        new($"{message?.GetType().ToString() ?? "null"} is no message of the plugin.");
}
