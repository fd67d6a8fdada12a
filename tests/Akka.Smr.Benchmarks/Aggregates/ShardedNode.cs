using Akka.Actor;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Aggregates;

/// <summary>A node that hosts a share of many entities. There is no single leader, so availability is checked with a write.</summary>
internal abstract class ShardedNode(NodeOptions options, Func<ActorSystem, IActorRef> startRegion)
    : PlainNode(options, system => system.ActorOf(Props.Create(() => new Addresser(startRegion(system))), Addresser.Name));
