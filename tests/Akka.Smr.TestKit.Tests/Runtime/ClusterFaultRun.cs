using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;

namespace Akka.Smr.TestKit.Tests.Runtime;

/// <summary>
/// Five cluster nodes that write to each other's ledgers, while the seed injects partitions, crashes, pauses, disk faults and clock faults.
/// All faults are healed at the end.
/// </summary>
internal sealed class ClusterFaultRun
{
    public static readonly TimeSpan FaultPeriod = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly string[] Names = ["n1", "n2", "n3", "n4", "n5"];
    private static readonly Config Configuration = ConfigurationFactory.ParseString("""
        akka.actor.provider = cluster
        akka.cluster.seed-nodes = ["akka.tcp://sim@n1:2552"]
        akka.remote.retry-gate-closed-for = 500 ms
        akka.persistence.journal.simulated.circuit-breaker { call-timeout = 3 s, reset-timeout = 1 s }
        """);

    private readonly SeededRandom _random;
    private readonly Func<long, long> _choose;
    private readonly List<Action<SimulatedNode, string>> _deck = [];

    /// <summary>Runs a seed.</summary>
    /// <param name="seed">The seed that determines the whole run.</param>
    /// <param name="keepsText">If true, the trace keeps its text.</param>
    /// <param name="choose">Transforms each number before it is written. Tests use it to introduce nondeterminism.</param>
    public static ClusterFaultRun Of(ulong seed, bool keepsText = false, Func<long, long>? choose = null) =>
        SimulatedWorld.Run(() => new ClusterFaultRun(seed, keepsText, choose).Run());

    /// <param name="seed">The seed that determines the whole run.</param>
    /// <param name="keepsText">If true, the trace keeps its text.</param>
    /// <param name="choose">Transforms each number before it is written. Tests use it to introduce nondeterminism.</param>
    private ClusterFaultRun(ulong seed, bool keepsText, Func<long, long>? choose = null)
    {
        World = new SimulatedWorld(seed, keepsText);
        _random = World.RandomOf("upheaval");
        _choose = choose ?? (number => number);
        foreach (var name in Names) World.AddNode(name, Configuration);
    }

    public SimulatedWorld World { get; }

    public SimulationTrace Trace => World.Trace;

    /// <summary>
    /// For each node's ledger, the numbers that it had acknowledged at the end and the numbers that it then reported as stored.
    /// </summary>
    public List<(long[] Acknowledged, long[] Stored)> Ledgers { get; } = [];

    /// <summary>The acknowledged numbers, by the node that stored them.</summary>
    public Dictionary<string, SortedSet<long>> Acknowledged { get; } = Names.ToDictionary(name => name, _ => new SortedSet<long>());

    /// <summary>The peak number of cluster members that were Up.</summary>
    public int MaxMembers { get; private set; }

    private ClusterFaultRun Run()
    {
        foreach (var node in World.Nodes) Start(node);
        World.RunUntil(() => MembersSeenBy("n1") == Names.Length, 60 * Second);
        MaxMembers = MembersSeenBy("n1");
        var end = World.Now + FaultPeriod;
        while (World.Now < end)
        {
            InjectFault(World.Nodes[_random.Next(Names.Length)]);
            World.RunFor(_random.Next(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(2)));
        }

        Heal();
        World.RunFor(20 * Second);
        foreach (var name in Names)
        {
            // Writes continue while the ledger is read, so only earlier acknowledgements count.
            var acknowledged = Acknowledged[name].ToArray();
            var ledger = World[name].System.ActorOf(Props.Create(() => new Ledger($"ledger-{name}", true)));
            Ledgers.Add((acknowledged, World.RunUntil(ledger.Ask<long[]>("all"), 60 * Second)));
        }

        return this;
    }

    private int MembersSeenBy(string node) =>
        Akka.Cluster.Cluster.Get(World[node].System).State.Members.Count(member => member.Status == MemberStatus.Up);

    private void Start(SimulatedNode node)
    {
        var system = node.Start();
        system.ActorOf(Props.Create(() => new LedgerSupervisor(node.Name)), "keeper");
        var provider = ((ExtendedActorSystem)system).Provider;
        var peers = Names.Select(name => provider.ResolveActorRef($"akka.tcp://sim@{name}:2552/user/keeper/ledger")).ToArray();
        var index = Array.IndexOf(Names, node.Name);
        Action<int, long> acknowledged = (peer, number) => Acknowledged[Names[peer]].Add(number);
        system.ActorOf(Props.Create(() => new Writer(index, peers, _choose, acknowledged)), "writer");
    }

    private void InjectFault(SimulatedNode node)
    {
        if (node.State == NodeState.Down)
        {
            Start(node);
            return;
        }

        if (node.State == NodeState.Paused)
        {
            node.Resume();
            return;
        }

        // Draws without replacement: every fault is injected once before any is repeated.
        if (_deck.Count == 0) _deck.AddRange(Faults());
        var fault = _random.Pick(_deck);
        _deck.Remove(fault);
        fault(node, _random.Pick(Names));
    }

    private Action<SimulatedNode, string>[] Faults() =>
    [
        (node, _) => node.Kill(),
        (node, _) => node.Crash(),
        (node, _) => node.Pause(),
        (node, _) => World.Network.Around(node.Name).Partition(),
        (node, other) => World.Network.OneWay(node.Name, other).Partition(),
        (_, _) => World.Network.Across(Names[..2], Names[2..]).Partition(),
        (_, _) => World.Network.All.Heal(),
        (_, _) => World.Network.All.Heal(),
        (node, other) => World.Network.Between(node.Name, other).Reset(),
        (node, _) => World.Network.Around(node.Name).Loss(_random.Next(3) * 0.1),
        (node, _) => World.Network.Around(node.Name).Duplication(0.5),
        (node, _) =>
            World.Network.Around(node.Name).Delay(Latency.LongTail(TimeSpan.Zero, TimeSpan.FromMilliseconds(1 + _random.Next(50)))),
        (node, _) => node.Disk.FailNextWrite(WriteFault.Unknown),
        (node, _) => node.Disk.FailNextWrite(WriteFault.FailsButLands),
        (node, _) => node.Disk.RejectNextWrite(),
        (node, _) => node.Disk.FailNextRead(),
        (node, _) => node.Disk.Stall(),
        (node, _) => node.Disk.Resume(),
        (node, _) => node.Disk.Fill(),
        (node, _) => node.Disk.Free(),
        (node, _) => node.Clock.Jump(_random.Next(-Second, Second)),
        (node, _) => node.Clock.Drift(_random.Next(2000) - 1000),
    ];

    private void Heal()
    {
        World.Network.All.Heal().Loss(0).Delay(Latency.LongTail(TimeSpan.Zero, TimeSpan.FromMilliseconds(1)));
        foreach (var node in World.Nodes)
        {
            if (node.State != NodeState.Down) node.Kill();
            node.Disk.Resume();
            node.Disk.Free();
            Start(node);
        }
    }

    /// <summary>Restarts a ledger when it stops, as a persistent actor does when its storage fails.</summary>
    private sealed class LedgerSupervisor(string node) : UntypedActor
    {
        protected override void PreStart() => Open();

        protected override void OnReceive(object message)
        {
            if (message is Terminated) Open();
        }

        private void Open() => Context.Watch(Context.ActorOf(Props.Create(() => new Ledger($"ledger-{node}", true)), "ledger"));
    }

    /// <summary>Writes unique numbers to all ledgers in turn, a few dozen per second.</summary>
    private sealed class Writer(int index, IActorRef[] peers, Func<long, long> choose, Action<int, long> acknowledged)
        : UntypedActor, IWithTimers
    {
        private long _written;

        public ITimerScheduler Timers { get; set; } = null!;

        // Numbers never collide, because each incarnation of each writer derives its first number from its start time and index.
        private long First { get; } = (Context.System.Scheduler.MonotonicClock.Ticks * 10) + index;

        protected override void PreStart() => Timers.StartPeriodicTimer("write", "write", TimeSpan.FromMilliseconds(20));

        protected override void OnReceive(object message)
        {
            if (message is long number)
            {
                acknowledged(Array.FindIndex(peers, peer => peer.Path.Address.Host == Host(Sender)), number);
            }
            else if (message is "write")
            {
                var next = choose(First + (10 * _written++));
                peers[_written % peers.Length].Tell(next);
            }
        }

        /// <summary>The reply of this node's own ledger comes from a local ref, which has no host.</summary>
        private string Host(IActorRef ledger) =>
            ledger.Path.Address.Host ?? ((ExtendedActorSystem)Context.System).Provider.DefaultAddress.Host!;
    }
}
