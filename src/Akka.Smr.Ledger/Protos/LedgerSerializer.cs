using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Extensibility;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Protos;

/// <summary>Serializes the protobuf messages of this package. The manifest is the message's name.</summary>
internal sealed class LedgerSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public static PackageMessages Messages { get; } = new("ledger", PackageMessages.InNamespaceOf<Head>());

    public static Config Bindings { get; } = Messages.BindTo<LedgerSerializer>();

    /// <summary>Stored in every log. Must never change.</summary>
    public override int Identifier => 4150;

    /// <inheritdoc />
    public override string Manifest(object o) => PackageMessages.ManifestOf((IMessage)o);

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => ((IMessage)obj).ToByteArray();

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest) => Messages.Parse(bytes, manifest);
}
