using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Extensibility;
using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Serialization;

/// <summary>Serializes the protobuf messages of this package. The manifest is the message's name.</summary>
internal sealed class JournalSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public static PackageMessages Messages { get; } = new("journal", PackageMessages.InNamespaceOf<Append>());

    public static Config Bindings { get; } = Messages.BindTo<JournalSerializer>();

    /// <summary>Stored in every log. Must never change.</summary>
    public override int Identifier => 4130;

    /// <inheritdoc />
    public override string Manifest(object o) => PackageMessages.ManifestOf((IMessage)o);

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => ((IMessage)obj).ToByteArray();

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest) => Messages.Parse(bytes, manifest);
}
