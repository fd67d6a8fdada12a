using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>An application with tables, transactions, a history, the replicated journal and two sites upgrades from 1.1.0.</summary>
[Collection(TestCollections.IdleProcesses)]
[Hazard(60)]
public sealed class MarketUpgradeTests : IDisposable
{
    private const string Version = "8417ec7c";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-market-");
    private readonly int[] _ports = FreePorts.Take(6);
    private int _rounds;

    public MarketUpgradeTests() => ReleasedVersion.UnpackFolders(Version, _folder.FullName);

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Folders_and_backups_open_after_a_crash()
    {
        await using var check = StoreProcess.Start(ShopProcess.Market, null, ["check", _folder.FullName, string.Join(',', _ports)]);

        var exitCode = await check.WaitForExit(2 * Polling.DefaultTimeout);
        Assert.True(exitCode == 0 && check.Output.Contains("0 differences"), string.Join('\n', check.Output));
    }

    [Fact]
    public async Task Transactions_tables_journal_splits_and_backups_work_throughout_a_rolling_upgrade()
    {
        using var released = new ReleasedVersion(Version, isMarket: true);
        var old = released.Find(ShopProcess.Market);
        await using var n1 = new ShopProcess(_folder.FullName, _ports, 1);
        await using var n2 = new ShopProcess(_folder.FullName, _ports, 2);
        await using var n3 = new ShopProcess(_folder.FullName, _ports, 3);
        n1.Start(ShopProcess.Market);
        n2.Start(old);
        n3.Start(old);
        await WriteThrough(n1, n2);
        await AwaitHealthy(n1, n2, n3);
        await n1.Run("lead");
        await n1.Run("split 1");
        await WriteThrough(n3, n1);
        await n1.Run("backup");

        await Upgrade(n2);
        await AwaitHealthy(n1, n2, n3);
        await n3.Run("lead");
        await n3.Run("split 2");
        await WriteThrough(n2, n3);
        await n3.Run("backup");
        await AwaitHealthy(n1, n2, n3);

        await Upgrade(n3);
        await WriteThrough(n3, n1);
        await AwaitHealthy(n1, n2, n3);
    }

    [Fact]
    public async Task Sites_of_both_versions_follow_each_other_and_switch_over()
    {
        using var released = new ReleasedVersion(Version, isMarket: true);
        await using var east = new ShopProcess(_folder.FullName, _ports, 4);
        await using var west = new ShopProcess(_folder.FullName, _ports, 5);
        east.Start(ShopProcess.Market);
        west.Start(released.Find(ShopProcess.Market));
        await west.Run("sell 3");
        await east.Run("sold 3");

        await east.Run("switch-over");
        await east.Run("sell 4");
        await west.Run("sold 4");

        await Upgrade(west);
        await east.Run("sell 5");
        await west.Run("sold 5");
    }

    private static async Task Upgrade(ShopProcess node)
    {
        await node.Stop();
        node.Start(ShopProcess.Market);
    }

    /// <summary>A handover ends without moving a slice if its shards are not ready in time, and the nodes do not retry a split.</summary>
    private static async Task AwaitHealthy(params ShopProcess[] nodes) => await Task.WhenAll(nodes.Select(node => node.Run("healthy")));

    /// <summary>The stored folders have balances of 270 and 30, two parcels, 60 rows and 12 events. Each round adds one to each.</summary>
    private async Task WriteThrough(params ShopProcess[] nodes)
    {
        foreach (var node in nodes)
        {
            var round = ++_rounds;
            Assert.Equal($"Done {270 - round} {30 + round} {2 + round}; {60 + round}; {12 + round}", await node.Run($"write {round}"));
        }
    }
}
