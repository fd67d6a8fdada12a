using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>Actor systems in this process. The first ones bootstrap a group called "store".</summary>
internal sealed class Nodes : IAsyncDisposable
{
    private readonly int[] _ports;
    private readonly int _initialMembers;
    private readonly string _settings;
    private readonly Dictionary<string, ActorSystem> _running = new(StringComparer.Ordinal);

    private Nodes(int initialMembers, int spare, string settings)
    {
        (_initialMembers, _settings) = (initialMembers, settings);
        _ports = FreePorts.Take(initialMembers + spare);
        for (var node = 1; node <= initialMembers; node++)
            Start($"n{node}");
    }

    public ActorSystem this[string name] => _running[name];

    /// <summary>
    /// Starts the initial members and waits until a command succeeds. Optionally reserves addresses for spare nodes and applies additional
    /// settings.
    /// </summary>
    public static async Task<Nodes> Bootstrap(int initialMembers, int spare = 0, string settings = "")
    {
        var nodes = new Nodes(initialMembers, spare, settings);
        await Polling.Until(
            "a command is done", () => Smr.Get(nodes["n1"]).Client("store").Execute<Text>(new Text("hello")), result => result.IsDone);
        return nodes;
    }

    /// <summary>Returns a node's host and port.</summary>
    public string AddressOf(string name) => $"127.0.0.1:{_ports[name[^1] - '1']}";

    /// <summary>Starts a node, by default with a replica. The replica of a spare node waits to be added.</summary>
    public ActorSystem Start(string name, bool hasReplica = true)
    {
        var members = Enumerable.Range(1, _initialMembers).Select(node => $"\"n{node}=akka.tcp://store@{AddressOf($"n{node}")}\"");
        var system = ActorSystem.Create("store", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = ERROR
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[name[^1] - '1']}} }
              persistence.journal.plugin = "akka.persistence.journal.inmem"
              persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
              smr.node-name = {{name}}
              smr.group.allow-volatile-journal = on
              smr.groups.store { members = [{{string.Join(", ", members)}}], bootstrap = {{(name[^1] - '0' <= _initialMembers ? "new" : "join")}} }
              {{_settings}}
            }
            """).WithFallback(SmrDefaults.Config));
        _ = hasReplica ? Smr.Get(system).Start("store", Props.Create<Register>()) : Smr.Get(system).StartProxy("store");
        return _running[name] = system;
    }

    public Task Stop(string name)
    {
        _running.Remove(name, out var system);
        return system!.Terminate();
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_running.Values.Select(system => system.Terminate()));
}
