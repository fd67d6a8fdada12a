using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Observability;

/// <summary>Tests the log of a single group, with simulated nodes.</summary>
[Trait("Category", "Slow")]
public sealed class GroupLogTests
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(30);

    [Fact]
    public void Failover_logs_one_line_with_the_names_of_both_leaders_on_each_survivor() => Run((world, group, log) =>
    {
        var leader = LeaderSeenBy(world, "n1");

        world[leader].Kill();
        world.RunFor(Long);

        var survivors = group.Members.Where(node => node != leader).ToList();
        var successor = LeaderSeenBy(world, survivors[0]);
        Assert.All(survivors, node => Assert.Matches(
            $@"InfoLevel .*Group sums: {successor} is the leader\. The term is \d+\. The previous leader was {leader}\.$",
            Assert.Single(log.Of(node), line => line.Contains("is the leader", StringComparison.Ordinal))));
        Assert.Single(log.Of(successor, $"WarningLevel .*member {leader} does not respond"));
        Assert.Empty(log.Of(successor, "majority"));
    });

    [Fact]
    public void Lost_majority_is_one_warning_and_its_return_one_line() => Run((world, group, log) =>
    {
        world["n2"].Kill();
        world["n3"].Kill();
        world.RunFor(2 * Long);
        Assert.Single(log.Of("n1", "WarningLevel .*n1 has no leader.*The members are n1, n2, n3"));
        Assert.Empty(log.Of("n1", "again"));

        group.Start("n2");
        world.RunFor(Long);
        Assert.Single(log.Of("n1", "InfoLevel .*a majority is reachable again, and n[12] is the leader"));
    });

    [Fact]
    public void Membership_change_is_one_line_on_each_member() => Run((world, group, log) =>
    {
        var leader = LeaderSeenBy(world, "n1");
        var removed = group.Members.First(node => node != leader);

        Assert.True(world.RunUntil(Smr.Get(world[leader].System).Client("sums").RemoveMember(removed), Long).IsDone);
        world.RunFor(Long);

        var left = group.Members.Where(node => node != removed).ToList();
        Assert.All(left, node => Assert.EndsWith(
            $"the members are now {string.Join(", ", left)}. They were n1, n2, n3.",
            Assert.Single(log.Of(node, "the members are now")),
            StringComparison.Ordinal));
    });

    [Fact]
    public void Member_that_returns_after_compaction_logs_the_snapshot_and_its_sender() => Run((world, group, log) =>
    {
        var leader = LeaderSeenBy(world, "n1");
        var away = group.Members.First(node => node != leader);
        world[away].Kill();
        for (var i = 0; i < 40; i++)
            group.Ask<int>(leader, new Increase(), Long);
        world.RunFor(Long);

        group.Start(away);
        world.RunFor(Long);

        Assert.Single(log.Of(away, $@"InfoLevel .*member {away} installs a snapshot from {leader}\. It covers"));
        Assert.Single(log.Of(leader, $"InfoLevel .*member {away} responds again"));
        Assert.Empty(log.Of(leader, "installs a snapshot"));
    });

    private static string LeaderSeenBy(SimulatedWorld world, string node) =>
        world.RunUntil(Smr.Get(world[node].System).Status("sums"), Long).Leader!;

    private static void Run(Action<SimulatedWorld, SimulatedGroup, NodeLogs> test) => SimulatedWorld.Run(
        1,
        world =>
        {
            var config = ConfigurationFactory.ParseString("""
                akka.loglevel = INFO
                akka.smr.group.raft { snapshot-after-entries = 10, trailing-entries = 2 }
                """);
            var group = new SimulatedGroup(world, "sums", Props.Create<Sum>(), ["n1", "n2", "n3"], config);
            group.Start();
            group.Ask<int>("n1", new Increase(), Long);
            world.RunFor(TimeSpan.FromSeconds(1));
            test(world, group, new NodeLogs(world));
        },
        keepsText: true);

    public sealed record Increase;

    public sealed class Sum : StateMachineActor
    {
        private int _sum;

        public Sum()
        {
            Command<Increase>(_ => ++_sum);
            Snapshot(() => _sum, sum => _sum = sum);
        }
    }
}
