using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Akka.Smr.Hosting.Testing;

/// <summary>
/// Lets another node read the events and snapshots of a shard coordinator. They contain actor references, which work only in the actor
/// system that has created them, and Akka's stores in memory serialize nothing.
/// </summary>
internal static class ShardingPayloads
{
    private static readonly ConditionalWeakTable<object, Serialized> Written = [];

    public static void OnWriting(ActorSystem system, object payload)
    {
        if (payload.GetType().Assembly.GetName().Name != "Akka.Cluster.Sharding")
            return;
        var serializer = system.Serialization.FindSerializerFor(payload);
        var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, payload);
        Written.AddOrUpdate(payload, new Serialized(system.Serialization.Serialize(payload), serializer.Identifier, manifest));
    }

    /// <summary>Returns a copy with the references of an actor system, or any other payload itself.</summary>
    public static object Read(ActorSystem system, object payload) => Written.TryGetValue(payload, out var stored)
        ? system.Serialization.Deserialize(stored.Bytes, stored.SerializerId, stored.Manifest)
        : payload;

    private sealed record Serialized(byte[] Bytes, int SerializerId, string Manifest);
}
