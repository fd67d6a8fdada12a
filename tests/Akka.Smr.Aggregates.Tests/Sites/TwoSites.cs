using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Observability;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Sites;

/// <summary>Regions of <see cref="Purse"/> on two simulated sites. The first letter of a node's name is that of its site.</summary>
internal sealed class TwoSites : IProgress<string>
{
    public const string East = "east";
    public const string West = "west";

    public static readonly TimeSpan Long = TimeSpan.FromMinutes(3);
    public static readonly PromotionOptions Confirmed = new() { OtherSiteIsStopped = true };

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly int _size;
    private readonly List<string> _faults = [];

    /// <summary>Adds the nodes without starting them. East is the primary.</summary>
    /// <param name="world">The world.</param>
    /// <param name="size">The number of nodes of each site.</param>
    /// <param name="regions">The number of regions: one or two.</param>
    /// <param name="more">Further settings of each region.</param>
    /// <param name="ofSystems">Further settings of each actor system.</param>
    public TwoSites(SimulatedWorld world, int size = 3, int regions = 1, string more = "", string ofSystems = "")
    {
        (_world, _random, _size) = (world, world.RandomOf("sites"), size);
        Regions = [.. ((string[])["orders", "archive"]).Take(regions)];
        foreach (var node in NodesOf(East).Concat(NodesOf(West)))
            world.AddNode(node, ConfigurationFactory.ParseString(ofSystems).WithFallback(ConfigurationOf(node, more)));
        Link.Delay(Latency.Between(TimeSpan.FromMilliseconds(35), TimeSpan.FromMilliseconds(45)));
    }

    public IReadOnlyList<string> Regions { get; }

    public Props Aggregate { get; init; } = Props.Create<Purse>();

    public Props? Effects { get; init; }

    /// <summary>All directions between the sites.</summary>
    public Links Link => _world.Network.Across(NodesOf(East), NodesOf(West));

    /// <summary>The steps that the operator's calls have reported.</summary>
    public List<string> Steps { get; } = [];

    public static string Other(string site) => site == East ? West : East;

    public void Report(string value) => Steps.Add(value);

    public IReadOnlyList<string> NodesOf(string site) => [.. Enumerable.Range(1, _size).Select(number => $"{site[0]}{number}")];

    public IReadOnlyList<string> Running(string site) => [.. NodesOf(site).Where(node => _world[node].State == NodeState.Running)];

    public Smr On(string node) => Smr.Get(_world[node].System);

    /// <summary>Starts both sites, and waits until the standby has all regions.</summary>
    public TwoSites StartAll()
    {
        StartSite(East);
        StartSite(West);
        UntilFollowed(West);
        return this;
    }

    /// <summary>Starts the nodes of a site that are down.</summary>
    public void StartSite(string site) => NodesOf(site).Except(Running(site)).ToList().ForEach(node => Start(node));

    public void CrashSite(string site) => Running(site).ToList().ForEach(node => _world[node].Crash());

    public void Start(string node, bool wiped = false)
    {
        var system = _world[node].Restart(wiped);
        if (system.Settings.ProviderSelectionType is ProviderSelection.Cluster)
            Akka.Cluster.Cluster.Get(system).Join(Address.Parse($"akka.tcp://sim@{node[0]}1:2552"));
        Subscribe<SmrEvent>(node, published => OnEvent(node, published));
        foreach (var region in Regions)
            Smr.Get(system).StartAggregates(region, Aggregate, effects: Effects);
    }

    /// <summary>Adds a node that no list names, and starts the regions' proxies on it.</summary>
    public void StartProxy(string node)
    {
        var smr = Smr.Get(_world.AddNode(node, ConfigurationOf(node, "")).Start());
        foreach (var region in Regions)
            smr.StartAggregatesProxy(region);
    }

    public void Subscribe<T>(string node, Action<object> onEvent) =>
        _world[node].System.EventStream.Subscribe(_world[node].System.ActorOf(Props.Create(() => new Receiver(onEvent))), typeof(T));

    /// <summary>Sends a message to an aggregate. The callback is never invoked if the node dies.</summary>
    public void Tell(string node, string region, string id, object message, Action<object> onReply) => On(node).StartAggregatesProxy(region)
        .Tell(new ShardingEnvelope(id, message), _world[node].System.ActorOf(Props.Create(() => new Receiver(onReply))));

    /// <summary>Returns an aggregate's reply, which may be a <see cref="Status.Failure"/>.</summary>
    public object Ask(string node, string region, string id, object message)
    {
        object? reply = null;
        Tell(node, region, id, message, received => reply = received);
        _world.RunUntil(() => reply is not null, Long);
        return reply!;
    }

    /// <summary>Repeats an operator's call through random nodes of a site while it reports that something is unavailable.</summary>
    public void Operate(string site, Func<SiteClient, Task> call)
    {
        var last = "";
        Until("the operator's call succeeds", () => last, () =>
        {
            try
            {
                var (running, end) = (call(On(_random.Pick(Running(site))).Site), _world.Now + Patience);
                _world.RunUntil(() => running.IsCompleted || _world.Now > end, Long);
                if (!running.IsCompleted)
                    Fail("the operator's call ends.");
                running.GetAwaiter().GetResult();
                return true;
            }
            catch (SmrRejectedException rejected) when (rejected.Reason != SmrRejection.InvalidChange)
            {
                Steps.Add(last = $"Rejected: {rejected.Message}");
                return false;
            }
        });
    }

    public PromotionReport Promote(string site)
    {
        PromotionReport? report = null;
        Operate(site, async client => report = await client.Promote(Confirmed, this).ConfigureAwait(false));
        return report!;
    }

    public void SwitchOverTo(string site) => Operate(site, client => client.SwitchOver(this));

    public RegionPlan PlanOf(string site, string region)
    {
        SmrResult<RegionPlan> read = default;
        Until(
            $"the plan of {region} can be read", () => $"{read.Detail}",
            () => (read = _world.RunUntil(On(Running(site)[0]).Region(region).Plan(), Long)).IsDone);
        return read.Value!;
    }

    /// <summary>Waits until a standby has a cut that was taken after this call, with shards of all regions.</summary>
    public void UntilFollowed(string site)
    {
        var (since, status) = (SimulatedWorld.Epoch + _world.Now, (SiteStatus?)null);
        Until($"{site} follows", () => $"{status?.Role} {status?.CutAt:O} {string.Join(' ', status?.Problems ?? [])}", () =>
            On(Running(site)[0]).Site.Role == SiteRole.Standby
            && (status = _world.RunUntil(On(Running(site)[0]).Site.Status(), Long)) is { Problems: [] } && status.CutAt > since
            && Running(site).All(node => Regions.All(region => RegionExtension.Find(_world[node].System, region)!.Plan.IsFounded)));
    }

    /// <summary>Checks that the plan lists only a site's nodes, and that each slice is served by exactly the shard that it names.</summary>
    public void AssertEachSliceIsServedOnce(string site)
    {
        foreach (var region in Regions)
        {
            RegionPlan plan = null!;
            Until($"nothing moves in {region}", () => string.Join("; ", plan.Groups), () => !(plan = PlanOf(site, region)).IsMoving);
            Assert.False(plan.IsRecovering);
            Assert.Empty(plan.AbandonedShards);
            Assert.Empty(plan.Nodes.Select(static node => node.Name).Except(NodesOf(site)));
            var groups = RegionExtension.Of(_world[Running(site)[0]].System).GroupsOf(region);
            foreach (var shard in plan.Groups.Skip(1).Where(static group => !group.IsUnused).Select(static group => group.Number))
            {
                SmrResult<Holdings> held = default;
                Until(
                    $"{region}.{shard} answers", () => $"{held.Detail}",
                    () => (held = _world.RunUntil(groups.ClientOf(shard, plan).Query<Holdings>(new GetHoldings()), Long)).IsDone);
                Assert.False(held.Value!.IsUnconfirmed);
                Assert.Equal(plan.SlicesOf(shard), Enumerable.Range(0, Slices.Count).Where(slice => held.Value.Owners[slice] == shard));
            }
        }

        Assert.DoesNotContain(Steps, static step => step.Contains("disagreed", StringComparison.Ordinal));
    }

    /// <summary>Runs the simulation until a condition is true, and fails as soon as a replica has a fault that no test causes.</summary>
    public void Until(string expected, Func<string> describe, Func<bool> isTrue)
    {
        for (var end = _world.Now + Patience; ; _world.RunFor(TimeSpan.FromMilliseconds(500)))
        {
            var isDone = isTrue();
            Assert.True(_faults.Count == 0, $"Seed {_world.Seed}: {string.Join('\n', _faults)}");
            if (isDone)
                return;
            if (_world.Now > end)
                Fail($"{expected}. {describe()}");
        }
    }

    private void Fail(string expected)
    {
        var replicas =
            from node in Running(East).Concat(Running(West))
            from started in On(node).Groups
            where started.HasReplica
            let status = _world.RunUntil(On(node).Status(started.Name), Long)
            orderby started.Name
            select $"{started.Name} on {node} ({On(node).Site.Role}): {status.Role}, {status.AppliedIndex}/{status.CommitIndex}/"
                + $"{status.LastLogIndex}, members {string.Join(',', status.Members.Select(static one => one.Name))} {status.Fault}";
        Assert.Fail($"Seed {_world.Seed}: not so at {_world.Now}: {expected}\n{string.Join('\n', Steps.Concat(replicas))}");
    }

    private void OnEvent(string node, object published)
    {
        if (published is SmrDiverged
            or SmrReplicaFaulted { Kind: not (ReplicaFault.NotAMember or ReplicaFault.Fenced or ReplicaFault.Superseded) })
            _faults.Add($"{node} at {_world.Now}: {published}");
    }

    private string ListOf(string site) =>
        $"[{string.Join(", ", NodesOf(site).Select(static node => $"\"{node}=akka.tcp://sim@{node}:2552\""))}]";

    private Config ConfigurationOf(string node, string more) => ConfigurationFactory.ParseString($$"""
        akka.smr {
          node-name = {{node}}
          random-seed = "{{_world.Seed}}"
          site {
            name = {{(node[0] == East[0] ? East : West)}}
            initial-primary = {{East}}
            nodes { east = {{ListOf(East)}}, west = {{ListOf(West)}} }
          }
          region {
            members = {{ListOf(node[0] == East[0] ? East : West)}}
            shards = 2, beacon-interval = 1 s, away-after = 30 s, replace-after = 1 h, erase-after = 2 s
            growth.weigh-interval = 5 s
            group.digest-interval-entries = 100
            {{more}}
          }
        }
        """).WithFallback(SimulatedGroup.NodeSettings);

    private sealed class Receiver(Action<object> onMessage) : UntypedActor
    {
        protected override void OnReceive(object message) => onMessage(message);
    }
}
