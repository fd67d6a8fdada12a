using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Model.Settings;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Serialization;

/// <summary>
/// Serializes the store's messages. They are stored in logs and snapshots, so a manifest must never change its meaning. A field that a
/// newer version added is preserved by an older version that only forwards the message.
/// </summary>
internal sealed class StoreSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const int Id = 4120;

    private static readonly (string Manifest, MessageParser Parser, Type Type)[] Registrations =
    [
        Register("r", RangeRequest.Parser),
        Register("R", RangeResponse.Parser),
        Register("p", PutRequest.Parser),
        Register("P", PutResponse.Parser),
        Register("d", DeleteRangeRequest.Parser),
        Register("D", DeleteRangeResponse.Parser),
        Register("t", TxnRequest.Parser),
        Register("T", TxnResponse.Parser),
        Register("c", CompactionRequest.Parser),
        Register("C", CompactionResponse.Parser),
        Register("a", ChangeAccess.Parser),
        Register("so", OpenSession.Parser),
        Register("sk", KeepAlive.Parser),
        Register("sc", CloseSession.Parser),
        Register("sg", GetSessions.Parser),
        Register("se", EndSessions.Parser),
        Register("S", Protos.Sessions.Parser),
        Register("n", PutNext.Parser),
        Register("N", CreatedKey.Parser),
        Register("q", ReadTxn.Parser),
        Register("w", ReadChanges.Parser),
        Register("W", Changes.Parser),
        Register("kt", TakeCache.Parser),
        Register("kc", RecallCache.Parser),
        Register("kr", ReturnCache.Parser),
        Register("kg", GetCacheHolders.Parser),
        Register("K", CacheHolders.Parser),
        Register("l", LimitHistory.Parser),
        Register("i", GetStoreStatus.Parser),
        Register("I", StoreStatus.Parser),
        Register("gp", StagePart.Parser),
        Register("gr", RunStaged.Parser),
        Register("gd", DropStaged.Parser),
        Register("G", Staged.Parser),
        Register("v", ReadValue.Parser),
        Register("V", ValuePart.Parser),
        Register("ms", ImportStep.Parser),
        Register("mc", CompareImport.Parser),
        Register("M", ImportStatus.Parser),
        Register("z", StorePart.Parser),
    ];

    private static readonly FrozenDictionary<Type, string> Manifests = Registrations.ToFrozenDictionary(
        registration => registration.Type, registration => registration.Manifest);

    private static readonly FrozenDictionary<string, MessageParser> Parsers =
        Registrations.ToFrozenDictionary(
            registration => registration.Manifest, registration => registration.Parser, StringComparer.Ordinal);

    /// <summary>
    /// Binds each message by its concrete type. Akka.Remote has a serializer for all protobuf messages, and Akka's choice between two
    /// matching interface bindings is arbitrary.
    /// </summary>
    public static Config Bindings { get; } = ConfigurationFactory.ParseString($$"""
        akka.actor {
          serializers.smr-coordination = "{{NameOf(typeof(StoreSerializer))}}"
          serialization-bindings {
            {{string.Join("\n    ", Registrations.Select(registration => $"\"{NameOf(registration.Type)}\" = smr-coordination"))}}
          }
        }
        """);

    /// <summary>The commands that may change users or roles. One that cannot be parsed changes nothing.</summary>
    public static AccessChangeFilter AccessChanges { get; } = new(Id, static (manifest, bytes) =>
    {
        try
        {
            return manifest == Manifests[typeof(ChangeAccess)]
                || (manifest == Manifests[typeof(ImportStep)] && ImportStep.Parser.ParseFrom(bytes.Span).Access is not null)
                || (manifest == Manifests[typeof(RunStaged)] && RunStaged.Parser.ParseFrom(bytes.Span).ChangesAccess);
        }
        catch (InvalidProtocolBufferException)
        {
            return false;
        }
    });

    /// <summary>Stored in every log. Must never change.</summary>
    public override int Identifier => Id;

    /// <inheritdoc />
    public override string Manifest(object o) =>
        o is not null && Manifests.TryGetValue(o.GetType(), out var manifest) ? manifest : throw Unknown(o);

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => obj is IStoreMessage message ? message.ToByteArray() : throw Unknown(obj);

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (!Parsers.TryGetValue(manifest, out var parser))
            throw new SerializationException(
                $"Unknown manifest '{manifest}' for a coordination store message: a newer version may have written it.");
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (Exception failure) when (failure is not SerializationException)
        {
            throw new SerializationException(
                $"Cannot parse the coordination store message with manifest '{manifest}': {failure.Message}", failure);
        }
    }

    private static (string Manifest, MessageParser Parser, Type Type) Register<T>(string manifest, MessageParser<T> parser)
        where T : IMessage<T>, IStoreMessage => (manifest, parser, typeof(T));

    private static string NameOf(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";

    private static SerializationException Unknown(object? message) =>
        new($"{message?.GetType().ToString() ?? "null"} is not a coordination store message.");
}
