using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Akka.Smr.Topics.Serialization;

/// <summary>Serializes the messages of topics.proto. The manifest is the message's name.</summary>
internal sealed class TopicsSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private static readonly FrozenDictionary<string, MessageParser> Parsers =
        Messages.ToFrozenDictionary(static message => message.Name, static message => message.Parser, StringComparer.Ordinal);

    /// <summary>Binds each message by its concrete type, because Akka.Remote has a serializer for all protobuf messages.</summary>
    public static Config Bindings { get; } = ConfigurationFactory.ParseString($$"""
        akka.actor {
          serializers.smr-topics = "{{NameOf(typeof(TopicsSerializer))}}"
          serialization-bindings {
            {{string.Join("\n    ", Messages.Select(static message => $"\"{NameOf(message.ClrType)}\" = smr-topics"))}}
          }
        }
        """);

    /// <summary>Stored in every log. Must never change.</summary>
    public override int Identifier => 4140;

    private static IList<MessageDescriptor> Messages => TopicsReflection.Descriptor.MessageTypes;

    /// <inheritdoc />
    public override string Manifest(object o) => o.GetType().Name;

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => ((IMessage)obj).ToByteArray();

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (!Parsers.TryGetValue(manifest, out var parser))
            throw new SerializationException($"Unknown manifest '{manifest}' for a topics message: a newer version may have written it.");
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException failure)
        {
            throw new SerializationException($"Cannot parse the topics message with manifest '{manifest}': {failure.Message}", failure);
        }
    }

    private static string NameOf(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";
}
