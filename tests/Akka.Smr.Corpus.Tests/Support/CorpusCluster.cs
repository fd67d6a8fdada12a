using Akka.Configuration;
using Akka.Smr.TestKit;

namespace Akka.Smr.Corpus.Tests.Support;

/// <summary>Three simulated nodes that host many models at once, each in a group or region of its own.</summary>
public sealed class CorpusCluster
{
    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    private readonly SimulatedWorld _world;
    private readonly IReadOnlyList<Hosted> _hosted;

    private CorpusCluster(SimulatedWorld world, IReadOnlyList<Hosted> hosted, string settings)
    {
        (_world, _hosted) = (world, hosted);
        var names = hosted.Select(static one => (one.Name, one.IsActor)).ToList();
        foreach (var node in Nodes)
            world.AddNode(node, ConfigurationFactory.ParseString(settings).WithFallback(ConfigurationOf(node, names)));
    }

    /// <summary>Runs models through commands, a snapshot, restarts with and without it, and leader changes.</summary>
    /// <param name="models">The models. Each is hosted as an aggregate and as an actor.</param>
    /// <param name="settings">Further configuration of all nodes.</param>
    public static IReadOnlyList<Hosted> Run(IEnumerable<DomainModel> models, string settings = "")
    {
        var hosted = models.SelectMany(static one => new Hosted[] { new(one, isActor: false), new(one, isActor: true) })
            .Where(static one => !one.IsActor || one.Model.OwnAggregate is null).ToList();
        SimulatedWorld.Run(1, world => new CorpusCluster(world, hosted, settings).Play());
        return hosted;
    }

    /// <summary>Returns the configuration of a node with these groups and regions.</summary>
    public static Config ConfigurationOf(string node, IEnumerable<(string Name, bool IsActor)> hosted)
    {
        var members = $"members = [{Join(Nodes.Select(static one => $"\"{one}=akka.tcp://sim@{one}:2552\""))}]";
        var sections = hosted.Select(one => one.IsActor
            ? $"smr.groups.{one.Name}.{members}"
            : $"smr.regions.{one.Name} {{ {members}, shards = 1, beacon-interval = 10 s, away-after = 5 m }}");
        return ConfigurationFactory.ParseString($$"""
            akka {
              actor {
                provider = remote
                serializers {
                  hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
                  pack = "{{typeof(PackSerializer).FullName}}, Akka.Smr.Corpus.Tests"
                }
                serialization-bindings {
                  "{{typeof(IHyperion).FullName}}, Akka.Smr.Corpus.Tests" = hyperion
                  "{{typeof(IMessagePack).FullName}}, Akka.Smr.Corpus.Tests" = pack
                }
              }
              remote { retry-gate-closed-for = 500 ms, use-passive-connections = off }
              smr.node-name = {{node}}
              smr.random-seed = "1"
              smr.group.raft { heartbeat-interval = 500 ms, election-timeout-min = 4 s, election-timeout-max = 7 s }
              {{string.Join('\n', sections)}}
            }
            """);
    }

    private void Play()
    {
        Array.ForEach(Nodes, Start);
        foreach (var node in Nodes)
            Each(one => one.AwaitLeader(_world, node));
        Each(one => one.Lead(_world, "n1"));
        Send("n2", commands: 4);
        Each(one => one.TakeSnapshot(_world, "n3"));
        Restart("n3");
        Each(one => one.Lead(_world, "n3"));
        Send("n2", commands: 2);
        Restart("n1");
        Each(one => one.Lead(_world, "n1"));
        Send("n3", commands: 1);
    }

    private void Start(string node)
    {
        _world[node].Start();
        Each(one => one.Start(_world[node]));
    }

    private void Restart(string node)
    {
        _world[node].Kill();
        Start(node);
        Each(one => one.AwaitLeader(_world, node));
    }

    private void Send(string node, int commands)
    {
        for (var i = 0; i < commands; i++)
            Each(one => one.Send(_world, node));

        // The followers apply the commands, and then the leader's receipts.
        _world.RunFor(TimeSpan.FromSeconds(2));
        foreach (var member in Nodes)
            Each(one => one.Check(_world, member));
    }

    private void Each(Action<Hosted> part)
    {
        foreach (var one in _hosted)
            one.Attempt(() => part(one));
    }
}
