using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.TestKit;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Persistence.Tests.Support;

/// <summary>A simulated journal with the members n1, n2 and n3, and the nodes p1 and p2, which have only a proxy.</summary>
internal sealed class JournalWorld
{
    public static readonly string[] Members = ["n1", "n2", "n3"];
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>Uses nodes that the caller has started, whatever their names.</summary>
    public JournalWorld(SimulatedWorld world) => World = world;

    private JournalWorld(SimulatedWorld world, string more)
    {
        World = world;
        var config = ConfigurationFactory.ParseString(more).WithFallback($$"""
            akka {
              actor.provider = remote
              persistence.journal.plugin = "akka.persistence.journal.smr"
              persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.smr"
              smr.random-seed = "{{world.Seed}}"
              smr.groups.journal {
                members = [{{string.Join(", ", Members.Select(name => $"\"{name}=akka.tcp://sim@{name}:2552\""))}}]
                journal-plugin-id = "akka.persistence.journal.simulated"
                snapshot-plugin-id = "akka.persistence.snapshot-store.simulated"
              }
            }
            """).WithFallback(SmrDefaults.Config);
        foreach (var name in Members.Concat(["p1", "p2"]))
            world.AddNode(name, config);
        foreach (var node in world.Nodes)
            ReplicatedJournal.Get(node.Start());
    }

    public SimulatedWorld World { get; }

    /// <summary>The member that currently leads the journal. A query waits for its election.</summary>
    public string Leader
    {
        get
        {
            Await(new EventReader(Client("p2")).Head());
            return Members.Where(name => World[name].State == NodeState.Running)
                .Select(name => Await(Client(name).Group.Status())).Where(status => status.Leader == status.Node)
                .MaxBy(status => status.Term)!.Node;
        }
    }

    public static void Run(Action<JournalWorld> script, string more = "", ulong seed = 1) =>
        SimulatedWorld.Run(seed, world => script(new JournalWorld(world, more)));

    public JournalClient Client(string node) => JournalGroups.Of(World[node].System).Client("journal");

    public SmrReadJournal Queries(string node) => World[node].System.ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier);

    public void Restart(string node) => ReplicatedJournal.Get(World[node].Restart());

    /// <summary>Starts a persistent actor and waits for its recovery.</summary>
    public Incarnation Start(string node, string id)
    {
        var actor = new Incarnation(World[node].System, id);
        Await(actor.Recovered);
        return actor;
    }

    /// <summary>Starts a query. The list receives its elements, and the task completes with the query.</summary>
    public (List<T> Elements, Task Completion) Follow<T>(string node, Func<SmrReadJournal, Source<T, NotUsed>> query)
    {
        var (elements, completion) = (new List<T>(), new TaskCompletionSource());

        // A stream cannot start before the materializer's supervisor has, and waiting for it would block the simulation.
        var materializer = World[node].System.Materializer();
        World.RunFor(TimeSpan.FromMilliseconds(1));

        // The task of Akka's sink may complete on another thread, while virtual time advances.
        query(Queries(node)).Select(element =>
        {
            elements.Add(element);
            return element;
        }).RunWith(Sink.OnComplete<T>(completion.SetResult, completion.SetException), materializer);
        return (elements, completion.Task);
    }

    /// <summary>Runs a query to its end.</summary>
    public List<T> All<T>(string node, Func<SmrReadJournal, Source<T, NotUsed>> query)
    {
        var (elements, completion) = Follow(node, query);
        Await(completion);
        return elements;
    }

    public long Highest(string id) => Await(new EventReader(Client("p2")).Stream(id)).Value.Highest;

    public void Await(Task task) => World.RunUntil(task, Timeout);

    public T Await<T>(Task<T> task) => World.RunUntil(task, Timeout);

    public void Until(Func<bool> condition) => World.RunUntil(condition, Timeout);
}
