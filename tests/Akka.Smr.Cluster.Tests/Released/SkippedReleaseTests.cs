using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks a rolling upgrade from a version before the previous release.</summary>
[Collection(TestCollections.Processes)]
[Hazard(60)]
public sealed class SkippedReleaseTests
{
    /// <summary>Its members announce the same level as those of the previous release do under a hold.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public Task First_member_upgraded_from_1_2_0_reports_both_ways_forward_and_both_work() => Skip("5b6daad6", ReleasedVersion.Previous);

    [Theory]
    [InlineData("8417ec7c")]
    [SoakData("1fa5962")]
    [SoakData("625584f")]
    [Trait("Category", "Long")]
    public Task First_member_upgraded_from_an_earlier_release_reports_both_ways_forward_and_both_work(string version) =>
        Skip(version, "5b6daad6");

    /// <summary>Starts the current version among members of a release. The rolling way forward begins with the next one.</summary>
    private static async Task Skip(string version, string nextVersion)
    {
        using var outdated = new ReleasedVersion(version);
        using var next = new ReleasedVersion(nextVersion);
        await using var group = new StoreGroup();
        foreach (var node in group.Nodes)
            node.Program = outdated.Program;
        await group.Bootstrap();
        var first = group["n1"];
        await Increment(first, 1);

        await group.Restart(first, StoreProcess.CurrentBuild);
        var fault = await first.Process.WaitForLine($"{ReplicaFault.UnsupportedUpgrade}: ");
        Assert.Contains("roll all nodes to 1.3.0 first, or stop all nodes and start them with 1.4.0", fault, StringComparison.Ordinal);
        await Increment(group["n2"], 2);
        await Increment(group["n3"], 3);
        await Polling.Until("n1 is unhealthy", first.Status, static status => status is { Healthy: false, Fault: not null });

        // A clean stop gives the current version the chance to write a snapshot.
        first.Process.Terminate();
        await first.Process.ExpectExit(0);
        await group.Restart(first, next.Program);
        await group.MakeLeader(first);
        await Increment(first, 4);
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
        Assert.Equal(0, (await first.Status())!.Storage!.Repairs);

        await Task.WhenAll(group.Nodes.Select(static node => node.Process.Kill()));
        foreach (var node in group.Nodes)
            await group.Restart(node, StoreProcess.CurrentBuild);
        await group.AwaitLeader(group.Nodes);
        await Increment(group["n2"], 5);
        await Polling.Until("the level has risen", first.Status, static status => status?.FeatureLevel == ReleasedVersion.CurrentLevel);
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }

    private static async Task Increment(StoreNode node, int seq) =>
        Assert.Equal($"{seq}", (await StoreGroup.Execute(node, new { op = "incr", key = "n", session = "counter", seq })).Result);
}
