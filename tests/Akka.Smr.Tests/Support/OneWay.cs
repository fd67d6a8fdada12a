using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace Akka.Smr.Tests.Support;

/// <summary>A state that can always be serialized, but can be deserialized only if it is empty.</summary>
internal sealed record OneWay(bool IsEmpty);

/// <summary>A serializer that cannot read back a non-empty <see cref="OneWay"/>.</summary>
public sealed class OneWaySerializer(ExtendedActorSystem system) : Serializer(system)
{
    /// <summary>HOCON that binds the serializer.</summary>
    public const string Config = """
        akka.actor {
          serializers.one-way = "Akka.Smr.Tests.Support.OneWaySerializer, Akka.Smr.Tests"
          serialization-bindings { "Akka.Smr.Tests.Support.OneWay, Akka.Smr.Tests" = one-way }
        }
        """;

    public override int Identifier => 9163;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj) => [((OneWay)obj).IsEmpty ? (byte)0 : (byte)1];

    public override object FromBinary(byte[] bytes, Type type) =>
        bytes is [0] ? new OneWay(true) : throw new SerializationException("there is no way back");
}
