using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Model;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Storage;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>A simulated Akka.Cluster whose nodes share a database, and claim the slots of a group and a region in it.</summary>
/// <param name="world">The world.</param>
/// <param name="size">The number of slots.</param>
/// <param name="hasRegion">False to run only the group.</param>
internal sealed class SlotWorld(SimulatedWorld world, int size = 3, bool hasRegion = true)
{
    public const string Group = "numbers";
    public const string Region = "orders";

    /// <summary>A rate at which a node's timers do not fire within a test.</summary>
    public const int Stopped = -999_999;

    public static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    private readonly List<string> _nodes = [];

    /// <summary>More HOCON for the nodes that <see cref="Add"/> defines.</summary>
    public string Settings { get; init; } = "";

    /// <summary>Returns further HOCON for one of those nodes.</summary>
    public Func<string, string> SettingsOn { get; init; } = static _ => "";

    /// <summary>Returns the group's state machine for a node.</summary>
    public Func<string, Props> StateMachineOn { get; init; } = static _ => Props.Create<NumberList>();

    /// <summary>The numbers that the group and the region have acknowledged.</summary>
    public List<int> Written { get; } = [];

    public Smr this[string node] => Smr.Get(world[node].System);

    private IEnumerable<string> Running => _nodes.Where(node => world[node].State == NodeState.Running);

    /// <summary>Adds nodes, and waits until they are up in the cluster.</summary>
    public SlotWorld Add(params string[] nodes)
    {
        foreach (var node in nodes)
        {
            Define(node, $"{Settings}\n{SettingsOn(node)}");
            Start(node);
        }

        world.RunUntil(() => nodes.All(node => ClusterOf(node).SelfMember.Status is MemberStatus.Up or MemberStatus.WeaklyUp), Long);
        return this;
    }

    public SimulatedNode Define(string node, string more = "") => world.AddNode(node, ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = INFO
          actor.provider = cluster
          cluster { downing-provider-class = "", log-info = off }
          smr {
            random-seed = "{{world.Seed}}"
            form-cluster-after = 0
            group { follow-cluster = on, raft { snapshot-after-entries = 8, trailing-entries = 2 } }
            groups.{{Group}}.bootstrap-expect = {{size}}
            regions.{{Region}} { expect-nodes = {{size}}, replicas = {{size}}, shards = 2 }
          }
        }
        {{SharedDatabase.Settings}}
        {{more}}
        """).WithFallback(SimulatedGroup.NodeSettings));

    /// <summary>Starts a node that was defined. It joins the newest one that runs.</summary>
    public void Start(string node)
    {
        var seed = Running.LastOrDefault() ?? node;
        world[node].Start();
        _nodes.Add(node);
        ClusterOf(node).Join(Address.Parse(SimulatedGroup.AddressOf(seed)));
        this[node].Start(Group, StateMachineOn(node));
        if (hasRegion)
            this[node].StartAggregates(Region, Props.Create<Ledger>());
    }

    public Cluster.Cluster ClusterOf(string node) => Cluster.Cluster.Get(world[node].System);

    public FollowStatus StatusOf(string node, string owner = Group) => FollowReports.Of(world[node].System).Find(owner)!;

    /// <summary>Returns the name of the group's member that a node runs; null for none.</summary>
    public string? MemberOn(string node) =>
        this[node].Groups.FirstOrDefault(static group => group is { Name: Group, HasReplica: true })?.Node;

    public T Await<T>(Task<T> task) => world.RunUntil(task, Long);

    /// <summary>Waits until these nodes run current members of all groups.</summary>
    public SlotWorld AwaitMembers(params string[] nodes)
    {
        var end = world.Now + Long;
        while (nodes.Select(FindProblem).FirstOrDefault(static problem => problem is not null) is { } problem)
        {
            Assert.True(world.Now < end, problem);
            world.RunFor(TimeSpan.FromMilliseconds(500));
        }

        return this;
    }

    /// <summary>Sends the next number to the group and to an aggregate. Both must be acknowledged at the first attempt.</summary>
    public SlotWorld Write(string node)
    {
        var number = Written.Count + 1;
        var result = Await(this[node].Client(Group).Execute<int>(new Append(number)));
        Assert.True(result.IsDone, $"{node} at {world.Now}: {result}");
        if (hasRegion)
        {
            var transaction = Await(this[node].Transaction().Execute(Region, "ann", new Add(number)).Commit());
            Assert.True(transaction.IsDone, $"{node} at {world.Now}: {transaction}");
        }

        Written.Add(number);
        return this;
    }

    /// <summary>
    /// Pauses a holder until a spare has replaced it. It then runs for long enough to request votes, and its stalled connection to the
    /// database keeps it from noticing the takeover.
    /// </summary>
    public void PauseDuringTakeover(string holder, string successor)
    {
        var node = world[holder];
        Write(holder);

        // A replica with an unanswered write requests no votes.
        world.RunFor(TimeSpan.FromMilliseconds(500));
        node.Disk.Stall();
        node.Pause();
        node.Clock.Drift(Stopped);
        AwaitMembers(successor).Write(successor);
        node.Clock.Drift(0);
        node.Clock.Skew(TimeSpan.Zero);
        node.Resume();
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.NotNull(MemberOn(holder));
    }

    public Task<SmrResult<int[]>> Read(string node) => this[node].Client(Group).Query<int[]>(new GetNumbers());

    public void AssertHasAllWrites(string node)
    {
        Assert.Equal(Written, Await(Read(node)).Value);
        if (!hasRegion)
            return;
        var history = Await(this[node].Transaction().Query(Region, "ann", new GetHistory()).Commit()).Reply<History>(0);
        Assert.Equal(Written, history.Numbers);
    }

    /// <summary>Returns the status of a node's own replica.</summary>
    public GroupStatus ReplicaOn(string node, string group = Group) =>
        Await(this[node].Client(group).StatusOf(new GroupMember("", SimulatedGroup.AddressOf(node), "")));

    private string? FindProblem(string node)
    {
        string[] groups = hasRegion ? [Group, $"{Region}.0", $"{Region}.1", $"{Region}.2"] : [Group];
        foreach (var group in groups)
        {
            if (!this[node].HasReplica(group))
                return $"{node} runs no replica of {group}: {FollowReports.Of(world[node].System).Find(Group)?.Move}";
            var status = ReplicaOn(node, group);
            var isRecorded = status.Members.Any(member => member.Name == status.Node && member.Address == SimulatedGroup.AddressOf(node));
            if (!isRecorded || status is not { IsHealthy: true, Leader: not null })
                return $"{node} is {status.Role} in {group}: {status.Fault} {string.Join(", ", status.Members)}";
        }

        return null;
    }
}
