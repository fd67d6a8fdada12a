using System.Buffers;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>A shared actor system for unreplicated shards.</summary>
[CollectionDefinition(nameof(OneSystem))]
public sealed class OneSystem : ICollectionFixture<OneSystem>, IDisposable
{
    public ActorSystem System { get; } = ActorSystem.Create("one", "akka.loglevel = ERROR");

    public void Dispose() => System.Terminate();

    internal InMemoryShard Shard<TAggregate>(int awake = 1000)
        where TAggregate : AggregateBase =>
        new(System, Props.Create<TAggregate>(), new ShardOptions { MaxActive = awake });
}

internal static class ShardStates
{
    /// <summary>Returns a hash of the whole state.</summary>
    public static string Digest(this InMemoryShard shard)
    {
        var bytes = new ArrayBufferWriter<byte>();
        shard.Copy.Definition.Digest!(bytes);
        return Convert.ToHexString(SHA256.HashData(bytes.WrittenSpan));
    }

    public static List<byte[]> Save(this InMemoryShard shard) =>
        [.. shard.Copy.Declared.Take(part => shard.Copy.Codec.Encode(part, Akka.Smr.Values.Payloads.PayloadFormatVersion.Second))];

    public static void Load(this InMemoryShard shard, IEnumerable<byte[]> parts)
    {
        shard.Copy.Declared.BeginRestore();
        foreach (var part in parts)
            shard.Copy.Declared.Restore(shard.Copy.Codec.Decode(part));
        shard.Copy.Declared.EndRestore();
    }
}
