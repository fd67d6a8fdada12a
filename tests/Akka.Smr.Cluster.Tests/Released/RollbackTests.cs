using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks what the upgrade guide promises about a return to a released version, under load.</summary>
[Collection(TestCollections.Processes)]
public sealed class RollbackTests
{
    [Theory]
    [InlineData("8417ec7c", false)]
    [SoakData("8417ec7c", true)]
    [SoakData("1fa5962", true)]
    public async Task Rollback_works_until_all_members_are_upgraded(string version, bool finishesUpgrade)
    {
        using var released = new ReleasedVersion(version);
        await using var group = new StoreGroup();
        foreach (var node in group.Nodes)
            node.Program = released.Program;
        await group.Bootstrap();
        await using var load = new Load([.. group.Nodes]);
        await Restart(group, group["n1"], StoreProcess.CurrentBuild);

        await LeadAndRollBack(group, group["n1"], released, load);
        if (finishesUpgrade)
            await AssertLateRollbackIsRefusedWithoutHarm(group, released, load);

        await load.Verify();
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }

    /// <summary>
    /// Leaves a snapshot and later entries of the current version for the released one to recover. The current proxies stamp their
    /// commands for ordering, which no released version can read.
    /// </summary>
    private static async Task LeadAndRollBack(StoreGroup group, StoreNode node, ReleasedVersion released, Load load)
    {
        await group.MakeLeader(node);
        await load.AwaitProgress(50);
        await Polling.Until($"{node.Name} takes a snapshot", () => node.Post("/v1/admin/snapshot", "{}"), static answer => answer.IsDone);
        await load.AwaitProgress(50);

        await Restart(group, node, released.Program);
        await group.MakeLeader(node);
        await load.AwaitProgress(50);
    }

    private static async Task AssertLateRollbackIsRefusedWithoutHarm(StoreGroup group, ReleasedVersion released, Load load)
    {
        foreach (var node in group.Nodes.Reverse())
        {
            await Restart(group, node, StoreProcess.CurrentBuild);
            await group.MakeLeader(node);
            await load.AwaitProgress(50);
        }

        var last = group["n1"];
        await Restart(group, last, released.Program);
        await Polling.Until(
            "the released version refuses the storage",
            async () => $"{(await last.Status())?.Fault} {string.Join('\n', last.Process.Output)}",
            static text => text.Contains("start this node with the version", StringComparison.Ordinal));

        await Restart(group, last, StoreProcess.CurrentBuild);
        await group.MakeLeader(last);
        Assert.Equal(0, (await last.Status())!.Storage!.Repairs);
    }

    private static async Task Restart(StoreGroup group, StoreNode node, FileInfo program)
    {
        await node.DisposeAsync();
        node.Program = program;
        group.StartNode(node);
    }
}
