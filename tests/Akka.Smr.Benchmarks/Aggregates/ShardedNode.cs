using Akka.Actor;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Aggregates;

/// <summary>A node that has its share of many actors, each with an id. Nobody leads all of them: that they serve is seen by a write.</summary>
internal abstract class ShardedNode(NodeOptions options, Func<ActorSystem, IActorRef> startRegion)
    : PlainNode(options, system => system.ActorOf(Props.Create(() => new Addresser(startRegion(system))), Addresser.Name));
