using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Retries;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.OutdatedNodeSerializer;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>A group with members or proxies of earlier releases.</summary>
[Hazard(60)]
public sealed class OutdatedNodeTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static readonly Config Held = ConfigurationFactory.ParseString($"{FeatureLevelHold.Path} = {FeatureLevels.Previous}");

    [Fact]
    public void Outdated_member_gets_nothing_until_it_is_upgraded() => RunOutdated(1, static (world, group) =>
    {
        Restart(world, group, "n3", Previous);

        AwaitNoRefusal(world, group);
        Assert.Equal(3, group.Ask<long>("n3", new GetFunds(), Minute));
        world.MakeLeader(group, "n3");
    });

    [Fact]
    public void Refusal_ends_when_the_outdated_member_is_removed() => RunOutdated(2, static (world, group) =>
    {
        world["n3"].Kill();

        Assert.Null(world.RunUntil(ClientOf(world, group, "n1").RemoveMember("n3"), Minute).Detail);

        AwaitNoRefusal(world, group);
    });

    [Fact]
    public void Outdated_proxies_still_find_their_leader_beside_one_upgraded_member() => SimulatedWorld.Run(3, static world =>
    {
        var group = Start(world);
        Restart(world, group, "n2", OutdatedMember);
        Restart(world, group, "n3", OutdatedMember);
        world.RunFor(TimeSpan.FromSeconds(30));

        var client = StartProxy(world, group, Outdated);

        Assert.Equal(ReplicaFault.UnsupportedUpgrade, StatusOf(world, group, "n1").FaultKind);
        Assert.Equal(3, world.RunUntil(client.Execute<long>(new TopUp(2)), Minute).ValueOrThrow());
        Assert.Equal(3, world.RunUntil(client.Query<long>(new GetFunds()), Minute).ValueOrThrow());
    });

    [Fact]
    public void Proxy_of_the_previous_release_is_served_without_a_retry() => SimulatedWorld.Run(4, static world =>
    {
        var group = Start(world);
        var client = StartProxy(world, group, Previous);

        var results = Task.WhenAll(Enumerable.Range(0, 3).Select(_ => client.Execute<long>(new TopUp(1))).ToList());

        Assert.Equal([2, 3, 4], world.RunUntil(results, TimeSpan.FromSeconds(1)).Select(static result => result.ValueOrThrow()));
        Assert.Equal(4, world.RunUntil(client.Query<long>(new GetFunds()), TimeSpan.FromSeconds(1)).ValueOrThrow());
    });

    [Fact]
    public void Outdated_proxy_is_rejected_from_its_first_request_until_it_is_upgraded() => SimulatedWorld.Run(5, static world =>
    {
        var group = Start(world);
        var client = StartProxy(world, group, Outdated);
        var logged = StatusOf(world, group, "n1").LastLogIndex;

        var command = world.RunUntil(client.Execute<long>(new TopUp(2)), Minute);
        var query = world.RunUntil(client.Query<long>(new GetFunds(), ReadConsistency.Local), Minute);

        var text = FeatureLevels.DescribeOutdatedProxy(SimulatedGroup.AddressOf("client"));
        Assert.All([command, query], result => Assert.Equal((SmrOutcome.Rejected, text), (result.Outcome, result.Detail)));
        Assert.Equal(logged, StatusOf(world, group, "n1").LastLogIndex);

        world["client"].Kill();
        world["client"].Reconfigure(Previous);
        client = StartProxy(group, world["client"], world["n1"]);
        Assert.Equal(3, world.RunUntil(client.Execute<long>(new TopUp(2)), Minute).ValueOrThrow());
    });

    private static void RunOutdated(ulong seed, Action<SimulatedWorld, SimulatedGroup> script) => SimulatedWorld.Run(seed, world =>
    {
        var group = Start(world);
        world["n3"].Kill();
        var logged = StatusOf(world, group, "n1").LastLogIndex;
        group.Ask<long>("n1", new TopUp(2), Minute);
        Restart(world, group, "n3", OutdatedMember);
        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(FeatureLevels.DescribeOutdated("n3"), StatusOf(world, group, "n1").VersionWarning);
        Assert.InRange(StatusOf(world, group, "n3").AppliedIndex, 0, logged);
        script(world, group);
    });

    private static SimulatedGroup Start(SimulatedWorld world)
    {
        var group = new SimulatedGroup(world, "wallet", Wallet.Generous, ["n1", "n2", "n3"], Held);
        group.Start();
        group.Ask<long>("n1", new TopUp(1), Minute);
        world.MakeLeader(group, "n1");
        world.RunFor(TimeSpan.FromSeconds(2));
        return group;
    }

    private static void Restart(SimulatedWorld world, SimulatedGroup group, string node, Config release)
    {
        if (world[node].State != NodeState.Down)
            world[node].Kill();
        world[node].Reconfigure(release);
        group.Start(node);
    }

    private static SmrClient StartProxy(SimulatedWorld world, SimulatedGroup group, Config release) =>
        StartProxy(group, world.AddNode("client", release.WithFallback(SimulatedGroup.NodeSettings)), world["n1"]);

    private static SmrClient StartProxy(SimulatedGroup group, SimulatedNode node, SimulatedNode member)
    {
        var smr = Smr.Get(node.Start());
        var members = GroupSettings.Create(group.Name, member.System.Settings.Config).Members;
        smr.StartProxy(GroupSettings.Create(group.Name, smr.System.Settings.Config) with { Members = members });
        return smr.Client(group.Name);
    }

    private static void AwaitNoRefusal(SimulatedWorld world, SimulatedGroup group)
    {
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.All(["n1", "n2"], node => Assert.Null(StatusOf(world, group, node).VersionWarning));
    }

    private static SmrClient ClientOf(SimulatedWorld world, SimulatedGroup group, string node) =>
        Smr.Get(world[node].System).Client(group.Name);

    private static GroupStatus StatusOf(SimulatedWorld world, SimulatedGroup group, string node) =>
        world.RunUntil(ClientOf(world, group, node).Status(), Minute);
}
