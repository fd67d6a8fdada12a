using Akka.Smr.Cluster.Tests.Processes;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks a return to the previous release after the feature level has risen.</summary>
[Collection(TestCollections.Processes)]
public sealed class RollbackTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(false)]
    [SoakData(true)]
    [Trait("Category", "Long")]
    public async Task Late_rollback_is_refused_without_harm_to_the_log_or_the_snapshot(bool hasTables)
    {
        using var released = new ReleasedVersion();
        await using var group = new StoreGroup(["--snapshot-trailing", "0", .. hasTables ? ["--test-tables"] : Array.Empty<string>()]);
        var node = group["n1"];
        await group.Bootstrap();
        await Polling.Until("the level has risen", node.Status, static status => status?.FeatureLevel == ReleasedVersion.CurrentLevel);
        await StoreGroup.Execute(node, new { op = "put", key = "k", value = "kept" });

        await AssertRefused(group, node, released, $"supports only up to {ReleasedVersion.PreviousLevel}");

        // A member that has installed a snapshot has never stored the entry that raised the level.
        foreach (var other in group.Nodes.Skip(1))
        {
            await Polling.Until($"{other.Name} takes a snapshot", () => other.Post("/v1/admin/snapshot", "{}"), answer => answer.IsDone);
            await Polling.Until($"{other.Name} truncates its log", other.Status, static status => status is { FirstLog: > 1 });
        }

        await node.Process.Kill();
        node.Wipe();
        group.StartNode(node);
        await group.RemoveAndAddAgain(node, through: group["n2"]);
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);

        await AssertRefused(group, node, released, $"The snapshot has feature level {ReleasedVersion.CurrentLevel}");
    }

    /// <summary>The other members keep running, so a repair could erase the node's storage.</summary>
    private async Task AssertRefused(StoreGroup group, StoreNode node, ReleasedVersion released, string words)
    {
        await group.Restart(node, released.Program);
        output.WriteLine(await node.Process.WaitForLine(words));
        Assert.Null((await node.Status())?.Storage?.Repair);

        await group.Restart(node, StoreProcess.CurrentBuild);
        await group.MakeLeader(node);
        Assert.Equal("kept", await StoreGroup.Read(node, "k"));
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
        Assert.True((await node.Status())!.Storage is { Repairs: 0, Corruptions: 0 });
    }
}
