using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr;

namespace Statements;

/// <summary>Starts the nodes of the example on this machine: three members, and any number of proxy-only nodes.</summary>
public static class Node
{
    /// <summary>The name of the group.</summary>
    public const string Group = "till";

    /// <summary>Starts a member, with its data in a folder.</summary>
    public static ActorSystem StartMember(int number, IReadOnlyList<int> ports, string folder)
    {
        ArgumentNullException.ThrowIfNull(ports);
        var system = Start(ports[number - 1], ports, $$"""
            akka.persistence {
              log.folder = "{{Path.Combine(folder, $"n{number}").Replace('\\', '/')}}"
              journal.plugin = "akka.persistence.journal.log"
              snapshot-store.plugin = "akka.persistence.snapshot-store.files"
            }
            """);
        Smr.Get(system).Start(Group, Props.Create<Till>());
        return system;
    }

    /// <summary>Starts a node without a replica. It sends requests and reads events, and can start and stop at any time.</summary>
    public static ActorSystem StartOutside(IReadOnlyList<int> ports)
    {
        ArgumentNullException.ThrowIfNull(ports);
        var system = Start(0, ports);
        Smr.Get(system).StartProxy(Group);
        return system;
    }

    private static ActorSystem Start(int port, IReadOnlyList<int> ports, string more = "") =>
        ActorSystem.Create("bank", ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = WARNING
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
          remote.dot-netty.tcp.transport-class = "Akka.Remote.Sockets.SocketTransport, Akka.Remote.Sockets"
          smr.low-latency-gc = on
          smr.projections.takeover-after = 2 s
          smr.groups.{{Group}}.members = [{{string.Join(", ", ports.Select((member, i) => $"\"n{i + 1}=akka.tcp://bank@127.0.0.1:{member}\""))}}]
        }
        {{more}}
        """).WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig));
}
