using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Extensibility;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Serialization;

/// <summary>Serializes the messages of topics.proto. The manifest is the message's name.</summary>
internal sealed class TopicsSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public static PackageMessages Messages { get; } =
        new("topics", [.. TopicsReflection.Descriptor.MessageTypes.Select(static message => message.ClrType)]);

    public static Config Bindings { get; } = Messages.BindTo<TopicsSerializer>();

    /// <summary>Stored in every log. Must never change.</summary>
    public override int Identifier => 4140;

    /// <inheritdoc />
    public override string Manifest(object o) => PackageMessages.ManifestOf((IMessage)o);

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => ((IMessage)obj).ToByteArray();

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest) => Messages.Parse(bytes, manifest);
}
