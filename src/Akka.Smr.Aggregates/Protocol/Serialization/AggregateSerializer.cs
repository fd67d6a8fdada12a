using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Serialization;

/// <summary>
/// Serializes the messages exchanged by regions, shards and event readers. The user's messages, states and events inside them use their own
/// serializers. Throws only <see cref="SerializationException"/>, because any other exception would close the connection to the other node.
/// </summary>
public sealed class AggregateSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    internal const int Id = 4110;

    // Manifests are stored in logs, snapshots and feeds. Never reuse one.
    internal const string ArchivedEvent = "u1";
    private const string Command = "c1";
    private const string Query = "q1";
    internal const string Timer = "t1";
    private const string Effect = "o1";
    private const string EffectResultManifest = "a1";
    internal const string Event = "e1";
    private const string Sample = "s1";
    private const string Part = "p1";
    private const string Import = "h1";
    private const string AdaptedImportManifest = "h2";
    private const string ImportPartManifest = "h3";
    private const string EndedImportQuery = "i1";
    private const string KeyedCommand = "k1";
    private const string TypedCommand = "c2";
    private const string Keys = "K1";
    private const string QueryAtStamp = "Sq1";
    private const string PageAtStamp = "Sp1";

    // A leader asks its members about each new type and payload head. This head makes it ask again for a command with a key.
    private static readonly byte[] KeyedHead = UserPayload.HeadFor(Id, KeyedCommand);

    private static readonly Config Binding = ConfigurationFactory.FromResource<AggregateSerializer>(
        "Akka.Smr.Aggregates.serialization.conf");

    /// <inheritdoc />
    public override int Identifier => Id;

    /// <summary>
    /// Registers the serializer with an actor system. This must happen before aggregates are started or their events are read, whichever
    /// comes first. It is idempotent.
    /// </summary>
    /// <param name="system">The actor system.</param>
    public static void Bind(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);

        // Injecting the fallback recreates all serializers, including those already bound.
        system.Settings.InjectTopLevelFallback(Binding);
    }

    /// <inheritdoc />
    public override string Manifest(object o) => o switch
    {
        AggregateCommand command => command.Call is not null ? TypedCommand : command.Key is null ? Command : KeyedCommand,
        AggregateQuery => Query,
        AggregateTimer => Timer,
        AggregateEffect => Effect,
        AggregateEffectResult => EffectResultManifest,
        AggregateEvent => Event,
        EventSample => Sample,
        TransactionMessage message => TransactionMessageCodec.ManifestOf(message),
        TransactionReply => TransactionMessageCodec.ReplyManifest,
        ShardPart => Part,
        KeyPart => Keys,
        ImportEvents => Import,
        AdaptedImport => AdaptedImportManifest,
        ImportPart => ImportPartManifest,
        GetEndedImport => EndedImportQuery,
        StampQuery => QueryAtStamp,
        StampPage => PageAtStamp,
        _ => throw Unknown(o),
    };

    /// <inheritdoc />
    public override byte[] ToBinary(object obj)
    {
        try
        {
            return obj switch
            {
                AggregateEnvelope envelope => AggregateEnvelopeCodec.Write(envelope, system.Serialization),
                AggregateEvent aggregateEvent => EventCodec.Write(aggregateEvent, system.Serialization),
                TransactionMessage message => TransactionMessageCodec.Write(message, system.Serialization),
                TransactionReply reply => TransactionReplyCodec.Write(reply),
                ShardPart part => PartCodec.Write(part),
                KeyPart keys => keys.Write(),
                ImportEvents import => ImportEventsCodec.Write(import, system.Serialization),
                AdaptedImport adapted => ImportEventsCodec.Write(adapted.Import, system.Serialization),
                ImportPart piece => ImportEventsCodec.Write(piece),
                GetEndedImport => [],
                StampQuery query => StampCodec.Write(query, system.Serialization),
                StampPage page => StampCodec.Write(page),
                _ => throw Unknown(obj),
            };
        }
        catch (Exception failure) when (failure is not SerializationException)
        {
            throw new SerializationException($"An aggregate's message or event could not be written: {failure.Message}", failure);
        }
    }

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest)
    {
        try
        {
            return manifest switch
            {
                Command or KeyedCommand or TypedCommand or Query or Timer or Effect or EffectResultManifest or Sample =>
                    Read(new AggregateEnvelopeCodec(bytes, system.Serialization), manifest),
                Event => EventCodec.Read(bytes, system.Serialization),
                [TransactionMessageCodec.ManifestPrefix, ..]
                    when TransactionMessageCodec.Read(bytes, manifest, system.Serialization) is { } message => message,
                ArchivedEvent => EventCodec.Upcast(
                    UserPayload.Decode(system.Serialization, bytes) ?? throw ProtoReader.Malformed("an event is missing")),
                Part => PartCodec.Read(bytes),
                Keys => KeyPart.Read(bytes),
                Import => ImportEventsCodec.Read(bytes, system.Serialization),
                AdaptedImportManifest => new AdaptedImport(ImportEventsCodec.Read(bytes, system.Serialization)),
                ImportPartManifest => ImportEventsCodec.ReadPart(bytes),
                EndedImportQuery => GetEndedImport.Instance,
                QueryAtStamp => StampCodec.ReadQuery(bytes, system.Serialization),
                PageAtStamp => StampCodec.ReadPage(bytes),
                _ => throw new SerializationException(
                    $"Unknown aggregate message manifest '{manifest}'. A newer version or another program may have written it."),
            };
        }
        catch (Exception failure) when (failure is not SerializationException)
        {
            throw new SerializationException($"An aggregate's message or event could not be read: {failure.Message}", failure);
        }
    }

    private static AggregateEnvelope Read(in AggregateEnvelopeCodec read, string manifest)
    {
        AggregateEnvelope envelope = manifest switch
        {
            Command => new AggregateCommand(read.Id, read.Message) { RouteIndex = read.RouteIndex },
            KeyedCommand => new AggregateCommand(read.Id, read.Message) { Key = read.RequestKey, RouteIndex = read.RouteIndex },
            TypedCommand => new AggregateCommand(read.Id, read.Message)
            {
                Key = read.RequestKey,
                RouteIndex = read.RouteIndex,
                Call = new TypedCall(read.IfVersion) { RetriesException = read.RetriesException, PredatesRestore = read.PredatesRestore },
            },
            Query => new AggregateQuery(read.Id, read.Message) { WantsVersion = read.WantsVersion },
            Timer => new AggregateTimer(read.Id, read.Message, read.Key, read.IsPeriodic),
            Sample => new EventSample(read.Id, read.Message) { Outline = read.Outline, Doubts = read.Doubts, StartState = read.StartState },
            Effect => new AggregateEffect(read.Id, read.Message, read.CreatedAtIndex) { Key = read.Key, IsOrdered = read.IsOrdered },
            _ => new AggregateEffectResult(read.Id, read.Message, read.CreatedAtIndex),
        };
        var payload = manifest == KeyedCommand ? KeyedHead : read.Payload;
        return envelope with { Payload = payload, Metadata = read.Metadata, Cause = read.Cause };
    }

    private static SerializationException Unknown(object message) =>
        new($"{message?.GetType().ToString() ?? "null"} is not a message type of the aggregate serializer.");
}
