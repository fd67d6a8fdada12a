using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Protos;

/// <summary>Serializes the protobuf messages of this package. The manifest is the message's name.</summary>
internal sealed class LedgerSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private static readonly Type[] Messages =
    [
        .. typeof(Head).Assembly.GetTypes()
            .Where(static type => type.Namespace == typeof(Head).Namespace && !type.IsNested && type.IsAssignableTo(typeof(IMessage))),
    ];

    private static readonly FrozenDictionary<string, MessageParser> Parsers = Messages.ToFrozenDictionary(
        static type => type.Name,
        static type => (MessageParser)type.GetProperty(nameof(Head.Parser))!.GetValue(null)!,
        StringComparer.Ordinal);

    /// <summary>Binds each message by its concrete type, because Akka.Remote has a serializer for all protobuf messages.</summary>
    public static Config Bindings { get; } = ConfigurationFactory.ParseString($$"""
        akka.actor {
          serializers.smr-ledger = "{{NameOf(typeof(LedgerSerializer))}}"
          serialization-bindings {
            {{string.Join("\n    ", Messages.Select(static type => $"\"{NameOf(type)}\" = smr-ledger"))}}
          }
        }
        """);

    /// <summary>Stored in every log. Must never change.</summary>
    public override int Identifier => 4150;

    /// <summary>Returns the manifest of a message.</summary>
    public static string ManifestOf(IMessage message) => message.GetType().Name;

    /// <summary>Parses a message. Throws <see cref="SerializationException"/> if the manifest or the bytes are invalid.</summary>
    public static IMessage Parse(byte[] bytes, string manifest)
    {
        if (!Parsers.TryGetValue(manifest, out var parser))
            throw new SerializationException($"Unknown manifest '{manifest}' for a ledger message: a newer version may have written it.");
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException failure)
        {
            throw new SerializationException($"Cannot parse the ledger message with manifest '{manifest}': {failure.Message}", failure);
        }
    }

    /// <inheritdoc />
    public override string Manifest(object o) => ManifestOf((IMessage)o);

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => ((IMessage)obj).ToByteArray();

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest) => Parse(bytes, manifest);

    private static string NameOf(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";
}
