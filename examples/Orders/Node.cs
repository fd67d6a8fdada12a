using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr;
using Akka.Smr.Aggregates;

namespace Orders;

/// <summary>
/// Starts the nodes of the example on this machine. n1, n2 and n3 bootstrap the region, n4 joins later, and the shop hosts no orders.
/// </summary>
internal static class Node
{
    public const string Region = "orders";

    /// <summary>A small number, because all four nodes share one machine.</summary>
    public const int Shards = 8;

    private const int InitialMembers = 3;

    /// <summary>Starts a node that hosts a share of the orders.</summary>
    /// <param name="name">The node's name, n1 to n4.</param>
    /// <param name="ports">The ports of n1 to n4.</param>
    /// <param name="folder">The parent of all nodes' data folders.</param>
    public static ActorSystem Start(string name, IReadOnlyList<int> ports, string folder)
    {
        var system = Start(ports[name[^1] - '1'], ports, $$"""
            akka.smr.node-name = {{name}}
            akka.persistence {
              log.folder = "{{Path.Combine(folder, name).Replace('\\', '/')}}"
              journal.plugin = "akka.persistence.journal.log"
              snapshot-store.plugin = "akka.persistence.snapshot-store.files"
            }
            """);
        Smr.Get(system).StartAggregates(Region, Props.Create<Order>());
        return system;
    }

    /// <summary>Starts the shop, a proxy-only node that sends commands and reads events.</summary>
    public static (ActorSystem System, IActorRef Orders) StartShop(IReadOnlyList<int> ports)
    {
        var system = Start(0, ports);
        return (system, Smr.Get(system).StartAggregatesProxy(Region));
    }

    private static ActorSystem Start(int port, IReadOnlyList<int> ports, string more = "") =>
        ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = ERROR
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
          remote.dot-netty.tcp.transport-class = "Akka.Remote.Sockets.SocketTransport, Akka.Remote.Sockets"
          remote.log-remote-lifecycle-events = off
          smr.low-latency-gc = on
          smr.regions.{{Region}} {
            members = [{{string.Join(", ", ports.Take(InitialMembers).Select((member, i) => $"\"n{i + 1}=akka.tcp://shop@127.0.0.1:{member}\""))}}]
            shards = {{Shards}}
          }
        }
        {{more}}
        """).WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig));
}
