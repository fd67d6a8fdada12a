using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>An application with a replicated actor, a region and coordination keys upgrades from a released version.</summary>
[Collection(TestCollections.IdleProcesses)]
[Hazard(60)]
public sealed class ShopUpgradeTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-shop-");
    private readonly int[] _ports = FreePorts.Take(3);
    private int _rounds;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("1fa5962")]
    public async Task Folders_and_backup_of_a_released_version_open_after_a_crash(string version)
    {
        ReleasedVersion.UnpackFolders(version, _folder.FullName);

        await using var check = StoreProcess.Start(ShopProcess.Current, null, ["check", _folder.FullName, string.Join(',', _ports)]);

        var exitCode = await check.WaitForExit(Polling.DefaultTimeout);
        Assert.True(exitCode == 0 && check.Output.Contains("0 differences"), string.Join('\n', check.Output));
    }

    [Theory]
    [InlineData("1fa5962")]
    [SoakData("8417ec7c")]
    public async Task Replicas_of_both_versions_have_equal_state_throughout_a_rolling_upgrade(string version)
    {
        using var released = new ReleasedVersion(version);
        var old = released.Find(ShopProcess.Current);
        await using var n1 = new ShopProcess(_folder.FullName, _ports, 1);
        await using var n2 = new ShopProcess(_folder.FullName, _ports, 2);
        await using var n3 = new ShopProcess(_folder.FullName, _ports, 3);
        ShopProcess[] nodes = [n1, n2, n3];
        foreach (var node in nodes)
            node.Start(old);
        await WriteThrough(n1);
        await AssertEqualState(nodes);

        // A current node installs the snapshots of released nodes, leads them and splits a shard.
        await RestartFromSnapshots(n1, ShopProcess.Current, others: [n2, n3]);
        await n1.Run("lead");
        await WriteThrough(n1, n2);
        await n1.Run("split");
        await WriteThrough(n3);
        await AssertEqualState(nodes);

        // The last released node leads two current ones and merges two shards.
        await n2.Stop();
        n2.Start(ShopProcess.Current);
        await n3.Run("lead");
        await WriteThrough(n2, n3);
        await n3.Run("merge");
        await WriteThrough(n1);
        await AssertEqualState(nodes);

        // It installs their snapshots, and is then upgraded itself.
        await RestartFromSnapshots(n3, old, others: [n1, n2]);
        await WriteThrough(n3);
        await AssertEqualState(nodes);
        await n3.Stop();
        n3.Start(ShopProcess.Current);
        await WriteThrough(n3);
        await AssertEqualState(nodes);
    }

    private async Task WriteThrough(params ShopProcess[] nodes)
    {
        foreach (var node in nodes)
            await node.Run($"write {++_rounds}");
    }

    /// <summary>Restarts a node after the others have truncated the entries that it missed in every group.</summary>
    private async Task RestartFromSnapshots(ShopProcess node, FileInfo program, ShopProcess[] others)
    {
        var before = (await node.Run("snapshot-indexes")).Split(';');
        await node.Stop();
        await WriteThrough(others[0]);
        await Task.WhenAll(others.Select(other => other.Run("snapshot")));

        node.Start(program);

        // A starting 1.1.0 node may know only its own address for a shard whose replica does not run yet. A status request keeps that
        // address until it times out. Requests to the aggregates give each shard's proxy the other addresses first.
        await node.Run($"verify {_rounds}");
        await Polling.Until(
            "the node has installed a snapshot of every group",
            () => node.Run("snapshot-indexes"),
            after => !after.Split(';').Intersect(before).Any());
    }

    /// <summary>Every node reads all that was written, and all replicas of each group have the same digests at the same index.</summary>
    private async Task AssertEqualState(ShopProcess[] nodes)
    {
        await Task.WhenAll(nodes.Select(node => node.Run($"verify {_rounds}")));
        await Polling.Until(
            "all nodes have the same digests",
            () => Task.WhenAll(nodes.Select(node => node.Run("digests"))),
            digests => digests.Distinct().Count() == 1);
    }
}
