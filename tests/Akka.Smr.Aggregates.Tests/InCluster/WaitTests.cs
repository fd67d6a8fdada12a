using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Observability;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.ClusterWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>Tests what a starting node says about the nodes for which it waits.</summary>
[Trait("Category", "Slow")]
public sealed class WaitTests
{
    private static readonly TimeSpan UntilWarning = TimeSpan.FromSeconds(62);

    [Fact]
    public void Counted_node_without_the_plugin_is_named_with_the_role_setting() => Run((world, log) =>
    {
        var cluster = new ClusterWorld(world, size: 2);
        cluster.AddPlain("lighthouse");
        cluster.Add("n1");
        world.RunFor(UntilWarning);

        Assert.Single(log.Of("n1", $"WarningLevel .*waits for lighthouse:2552.*akka.smr.groups.{Group}.role"));
        Assert.Single(log.Of("n1", $"WarningLevel .*waits for lighthouse:2552.*akka.smr.regions.{Region}.role"));
        Assert.Contains("waits for lighthouse:2552", cluster.Increase("n1").Detail, StringComparison.Ordinal);
    });

    [Fact]
    public void Missing_and_unreachable_nodes_are_named_with_the_setting() => Run((world, _) =>
    {
        var cluster = new ClusterWorld(world, size: 2).Add("n1");
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.Matches($"until 2 nodes .*groups.{Group}.bootstrap-expect.*sim@n1", cluster["n1"].WaitOf(Group));

        cluster.AddPlain("n2");
        world.RunFor(TimeSpan.FromSeconds(2));
        cluster.AddPlain("web");
        world["web"].Pause();
        cluster.StartGroups("n2");
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Matches("waits for .*sim@web.*unreachable", cluster["n2"].WaitOf(Group));

        world["web"].Resume();
        cluster.Use("n2");
    });

    [Fact]
    public void Region_names_the_node_that_has_not_registered() => Run((world, log) =>
    {
        var cluster = new ClusterWorld(world);
        foreach (var node in (string[])["n1", "n2", "n3"])
        {
            cluster.AddPlain(node, $"akka.smr.regions.{Region}.expect-nodes = 4");
            cluster.StartGroups(node);
        }

        cluster.AddPlain("web");
        world.RunFor(UntilWarning);

        Assert.Single(log.Of("n1", $"WarningLevel .*3 of 4 nodes .*waits for .*sim@web.*regions.{Region}.expect-nodes"));
    });

    [Fact]
    public void Node_beyond_the_expected_number_logs_no_warning() => Run((world, log) =>
    {
        new ClusterWorld(world, size: 1).Add("n1").Use("n1").Add("n2").Use("n2");

        Assert.Single(log.Of("n2", $"InfoLevel .*Group {Group}: .*forwards requests"));
        Assert.Empty(log.Of("n2", "WarningLevel|ErrorLevel"));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Member_warns_once_of_the_default_resolver_when_a_node_without_a_replica_is_up(bool hasPlugin) => Run((world, _) =>
    {
        var cluster = new ClusterWorld(world, size: 2);
        cluster.AddPlain("n1", "akka.cluster.downing-provider-class = \"Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster\"");
        cluster.StartGroups("n1");
        cluster.Add("n2");
        world.RunFor(UntilWarning);
        Assert.DoesNotContain(world.Trace.Lines, IsWarning);

        cluster.AddPlain("web");
        if (hasPlugin)
            cluster["web"].Start(Group, Props.Create<GroupLogTests.Sum>());
        world.RunFor(UntilWarning);

        Assert.Matches("WarningLevel .*sim@web:2552 has no replica", Assert.Single(world.Trace.Lines, IsWarning));

        static bool IsWarning(string line) => line.Contains("keep-majority.role", StringComparison.Ordinal);
    });

    [Theory]
    [InlineData("app", 1)]
    [InlineData("n1", 0)]
    public void Member_warns_of_a_counted_node_that_has_only_another_groups_replica(string counted, int warnings) => Run((world, _) =>
    {
        var settings = $$"""
            akka.cluster.downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
            akka.cluster.split-brain-resolver.keep-majority.role = {{counted}}
            akka.smr.groups.{{Group}} { bootstrap-expect = 1, role = n1 }
            """;
        var cluster = new ClusterWorld(world, size: 2);
        cluster.AddPlain("n1", $"{settings}\nakka.cluster.roles = [n1, app]");
        cluster.StartGroups("n1");
        cluster.AddPlain("n2", "akka.cluster.roles = [app]");
        cluster["n2"].StartAggregates(Region, Props.Create<Regions.Ledger>());

        world.RunFor(UntilWarning);

        Assert.Equal(warnings, world.Trace.Lines.Count(static line => line.Contains($"no replica of {Group}.", StringComparison.Ordinal)));
    });

    private static void Run(Action<SimulatedWorld, NodeLogs> test) =>
        SimulatedWorld.Run(1, world => test(world, new NodeLogs(world)), keepsText: true);
}
