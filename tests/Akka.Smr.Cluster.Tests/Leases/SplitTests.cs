using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Leases;

/// <summary>Partitions clusters of real processes that use leases hosted by three of their nodes.</summary>
[Collection(Lanes.IdleProcesses)]
public sealed class SplitTests
{
    [Fact]
    [Hazard(76)]
    public async Task The_side_that_reaches_the_groups_majority_stays_and_where_none_does_all_go()
    {
        await using var nodes = new GuardedNodes(5);
        var holder = await nodes.Up();

        // The larger side has the singleton and one of the lease group's three members. The smaller side has the other two.
        var keepers = new[] { 0, 1, 2 };
        var lonely = Array.Find(keepers, i => nodes[i] == holder);
        var majority = keepers.Except([lonely]).ToArray();
        await nodes.Split([lonely, 3, 4], majority);
        await nodes.Ended(lonely, 3, 4);
        await Patience.Until("the singleton runs on the other side", () => majority.Any(i => GuardedNodes.Runs(nodes[i])), TimeSpan.FromMinutes(2));
        nodes.WereNeverTwo();

        // After this partition neither side has a majority of the three members.
        await nodes.Split([majority[0]], [majority[1]]);
        await nodes.Ended(majority);
        nodes.WereNeverTwo();
    }

    [Fact]
    [Hazard(41)]
    public async Task After_a_long_pause_the_storage_refuses_the_late_one()
    {
        await using var nodes = new GuardedNodes(3);
        var holder = await nodes.Up();
        var others = Enumerable.Range(0, 3).Select(i => nodes[i]).Where(node => node != holder).ToList();

        await holder.Pause();
        await Patience.Until("another has taken its place", () => others.Exists(node => node.Said.Any(line => line.StartsWith("wrote", StringComparison.Ordinal))), TimeSpan.FromMinutes(2));
        Assert.DoesNotContain(holder.Said, line => line.StartsWith("refused", StringComparison.Ordinal));

        // The paused singleton still exists. No lease can prevent that.
        Assert.Contains(others.SelectMany(node => node.Said), line => line.StartsWith("twice", StringComparison.Ordinal));
        await holder.Resume();

        await GuardedNodes.Says(holder, line => line.StartsWith("refused", StringComparison.Ordinal));
        Assert.DoesNotContain(others.SelectMany(node => node.Said), line => line.StartsWith("refused", StringComparison.Ordinal));
    }
}
