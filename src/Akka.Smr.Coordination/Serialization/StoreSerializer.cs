using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Serialization;

/// <summary>
/// Serializes the store's messages. They are stored in logs and snapshots, so a manifest must never change its meaning. A field that a
/// newer version added is preserved by an older version that only forwards the message.
/// </summary>
internal sealed class StoreSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private static readonly (string Manifest, MessageParser Parser, Type Type)[] Forms =
    [
        Form("r", RangeRequest.Parser),
        Form("R", RangeResponse.Parser),
        Form("p", PutRequest.Parser),
        Form("P", PutResponse.Parser),
        Form("d", DeleteRangeRequest.Parser),
        Form("D", DeleteRangeResponse.Parser),
        Form("t", TxnRequest.Parser),
        Form("T", TxnResponse.Parser),
        Form("c", CompactionRequest.Parser),
        Form("C", CompactionResponse.Parser),
        Form("so", OpenSession.Parser),
        Form("sk", KeepAlive.Parser),
        Form("sc", CloseSession.Parser),
        Form("sg", GetSessions.Parser),
        Form("se", EndSessions.Parser),
        Form("S", Protos.Sessions.Parser),
        Form("n", PutNext.Parser),
        Form("N", CreatedKey.Parser),
        Form("q", ReadTxn.Parser),
        Form("w", ReadChanges.Parser),
        Form("W", Changes.Parser),
        Form("kt", TakeCache.Parser),
        Form("kc", RecallCache.Parser),
        Form("kr", ReturnCache.Parser),
        Form("kg", GetCacheHolders.Parser),
        Form("K", CacheHolders.Parser),
        Form("l", LimitHistory.Parser),
        Form("i", GetStoreStatus.Parser),
        Form("I", StoreStatus.Parser),
        Form("z", StorePart.Parser),
    ];

    private static readonly FrozenDictionary<Type, string> Manifests = Forms.ToFrozenDictionary(form => form.Type, form => form.Manifest);

    private static readonly FrozenDictionary<string, MessageParser> Parsers =
        Forms.ToFrozenDictionary(form => form.Manifest, form => form.Parser, StringComparer.Ordinal);

    /// <summary>
    /// Binds each message by its concrete type. Akka.Remote has a serializer for all protobuf messages, and Akka's choice between two
    /// matching interface bindings is arbitrary.
    /// </summary>
    public static Config Bindings { get; } = ConfigurationFactory.ParseString($$"""
        akka.actor {
          serializers.smr-coordination = "{{NameOf(typeof(StoreSerializer))}}"
          serialization-bindings {
            {{string.Join("\n    ", Forms.Select(form => $"\"{NameOf(form.Type)}\" = smr-coordination"))}}
          }
        }
        """);

    /// <summary>Stored in every log. Must never change.</summary>
    public override int Identifier => 4120;

    /// <inheritdoc />
    public override string Manifest(object o) => o is not null && Manifests.TryGetValue(o.GetType(), out var manifest) ? manifest : throw Unknown(o);

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => obj is IStoreMessage message ? message.ToByteArray() : throw Unknown(obj);

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (!Parsers.TryGetValue(manifest, out var parser))
            throw new SerializationException($"Unknown manifest '{manifest}' for a coordination store message: a newer version may have written it.");
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (Exception failure) when (failure is not SerializationException)
        {
            throw new SerializationException($"Cannot parse the coordination store message with manifest '{manifest}': {failure.Message}", failure);
        }
    }

    private static (string Manifest, MessageParser Parser, Type Type) Form<T>(string manifest, MessageParser<T> parser)
        where T : IMessage<T>, IStoreMessage => (manifest, parser, typeof(T));

    private static string NameOf(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";

    private static SerializationException Unknown(object? message) => new($"{message?.GetType().ToString() ?? "null"} is not a coordination store message.");
}
