using Xunit;

namespace Akka.Smr.Cluster.Tests.Leases;

/// <summary>Partitions clusters of real processes that use leases hosted by three of their nodes.</summary>
[Collection(TestCollections.Timeouts)]
public sealed class SplitTests
{
    [Fact]
    [Hazard(76)]
    [Trait("Category", "Long")]
    public async Task Side_with_the_lease_majority_survives_and_without_a_majority_all_nodes_are_downed()
    {
        await using var nodes = new LeaseClusterProcesses(5);
        var holder = await nodes.AwaitUp();

        // The larger side has the singleton and one of the lease group's three members. The smaller side has the other two.
        var leaseMembers = new[] { 0, 1, 2 };
        var isolated = Array.Find(leaseMembers, i => nodes[i] == holder);
        var majority = leaseMembers.Except([isolated]).ToArray();
        await nodes.Split([isolated, 3, 4], majority);
        await nodes.AwaitExit(isolated, 3, 4);
        await Polling.Until("the singleton runs on the other side", () =>
            majority.Any(i => LeaseClusterProcesses.RunsSingleton(nodes[i])), TimeSpan.FromMinutes(2));
        nodes.AssertNoDuplicateSingleton();

        // After this partition neither side has a majority of the three members.
        await nodes.Split([majority[0]], [majority[1]]);
        await nodes.AwaitExit(majority);
        nodes.AssertNoDuplicateSingleton();
    }

    [Fact]
    [Hazard(41)]
    [Trait("Category", "Long")]
    public async Task Storage_rejects_the_stale_fencing_token_of_a_paused_singleton()
    {
        await using var nodes = new LeaseClusterProcesses(3);
        var holder = await nodes.AwaitUp();
        var others = Enumerable.Range(0, 3).Select(i => nodes[i]).Where(node => node != holder).ToList();

        await nodes.PauseBetweenWrites(holder);
        await Polling.Until(
            "another node's singleton has written",
            () => Task.FromResult(others.SelectMany(node => node.Output).ToList()),
            output => output.Exists(line => line.StartsWith("wrote", StringComparison.Ordinal)));
        Assert.DoesNotContain(holder.Output, line => line.StartsWith("refused", StringComparison.Ordinal));

        // The paused singleton still exists. No lease can prevent that.
        Assert.Contains(others.SelectMany(node => node.Output), line => line.StartsWith("twice", StringComparison.Ordinal));
        holder.Resume();

        await LeaseClusterProcesses.AwaitOutput(holder, line => line.StartsWith("refused", StringComparison.Ordinal));
        Assert.DoesNotContain(others.SelectMany(node => node.Output), line => line.StartsWith("refused", StringComparison.Ordinal));
    }
}
