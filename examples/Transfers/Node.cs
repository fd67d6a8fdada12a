using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr;
using Akka.Smr.Aggregates;

namespace Transfers;

/// <summary>Starts the nodes of the example on this machine. n1, n2 and n3 host the accounts, and the client hosts none.</summary>
internal static class Node
{
    public const string Region = "accounts";

    public static readonly string[] Names = ["n1", "n2", "n3"];

    /// <summary>Starts a node that hosts a replica of every shard.</summary>
    /// <param name="name">One of the <see cref="Names"/>.</param>
    /// <param name="ports">The ports of the three nodes.</param>
    /// <param name="folder">The parent of all nodes' data folders.</param>
    public static ActorSystem Start(string name, IReadOnlyList<int> ports, string folder)
    {
        var system = Start(ports[Array.IndexOf(Names, name)], ports, $$"""
            akka.smr.node-name = {{name}}
            akka.persistence {
              log.folder = "{{Path.Combine(folder, name).Replace('\\', '/')}}"
              journal.plugin = "akka.persistence.journal.log"
              snapshot-store.plugin = "akka.persistence.snapshot-store.files"
            }
            """);
        Smr.Get(system).StartAggregates(Region, Props.Create<Account>());
        return system;
    }

    /// <summary>Starts a proxy-only node, which runs the transactions.</summary>
    public static ActorSystem StartClient(IReadOnlyList<int> ports)
    {
        var system = Start(0, ports);
        Smr.Get(system).StartAggregatesProxy(Region);
        return system;
    }

    private static ActorSystem Start(int port, IReadOnlyList<int> ports, string more = "") =>
        ActorSystem.Create("bank", ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = ERROR
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
          remote.dot-netty.tcp.transport-class = "Akka.Remote.Sockets.SocketTransport, Akka.Remote.Sockets"
          remote.log-remote-lifecycle-events = off
          smr.low-latency-gc = on
          smr.regions.{{Region}} {
            members = [{{string.Join(", ", Names.Zip(ports, (name, member) => $"\"{name}=akka.tcp://bank@127.0.0.1:{member}\""))}}]
            shards = 4
            past-states = 1 m
          }
        }
        {{more}}
        """).WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig));
}
