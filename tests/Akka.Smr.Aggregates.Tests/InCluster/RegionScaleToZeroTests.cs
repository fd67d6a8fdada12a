using System.Text.RegularExpressions;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.ClusterWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>Tests the default archive of a region with <c>follow-cluster</c> on folders.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RegionScaleToZeroTests
{
    private const string MayLack = "may lack the last acknowledged commands";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Step_in_the_refusal_restores_every_acknowledged_command(bool stopsTogether) => SimulatedWorld.Run(2, world =>
    {
        string[] old = ["n1", "n2", "n3"];
        using var region = new FollowingRegion(world);
        world.RunFor(TimeSpan.FromSeconds(12));
        foreach (var nodes in old.Chunk(stopsTogether ? 3 : 1))
            world.RunUntil(Task.WhenAll(nodes.Select(node => world[node].Leave())), Long);
        region.StopWriting();

        region.Start("n4", "n5", "n6");
        world.RunFor(TimeSpan.FromSeconds(13));
        var own = new GroupMember("", SimulatedGroup.AddressOf("n4"), "");
        var refusal = region.Cluster.Await(region.Cluster["n4"].Client($"{Region}.0").StatusOf(own));
        var step = Regex.Match(refusal.Fault ?? "", "start all nodes with (.*-stop.segment\")");
        Assert.True(step.Success, refusal.Fault);
        Assert.DoesNotContain(MayLack, refusal.Fault, StringComparison.Ordinal);
        Array.ForEach(["n4", "n5", "n6"], node => region.Restart(node, step.Groups[1].Value));

        region.AwaitMembers("n4", "n5", "n6");
        region.Verify(isOrderly: false);
    });

    [Fact]
    public void Refusal_says_that_an_archive_without_a_final_segment_may_lack_commands() => SimulatedWorld.Run(2, world =>
    {
        using var region = new FollowingRegion(world);
        world.RunFor(TimeSpan.FromSeconds(12));
        region.StopWriting();
        Array.ForEach(["n1", "n2", "n3"], node => world[node].Kill());
        Array.ForEach(["n1", "n2", "n3"], node => region.Restart(node, wiped: true));
        world.RunFor(TimeSpan.FromSeconds(30));

        var own = new GroupMember("", SimulatedGroup.AddressOf("n1"), "");
        var refusal = region.Cluster.Await(region.Cluster["n1"].Client($"{Region}.0").StatusOf(own));

        Assert.Contains(MayLack, refusal.Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void All_nodes_accept_the_archive_which_gets_no_cuts_while_the_shards_are_idle() => SimulatedWorld.Run(3, world =>
    {
        using var region = new FollowingRegion(world);
        world.RunFor(TimeSpan.FromSeconds(40));
        Assert.All(["n1", "n2", "n3"], node => Assert.Null(ShardAt(node).ArchiveWarning));
        region.Verify(isOrderly: true);
        var archive = new ArchiveFolder(region.BackupDirectory, new RestoreTarget(Region, IsRegion: true));
        world.RunFor(TimeSpan.FromSeconds(45));
        var segments = archive.Segments();

        world.RunFor(TimeSpan.FromSeconds(30));

        Assert.NotEmpty(segments);
        Assert.Equal(segments, archive.Segments());
        Assert.True(ShardAt("n1").IsAsleep);

        GroupStatus ShardAt(string node) => region.Cluster.Await(region.Cluster[node].Status($"{Region}.1"));
    });
}
