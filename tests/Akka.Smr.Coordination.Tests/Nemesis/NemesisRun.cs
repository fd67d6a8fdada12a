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
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private const string LockName = "lock";

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(40);
    private static readonly string[] Members = ["n1", "n2", "n3"];
    private static readonly string[] Watched = ["", Cells.Prefix];
    private static readonly SessionOptions ShortSession = new() { TimeToLive = TimeSpan.FromSeconds(2) };

    private readonly SimulatedWorld _world;
    private readonly NemesisFaultInjector _faults;
    private readonly SeededRandom _random;
    private readonly List<(SimulatedNode Node, Task Working)> _clients = [];
    private readonly Dictionary<(string Node, string Prefix), Watcher> _watchers = [];
    private bool _isOver;

    private NemesisRun(SimulatedWorld world)
    {
        _world = world;
        _random = world.RandomOf("run");
        _faults = new NemesisFaultInjector(world, Start, () => Records.Holders.Last ?? Members[0]);
        foreach (var name in (string[])[.. Members, "guest"])
            world.AddNode(name, ConfigurationOf(name));
    }

    public RunRecords Records { get; } = new();

    /// <summary>Runs one seed and verifies the results.</summary>
    /// <exception cref="SimulationException">An invariant was violated.</exception>
    public static NemesisRun Of(ulong seed) => SimulatedWorld.Run(() =>
    {
        var run = new NemesisRun(new SimulatedWorld(seed));
        try
        {
            run.Run();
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

    private void Run()
    {
        foreach (var node in _world.Nodes)
            Start(node);
        _world.RunUntil(() => Records.Transactions.Done > 10, WaitTimeout);
        for (var end = _world.Now + Duration; _world.Now < end;)
        {
            _faults.InjectFault();
            RemoveDeadClients();
            Compact();
            _world.RunFor(_faults.NextInterval());
            RethrowClientFailures();
        }

        _faults.Heal();
        _isOver = true;
        _world.RunUntil(() => _clients.TrueForAll(client => client.Working.IsCompleted), WaitTimeout);
        RethrowClientFailures();
        Records.Verify(_world.RunUntil(Records.Close(Coordination.Get(_world.Nodes[0].System), _watchers.Values), 2 * WaitTimeout));
    }

    private void Start(SimulatedNode node)
    {
        var coordination = Coordination.Get(node.Start());
        for (var i = 0; i < 2; i++)
            Add(new CellTransactionClient(coordination, Records.Transactions, Records.Revisions, RandomFor($"exchange {i}")).Run(IsOver));
        Add(new SessionClient(coordination, ShortSession, RandomFor("session")).Run(IsOver));

        // etcd-style clients share one wait queue with this package's clients.
        AddHolder("lock by hand", new EtcdStyleLock(coordination, LockName, ShortSession).Acquire);
        AddHolder("lock", () => AcquiredLock.Of(coordination.Lock(LockName, ShortSession)));

        // A watcher resumes at the revision that it had reached when its node died.
        foreach (var prefix in Watched)
        {
            var from = _watchers.GetValueOrDefault((node.Name, prefix))?.Record?.ResumeRevision ?? 1;
            var watcher = _watchers[(node.Name, prefix)] = new Watcher(coordination, Records.Revisions, node.Name, prefix);
            _ = watcher.Run(from);
        }

        void AddHolder(string client, Func<Task<AcquiredLock?>> acquire) =>
            Add(new LockClient(coordination, acquire, Records.Storage, holding =>
                Records.Holders.Sample(_world.Now, node.Name, holding), RandomFor(client)).Run(IsOver));

        bool IsOver() => _isOver;

        void Add(Task working) => _clients.Add((node, working));

        SeededRandom RandomFor(string client) => _world.RandomOf($"{node.Name} {_world.Now.Ticks} {client}");
    }

    /// <summary>Removes the clients of nodes that are down, because their tasks never complete.</summary>
    private void RemoveDeadClients() => _clients.RemoveAll(client => client.Node.State == NodeState.Down);

    private void RethrowClientFailures()
    {
        foreach (var (_, working) in _clients.Where(client => client.Working.IsFaulted))
            working.GetAwaiter().GetResult();
    }

    /// <summary>Compacts revisions that the checker already knows in full, but that some watchers may not have seen yet.</summary>
    private void Compact()
    {
        var node = _random.Pick(_world.Nodes);
        var revision = Records.Revisions.Complete - _random.Next(20);
        if (_random.Chance(0.2) && node.State == NodeState.Running && revision > 0)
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
