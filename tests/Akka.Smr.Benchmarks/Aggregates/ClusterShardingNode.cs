using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Aggregates;

/// <summary>A node of Akka.Cluster.Sharding with its defaults: the split brain resolver, and shard state in Distributed Data.</summary>
internal class ClusterShardingNode(NodeOptions options) : ShardedNode(options, system => Start(system, options))
{
    private static IActorRef Start(ActorSystem system, NodeOptions options)
    {
        JoinPeers(system, options);
        return ClusterSharding.Get(system).Start(
            "slot", static id =>
                Props.Create(() => new SlotActor(id)), ClusterShardingSettings.Create(system), new SlotExtractor(options.Shards));
    }

    /// <summary>Maps ids to shards by modulo, so that a thousand slots start a thousand shards.</summary>
    private sealed class SlotExtractor(int shards) : IMessageExtractor
    {
        public string? EntityId(object message) => null;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => null;

        public string ShardId(string entityId, object? messageHint = null) =>
            (int.Parse(entityId, CultureInfo.InvariantCulture) % shards).ToString(CultureInfo.InvariantCulture);
    }
}
