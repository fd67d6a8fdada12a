using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests what nodes report and send while a group or region waits for its first start.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class FirstRolloutTests
{
    private const string WithoutSlots = "akka.smr.group.follow-cluster = off";

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);

    [Fact]
    public void Failed_first_write_leaves_no_fault_while_the_group_waits_for_further_nodes() => SimulatedWorld.Run(1, world =>
    {
        var log = LogOf(world);
        var cluster = new SlotWorld(world, hasRegion: false);
        cluster.Define("a1", WithoutSlots).Disk.FailNextWrite();

        cluster.Start("a1");
        world.RunFor(2 * Settling);

        Assert.Contains(log, static line => line.Contains("The storage id could not be written", StringComparison.Ordinal));
        Assert.Equal(ReplicaFault.None, cluster.ReplicaOn("a1").FaultKind);
    });

    [Theory]
    [InlineData("")]
    [InlineData(WithoutSlots)]
    public void Node_gets_no_messages_of_a_new_group_until_it_has_started_the_plugin(string settings) => SimulatedWorld.Run(2, world =>
    {
        var cluster = new SlotWorld(world, size: 2, hasRegion: false) { Settings = settings }.Add("new");
        cluster.Define("old", settings).Start();
        cluster.ClusterOf("old").Join(cluster.ClusterOf("new").SelfAddress);
        world.RunUntil(() => cluster.ClusterOf("old").SelfMember.Status == Cluster.MemberStatus.Up, Long);
        world.RunFor(Settling);
        var log = LogOf(world);

        Assert.Equal(SmrRejection.NoLeader, cluster.Await(cluster.Read("new")).Rejection);

        Assert.DoesNotContain(log, static line => line.Contains("serializer", StringComparison.Ordinal));
        cluster["old"].Start(Group, cluster.StateMachineOn("old"));
        cluster.AwaitMembers("new", "old").Write("new");
    });

    [Fact]
    public void First_start_logs_no_undelivered_question_and_no_version_of_the_coordinator() => SimulatedWorld.Run(3, world =>
    {
        var log = LogOf(world);
        var cluster = new SlotWorld(world) { Settings = "akka.log-dead-letters = on" }.Add("a1");
        cluster.Await(cluster.Read("a1"));

        cluster.Add("a2", "a3").AwaitMembers("a1", "a2", "a3").Write("a1").Add("spare");
        world.RunFor(Settling);

        Assert.DoesNotContain(log, static line => line.Contains("Message [GetGroupId]", StringComparison.Ordinal));
        Assert.DoesNotContain(log, static line => line.Contains("Message [DescribeGroup]", StringComparison.Ordinal));
        Assert.DoesNotContain(log, static line => line.Contains("of its state machine", StringComparison.Ordinal));
    });

    [Fact]
    public void Silent_database_is_reported_with_a_remedy() => SimulatedWorld.Run(4, world =>
    {
        var cluster = new SlotWorld(world, hasRegion: false);
        cluster.Define("a1").Disk.Stall();

        cluster.Start("a1");
        var result = cluster.Await(cluster.Read("a1"));
        world.RunFor(6 * Settling);

        Assert.Contains("check the database and the connection string", cluster.StatusOf("a1").Move, StringComparison.Ordinal);
        Assert.Contains("That is normal until enough nodes have started.", result.Detail, StringComparison.Ordinal);
    });

    private static List<string> LogOf(SimulatedWorld world)
    {
        List<string> log = [];
        world.Trace.Logged = (_, line) => log.Add($"{line}");
        return log;
    }
}
