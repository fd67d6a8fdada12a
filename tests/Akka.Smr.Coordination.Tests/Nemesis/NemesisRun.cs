using Akka.Configuration;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.TestKit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>
/// One simulated run with three members and one client-only node, all with clients. Under injected faults, the clients run transactions,
/// open sessions, acquire a lock and watch keys. Then all faults are healed and the results are verified. One seed determines the whole
/// run.
/// </summary>
internal sealed class NemesisRun
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private const string LockName = "lock";

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(40);
    private static readonly string[] Members = ["n1", "n2", "n3"];
    private static readonly string[] Watched = ["", Cells.Prefix];
    private static readonly SessionOptions ShortLife = new() { TimeToLive = TimeSpan.FromSeconds(2) };

    private readonly SimulatedWorld _world;
    private readonly Turmoil _turmoil;
    private readonly SeededRandom _chance;
    private readonly List<(SimulatedNode Node, Task Working)> _clients = [];
    private readonly Dictionary<(string Node, string Prefix), Watcher> _watchers = [];
    private bool _isOver;

    private NemesisRun(SimulatedWorld world)
    {
        _world = world;
        _chance = world.RandomOf("run");
        _turmoil = new Turmoil(world, Start, () => Books.Holders.Last ?? Members[0]);
        foreach (var name in (string[])[.. Members, "guest"])
            world.AddNode(name, ConfigurationOf(name));
    }

    public Books Books { get; } = new();

    /// <summary>Runs one seed and verifies the results.</summary>
    /// <exception cref="SimulationException">An invariant was violated.</exception>
    public static NemesisRun Of(ulong seed) => SimulatedWorld.Run(() =>
    {
        var run = new NemesisRun(new SimulatedWorld(seed));
        try
        {
            run.Play();
            return run;
        }
        catch (Exception failure)
        {
            throw new SimulationException(
                $"""
                The coordination service fails under seed {seed}: {failure.Message}
                To play this seed again: dotnet test tests/Akka.Smr.Coordination.Tests -e {NemesisTests.First}={seed} -e {NemesisTests.Count}=1 --filter {nameof(NemesisTests)}
                """,
                failure);
        }
    });

    private void Play()
    {
        foreach (var node in _world.Nodes)
            Start(node);
        _world.RunUntil(() => Books.Exchanges.Done > 10, Patience);
        for (var end = _world.Now + Duration; _world.Now < end;)
        {
            _turmoil.Strike();
            Bury();
            Compact();
            _world.RunFor(_turmoil.Pause());
            Complain();
        }

        _turmoil.Heal();
        _isOver = true;
        _world.RunUntil(() => _clients.TrueForAll(client => client.Working.IsCompleted), Patience);
        Complain();
        Books.Judge(_world.RunUntil(Books.Close(Coordination.Get(_world.Nodes[0].System), _watchers.Values), 2 * Patience));
    }

    private void Start(SimulatedNode node)
    {
        var coordination = Coordination.Get(node.Start());
        for (var i = 0; i < 2; i++)
            Add(new ExchangeClient(coordination, Books.Exchanges, Books.Chronicle, ChanceOf($"exchange {i}")).Run(IsOver));
        Add(new SessionClient(coordination, ShortLife, ChanceOf("session")).Run(IsOver));

        // etcd-style clients share one wait queue with this package's clients.
        AddHolder("lock by hand", new LockByHand(coordination, LockName, ShortLife).Acquire);
        AddHolder("lock", () => Holding.Of(coordination.Lock(LockName, ShortLife)));

        // A watcher resumes at the revision that it had reached when its node died.
        foreach (var prefix in Watched)
        {
            var from = _watchers.GetValueOrDefault((node.Name, prefix))?.Record?.GoesOnAt ?? 1;
            var watcher = _watchers[(node.Name, prefix)] = new Watcher(coordination, Books.Chronicle, node.Name, prefix);
            _ = watcher.Run(from);
        }

        void AddHolder(string client, Func<Task<Holding?>> acquire) =>
            Add(new LockClient(coordination, acquire, Books.Storage, holding => Books.Holders.Look(_world.Now, node.Name, holding), ChanceOf(client)).Run(IsOver));

        bool IsOver() => _isOver;

        void Add(Task working) => _clients.Add((node, working));

        SeededRandom ChanceOf(string client) => _world.RandomOf($"{node.Name} {_world.Now.Ticks} {client}");
    }

    /// <summary>Removes the clients of nodes that are down, because their tasks never complete.</summary>
    private void Bury() => _clients.RemoveAll(client => client.Node.State == NodeState.Down);

    private void Complain()
    {
        foreach (var (_, working) in _clients.Where(client => client.Working.IsFaulted))
            working.GetAwaiter().GetResult();
    }

    /// <summary>Compacts revisions that the checker already knows in full, but that some watchers may not have seen yet.</summary>
    private void Compact()
    {
        var node = _chance.Pick(_world.Nodes);
        var revision = Books.Chronicle.Complete - _chance.Next(20);
        if (_chance.Chance(0.2) && node.State == NodeState.Running && revision > 0)
            _ = Coordination.Get(node.System).Keys.Compact(revision);
    }

    private Config ConfigurationOf(string name) => ConfigurationFactory.ParseString($$"""
        akka.smr {
          node-name = "{{name}}"
          random-seed = "{{_world.Seed}}"
          groups.coordination {
            members = [{{string.Join(", ", Members.Select(member => $"\"{member}=akka.tcp://sim@{member}:2552\""))}}]
            raft { snapshot-after-entries = 200, trailing-entries = 20 }
          }
        }
        """).WithFallback(SimulatedGroup.NodeSettings);
}
