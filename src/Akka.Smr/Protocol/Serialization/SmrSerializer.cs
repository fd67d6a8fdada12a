using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Payloads;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Serialization;

/// <summary>
/// The serializer of all messages that the plugin sends. User objects are carried as opaque bytes (see <see cref="UserPayload"/>). It also
/// reads the records that earlier versions stored; the current version stores them in a <see cref="StorageEnvelope"/>. Deserialized
/// commands, replies, entries and snapshot chunks refer to the source bytes. It throws only <see cref="SerializationException"/>, because
/// any other exception would close the connection to the peer.
/// </summary>
public sealed class SmrSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    // One row for each message type, all of which are sealed. The digit of a manifest is the version of its format. A change that an older
    // reader would misread, and not merely skip, gets a new manifest, which is written only once every member can read it. A manifest is
    // never reused.
    private static readonly MessageCodec[] Codecs =
    [
        FrequentRow<Envelope>("E1", EnvelopeCodec.WriterOf, b => EnvelopeCodec.Read(b)),
        Row<SnapshotChunk>("SC1", SnapshotCodec.Write, b => SnapshotCodec.ReadChunk(b)),
        Row<SnapshotChunkReceived>("SR1", SnapshotCodec.Write, b => SnapshotCodec.ReadReceived(b)),
        Row<ReadTablePage>("TR1", TableCodec.Write, b => TableCodec.ReadRequest(b)),
        Row<TablePageChunk>("TC1", TableCodec.Write, b => TableCodec.ReadChunk(b)),
        Row<DigestReport>("DR1", SnapshotCodec.Write, b => SnapshotCodec.ReadDigest(b)),
        Row<CheckCommandSupport>("VT1", CompatibilityCheckCodec.Write, b => CompatibilityCheckCodec.ReadCheckCommandSupport(b)),
        Row<CommandSupportResponse>("VA1", CompatibilityCheckCodec.Write, b => CompatibilityCheckCodec.ReadCommandSupportResponse(b)),
        Row<GetSupportedVersion>("VQ1", CompatibilityCheckCodec.Write, b => CompatibilityCheckCodec.ReadGetSupportedVersion(b)),
        Row<SupportedVersionResponse>("VK1", CompatibilityCheckCodec.Write, b => CompatibilityCheckCodec.ReadSupportedVersionResponse(b)),

        Row<MessageBatch>("P1", MessageBatchCodec.Write, b => MessageBatchCodec.Read(b)),
        Row<CompressedMessage>(CompressedMessageCodec.Manifest, CompressedMessageCodec.Write, b => CompressedMessageCodec.Read(b)),
        Row<HeartbeatBatch>("VB1", LivenessCodec.Write, b => LivenessCodec.ReadHeartbeats(b)),
        Row<LivenessProbe>("VP1", LivenessCodec.Write, b => LivenessCodec.ReadProbe(b)),
        Row<LivenessProbeResponse>("VO1", LivenessCodec.Write, b => LivenessCodec.ReadProbeResponse(b)),

        FrequentRow<CommandBatch>("C1", RequestCodec.WriterOf, b => RequestCodec.ReadCommands(b)),
        Row<QueryBatch>("Q1", RequestCodec.Write, b => RequestCodec.ReadQueries(b)),
        Row<PastQuery>("QP1", HistoricalQueryCodec.Write, b => HistoricalQueryCodec.Read(b)),
        Row<ReplyDelegation>("RD1", ReplyDelegationCodec.Write, b => ReplyDelegationCodec.Read(b)),
        FrequentRow<ReplyBatch>("R1", RequestCodec.WriterOf, b => RequestCodec.ReadReplies(b)),
        Row<ReadReplyParts>("RQ1", ReplyPartCodec.Write, b => ReplyPartCodec.ReadRequest(b)),
        Row<ReplyPart>("RP1", ReplyPartCodec.Write, b => ReplyPartCodec.ReadPart(b)),
        Row<DescribeGroup>("DG1", DirectoryCodec.Write, b => DirectoryCodec.ReadDescribe(b)),
        Row<GroupDescription>("GD1", DirectoryCodec.Write, b => DirectoryCodec.ReadDescription(b)),
        Row<LeaderKnown>("LK1", DirectoryCodec.Write, b => DirectoryCodec.ReadLeaderKnown(b)),

        Row<BootstrapHello>("FI1", BootstrapCodec.Write, b => BootstrapCodec.ReadHello(b)),
        Row<BootstrapCompleted>("FG1", BootstrapCodec.Write, b => BootstrapCodec.ReadCompleted(b)),
        Row<GroupExists>("FE1", BootstrapCodec.Write, b => BootstrapCodec.ReadExists(b)),
        Row<GetIdentity>("FW1", BootstrapCodec.Write, b => BootstrapCodec.ReadGetIdentity(b)),
        Row<GetGroupId>("FQ1", BootstrapCodec.Write, b => BootstrapCodec.ReadGetGroupId(b)),
        Row<GroupIdResponse>("FT1", BootstrapCodec.Write, b => BootstrapCodec.ReadGroupIdResponse(b)),

        Row<RecoveryRequest>("RR1", RecoveryCodec.Write, b => RecoveryCodec.ReadRequest(b)),
        Row<SurvivorReport>("RS1", RecoveryCodec.Write, b => RecoveryCodec.ReadReport(b)),
        Row<GetStatus>("AS1", AdministrationCodec.Write, b => AdministrationCodec.ReadGetStatus(b)),
        Row<StatusReport>("AR1", AdministrationCodec.Write, b => AdministrationCodec.ReadStatus(b)),
        Row<GetDigest>("AD1", _ => [], _ => GetDigest.Instance),
        Row<DigestAnswer>("AA1", AdministrationCodec.Write, b => AdministrationCodec.ReadDigest(b)),
        Row<GetLog>("AG1", AdministrationCodec.Write, b => AdministrationCodec.ReadGetLog(b)),
        Row<LogDescription>("AL1", AdministrationCodec.Write, b => AdministrationCodec.ReadLog(b)),
        Row<TransferLeadership>("AT1", AdministrationCodec.Write, b => AdministrationCodec.ReadTransfer(b)),
        Row<DemandSnapshot>("AN1", PurgeCodec.Write, b => PurgeCodec.ReadDemand(b)),
        Row<FilesPurged>("AU1", PurgeCodec.Write, b => PurgeCodec.ReadPurged(b)),
        Row<ReplaceState>("AV1", _ => [], _ => ReplaceState.Instance),
        Row<AcceptResults>("AY1", _ => [], _ => AcceptResults.Instance),
        Row<ChangeMembership>("AC1", AdministrationCodec.Write, b => AdministrationCodec.ReadChange(b)),
        Row<ChangeCommitQuorum>("AQ1", AdministrationCodec.Write, b => AdministrationCodec.ReadCommitQuorum(b)),
        Row<ChangeLease>("AE1", AdministrationCodec.Write, b => AdministrationCodec.ReadLease(b)),
        Row<ChangeSessions>("AX1", AdministrationCodec.Write, b => AdministrationCodec.ReadSessions(b)),
        Row<AdministrationDone>("AO1", AdministrationCodec.Write, b => AdministrationCodec.ReadDone(b)),
        Row<ReadBackup>("AB1", BackupCodec.Write, b => BackupCodec.ReadRequest(b)),
        Row<BackupPart>("AP1", BackupCodec.Write, b => BackupCodec.ReadPart(b)),
        Row<GetInventory>("NQ1", SiteCodec.Write, b => SiteCodec.Read<GetInventory>(b)),
        Row<NodeInventory>("NI1", SiteCodec.Write, b => SiteCodec.Read<NodeInventory>(b)),
        Row<ResumeScheduledWork>("AW1", _ => [], _ => ResumeScheduledWork.Instance),
        Row<DiscardCall>("AK1", AdministrationCodec.Write, b => AdministrationCodec.ReadDiscardCall(b)),

        Row<ReadEvents>("ER1", FeedCodec.Write, b => FeedCodec.ReadRequest(b)),
        Row<EventsPage>("EP1", FeedCodec.Write, b => FeedCodec.ReadPage(b)),
        Row<AwaitIndex>("EI1", FeedCodec.Write, b => FeedCodec.ReadAwaitIndex(b)),
        Row<IndexKnown>("EK1", FeedCodec.Write, b => FeedCodec.ReadIndexKnown(b)),

        Row<FetchEntries>("DF1", FetchCodec.Write, b => FetchCodec.ReadRequest(b)),
        Row<FetchedEntries>("DE1", FetchCodec.Write, b => FetchCodec.ReadAnswer(b)),
        Row<CutRequest>("DC1", SiteCodec.Write, b => SiteCodec.Read<CutRequest>(b)),
        Row<CutReply>("DD1", SiteCodec.Write, b => SiteCodec.Read<CutReply>(b)),
        Row<SiteHello>("DH1", SiteCodec.Write, b => SiteCodec.Read<SiteHello>(b)),
        Row<SiteRequest>("DQ1", SiteCodec.Write, b => SiteCodec.Read<SiteRequest>(b)),
        Row<SiteReport>("DA1", SiteCodec.Write, b => SiteCodec.Read<SiteReport>(b)),
        Row<SiteState>(Manifests.SiteState, SiteCodec.Write, b => SiteCodec.Read<SiteState>(b)),
        Row<LeaseState>("LS1", SiteCodec.Write, b => SiteCodec.Read<LeaseState>(b)),
        Row<GetLeaseState>("LQ1", SiteCodec.Write, b => SiteCodec.Read<GetLeaseState>(b)),
        Row<ClaimLease>("LC1", SiteCodec.Write, b => SiteCodec.Read<ClaimLease>(b)),
        Row<SettleLease>("LT1", SiteCodec.Write, b => SiteCodec.Read<SettleLease>(b)),
        Row<RetireLeaseTerms>("LV1", SiteCodec.Write, b => SiteCodec.Read<RetireLeaseTerms>(b)),
        Row<LeaseRequest>("LR1", SiteCodec.Write, b => SiteCodec.Read<LeaseRequest>(b)),
        Row<LeaseGrant>("LG1", SiteCodec.Write, b => SiteCodec.Read<LeaseGrant>(b)),

        Row<JournalRecord>(Manifests.JournalRecord, m => m.Bytes.ToArray(), b => new JournalRecord(b)),
        Row<StorageIdentity>(Manifests.StorageIdentity, m => m.Bytes.ToArray(), b => new StorageIdentity(b)),
        Row<HighWaterMark>(Manifests.HighWaterMark, m => m.Bytes.ToArray(), b => new HighWaterMark(b)),
        Row<MarkList>(Manifests.MarkList, HighWaterMarkCodec.Write, b => HighWaterMarkCodec.Read(b)),

        Row<SnapshotPiece>(Manifests.SnapshotPiece, StoredSnapshotCodec.Write,
            b => StoredSnapshotCodec.ReadFormatOne(b, StoredSnapshotCodec.ReadPiece)),
        Row<SnapshotManifest>(Manifests.SnapshotManifest, StoredSnapshotCodec.Write,
            b => StoredSnapshotCodec.ReadFormatOne(b, StoredSnapshotCodec.ReadManifest)),
        Row<SnapshotList>(Manifests.SnapshotList, StoredSnapshotCodec.Write,
            b => StoredSnapshotCodec.ReadFormatOne(b, StoredSnapshotCodec.ReadList)),
    ];

    private static readonly FrozenDictionary<Type, MessageCodec> ByType = Codecs.ToFrozenDictionary(codec => codec.Type);

    private static readonly FrozenDictionary<string, MessageCodec> ByManifest =
        Codecs.ToFrozenDictionary(codec => codec.Manifest, StringComparer.Ordinal);

    private int _maxPlainBytes;

    /// <inheritdoc />
    public override int Identifier => 4100;

    /// <summary>The size to which a compressed message may expand: that of the largest message that could arrive uncompressed.</summary>
    internal int MaxPlainBytes =>
        _maxPlainBytes > 0 ? _maxPlainBytes : _maxPlainBytes = FrameBudget.MaxMessageBytes(system.Settings.Config);

    /// <inheritdoc />
    public override string Manifest(object o) => CodecOf(o).Manifest;

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => Write(obj, CodecOf(obj).Write);

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest) => Read(bytes, manifest);

    /// <summary>Serializes a message into a short frame, whose buffer the caller must release.</summary>
    internal static ProtoWriter WriterOfShortFrame(ActorEndpoint to, ActorEndpoint from, object message)
    {
        var codec = CodecOf(message);
        if (codec.WriterOf is null)
            return MessageBatchCodec.WriterOfShortFrame(new BatchedMessage(to, from, codec.Manifest, Write(message, codec.Write)));
        var body = Write(message, codec.WriterOf);
        var frame = MessageBatchCodec.WriterOfShortFrame(new BatchedMessage(to, from, codec.Manifest, body.WrittenMemory));
        body.ReleaseBuffer();
        return frame;
    }

    /// <summary>Like <see cref="FromBinary(byte[], string)"/>, for a part of an array. The bytes must never change.</summary>
    internal object Read(ReadOnlyMemory<byte> bytes, string manifest)
    {
        try
        {
            var message = CodecFor(manifest).Read(bytes);
            return message is CompressedMessage packed
                ? CodecFor(packed.Manifest).Read(Compression.Decompress(packed.Bytes.Span, packed.PlainLength, MaxPlainBytes))
                : message;
        }
        catch (Exception failure) when (failure is not SerializationException)
        {
            throw new SerializationException($"Cannot deserialize the message with manifest {manifest}: {failure.Message}", failure);
        }
    }

    private static T Write<T>(object message, Func<object, T> write)
        where T : allows ref struct
    {
        try
        {
            return write(message);
        }
        catch (Exception failure) when (failure is not SerializationException)
        {
            throw new SerializationException($"A {message.GetType().Name} could not be written: {failure.Message}", failure);
        }
    }

    private static MessageCodec Row<T>(string manifest, Func<T, byte[]> write, Func<ReadOnlyMemory<byte>, T> read)
        where T : class => new(typeof(T), manifest, message => write((T)message), read);

    /// <summary>Like <see cref="Row"/>, for a message on the path of each command. It reaches a short frame without an array.</summary>
    private static MessageCodec FrequentRow<T>(string manifest, Func<T, ProtoWriter> write, Func<ReadOnlyMemory<byte>, T> read)
        where T : class => Row(manifest, message => write(message).ToArray(), read) with { WriterOf = message => write((T)message) };

    private static MessageCodec CodecOf(object? message) => message is not null && ByType.TryGetValue(message.GetType(), out var codec)
        ? codec
        : throw new SerializationException($"{message?.GetType().ToString() ?? "null"} is not an Akka.Smr message.");

    private static MessageCodec CodecFor(string? manifest) => manifest is not null && ByManifest.TryGetValue(manifest, out var codec)
        ? codec
        : throw new SerializationException(
            $"Unknown manifest '{manifest}': a newer version, or another program, may have written the message.");

    private sealed record MessageCodec(Type Type, string Manifest, Func<object, byte[]> Write, Func<ReadOnlyMemory<byte>, object> Read)
    {
        public Func<object, ProtoWriter>? WriterOf { get; init; }
    }
}
