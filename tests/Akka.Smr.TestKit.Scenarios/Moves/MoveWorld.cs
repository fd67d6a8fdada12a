using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Smr.Model;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Moves;

/// <summary>A simulated Akka.Cluster whose nodes have no names, and run one group with <c>follow-cluster</c>.</summary>
internal sealed class MoveWorld(SimulatedWorld world, string backups)
{
    public const string Group = "notes";
    public const string Section = $"akka.smr.groups.{Group}";

    /// <summary>The name of a node that starts only a proxy.</summary>
    public const string Proxy = "web";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    private readonly List<Task<SmrResult<int>>> _notes = [];
    private readonly List<string> _log = [];
    private readonly HashSet<string> _unready = [];
    private bool _isWriting;

    /// <summary>Settings for each node that is added from now on.</summary>
    public string Settings { get; set; } = "";

    public Props Machine { get; init; } = Props.Create<Notebook>();

    public SimulatedWorld World => world;

    public IReadOnlyList<string> Log => _log;

    /// <summary>The nodes that have joined the cluster, and have not begun to leave.</summary>
    public List<string> Staying =>
        [.. world.Nodes.Where(static node => node.State == NodeState.Running).Select(static node => node.Name).Except(_unready)];

    public SmrClient this[string node] => Smr.Get(world[node].System).Client(Group);

    public static void Run(ulong seed, Action<MoveWorld> script, Props? machine = null) => SimulatedWorld.Run(seed, world =>
    {
        using var folder = new TemporaryFolder();
        var moves = new MoveWorld(world, folder.Path.Replace('\\', '/')) { Machine = machine ?? Props.Create<Notebook>() };
        world.Trace.Logged = (node, line) => moves._log.Add($"{world.Now} {node} {line}");
        try
        {
            script(moves);
        }
        catch (Exception failure)
        {
            var lines = moves._log.Where(static line => line.Contains(Group, StringComparison.Ordinal)).TakeLast(40);
            throw new InvalidOperationException($"At {world.Now}, after:\n{string.Join('\n', lines)}", failure);
        }
    });

    public string PathOf(string file) => $"{backups}/{file}";

    public Cluster.Cluster ClusterOf(string node) => Cluster.Cluster.Get(world[node].System);

    public string NameOf(string node) => Smr.Get(world[node].System).Groups[0].Node;

    public FollowStatus ReportOf(string node) => FollowReports.Of(world[node].System).Find(Group)!;

    public T Await<T>(Task<T> task) => world.RunUntil(task, Long);

    public void RunFor(double seconds) => world.RunFor(TimeSpan.FromSeconds(seconds));

    /// <summary>Starts nodes with empty folders.</summary>
    public MoveWorld Add(params string[] nodes)
    {
        foreach (var node in nodes)
        {
            world.AddNode(node, ConfigurationFactory.ParseString(Settings).WithFallback(ConfigurationFactory.ParseString($$"""
                akka {
                  loglevel = INFO
                  actor.provider = cluster
                  cluster { log-info = off, gossip-interval = 250 ms, leader-actions-interval = 250 ms }
                  smr.random-seed = "{{world.Seed}}"
                }
                {{Section}} { follow-cluster = on, bootstrap-expect = 3, backup.directory = "{{backups}}" }
                """)).WithFallback(SimulatedGroup.NodeSettings));
            Start(node);
        }

        return this;
    }

    /// <summary>Starts a node on its folder, and waits until it is up in the cluster.</summary>
    public void Start(string node, string settings = "")
    {
        if (settings.Length > 0)
            world[node].Reconfigure(ConfigurationFactory.ParseString(settings));
        var seed = Staying.LastOrDefault(node);
        _unready.Add(node);
        var smr = Smr.Get(world[node].Start());
        _ = node == Proxy ? smr.StartProxy(Group) : smr.Start(Group, Machine);
        ClusterOf(node).Join(Address.Parse(SimulatedGroup.AddressOf(seed)));
        world.RunUntil(() => ClusterOf(node).SelfMember.Status == MemberStatus.Up, Long);
        _unready.Remove(node);
    }

    /// <summary>Stops nodes in order and at once. Returns true if none has waited until its time was up.</summary>
    public bool Leave(params string[] nodes)
    {
        var logged = _log.Count;
        _unready.UnionWith(nodes);
        world.RunUntil(Task.WhenAll(nodes.Select(node => world[node].Leave()).ToList()), Long);
        return !_log.Skip(logged).Any(static line => line.Contains("it is still a member", StringComparison.Ordinal));
    }

    /// <summary>Kills a node, and lets the cluster remove it.</summary>
    public void KillAndDown(string node)
    {
        world[node].Kill();
        ClusterOf(Staying[0]).Down(Address.Parse(SimulatedGroup.AddressOf(node)));
    }

    /// <summary>Asks a node's own replica, also if it is a spare.</summary>
    public GroupStatus StatusAt(string node) => Await(this[node].StatusOf(new GroupMember("", SimulatedGroup.AddressOf(node), "")));

    public string Leader => Staying.First(node => StatusAt(node).Role == "Leader");

    /// <summary>Waits until exactly these nodes are the members, and all of them know that they are voters.</summary>
    public MoveWorld AwaitVoters(params string[] nodes)
    {
        var expected = string.Join(", ", nodes.Select(node => $"{NameOf(node)} {SimulatedGroup.AddressOf(node)} voter").Order());
        var end = world.Now + Long;
        while (world.Now < end && nodes.Any(node => Describe(node) != expected))
            RunFor(0.5);
        Assert.All(nodes, node => Assert.Equal(expected, Describe(node)));
        return this;

        string Describe(string node) => StatusAt(node) is var status && status is { IsHealthy: true, Leader: not null }
            ? string.Join(", ", status.Members.Select(static member => $"{member.Name} {member.Address} {member.Kind}").Order())
            : $"{node} is {status.Role}: {status.Fault}";
    }

    /// <summary>Sends five commands a second through the staying nodes in turn, until <see cref="Verify"/>.</summary>
    public MoveWorld StartWriting()
    {
        _isWriting = true;
        WriteNext();
        return this;

        void WriteNext()
        {
            if (!_isWriting)
                return;
            _notes.Add(this[Staying[_notes.Count % Staying.Count]].Execute<int>(new Note(_notes.Count)));
            world.After(TimeSpan.FromMilliseconds(200), "write", WriteNext);
        }
    }

    public void Write(string node)
    {
        _notes.Add(this[node].Execute<int>(new Note(_notes.Count)));
        Assert.Null(Await(_notes[^1]).Detail);
    }

    /// <summary>Checks that no command has failed, and that every staying node reads each one once.</summary>
    public void Verify()
    {
        _isWriting = false;
        Assert.All(Await(Task.WhenAll(_notes)), static result => Assert.True(result.IsDone, result.Detail));
        foreach (var node in Staying)
            Assert.Equal(Enumerable.Range(0, _notes.Count), Await(this[node].Query<int[]>(new GetNotes())).Value!.Order());
    }
}
