using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Serialization;

namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>Serializes the actor reference as its path, which requires the actor system.</summary>
internal sealed class ActorRefPayloadSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public override int Identifier => 9071;

    public override string Manifest(object o) => "letter";

    public override byte[] ToBinary(object obj) => obj is ActorRefPayload payload && payload.Text != ActorRefPayload.Unwritable
        ? Encoding.UTF8.GetBytes($"{payload.Text}\n{Akka.Serialization.Serialization.SerializedActorPath(payload.To)}")
        : throw new SerializationException("This letter can't be written.");

    public override object FromBinary(byte[] bytes, string manifest)
    {
        var lines = Encoding.UTF8.GetString(bytes).Split('\n');
        return new ActorRefPayload(lines[0], system.Provider.ResolveActorRef(lines[1]));
    }
}
