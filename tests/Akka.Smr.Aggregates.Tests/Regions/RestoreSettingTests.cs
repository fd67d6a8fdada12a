using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Sites;
using Akka.Smr.Observability;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Restore settings that are not in a region's own section, or have no effect on it.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RestoreSettingTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-restore-");

    private string BackupPath => Path.Combine(_folder.FullName, "orders.backup").Replace('\\', '/');

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("akka.smr.group.restore-from = a", "a")]
    [InlineData("akka.smr.group.restore-from = a\nakka.smr.region.restore-from = b", "b")]
    [InlineData("akka.smr.group.restore-from = a\nakka.smr.regions.orders.restore-from = c", "c")]
    [InlineData("akka.smr.group.restore-from = a\nakka.smr.regions.orders.restore-from = \"\"", "")]
    public void File_in_the_defaults_of_groups_applies_unless_the_region_overrides_it(string hocon, string file) =>
        Assert.Equal(file, RegionSettings.Create("orders", ConfigurationFactory.ParseString(hocon)).RestoreFrom);

    [Theory]
    [InlineData("akka.smr.groups.orders.restore-from = missing", "akka.smr.groups.orders.restore-from")]
    [InlineData("akka.smr.groups.\"orders.1\".restore-from = FILE", "akka.smr.groups.\"orders.1\".restore-from")]
    [InlineData("akka.smr.regions.shop.restore-from = FILE", "akka.smr.regions.shop.restore-from")]
    [InlineData("akka.smr.regions.orders.group.restore-revision = 4", "akka.smr.regions.orders.group.restore-revision")]
    [InlineData("akka.smr.group { restore-from = FILE, restore-at = 4 }", "akka.smr.group.restore-at")]
    [Hazard(102)]
    public void Setting_without_effect_on_one_node_prevents_an_empty_region(string setting, string key) => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3).StartAll();
        region.Ask<int>("a", new Add(5));
        var backup = world.RunUntil(region.Operator("n1").Backup(BackupPath), Long);
        world["n2"].Reconfigure(ConfigOf(setting));
        Array.ForEach([.. region.Nodes], region.Kill);
        Array.ForEach([.. region.Nodes], node => region.Start(node, wiped: true));

        region.Until(static plan => plan.Nodes.Count == 3, Long);
        world.RunFor(TimeSpan.FromSeconds(3));
        Assert.False(region.RunAdmin(static admin => admin.Plan()).IsFounded);
        Assert.StartsWith($"{key} = ", region.StatusOf(0, "n2").RestoreWarning, StringComparison.Ordinal);

        // No storage needs to be wiped.
        var corrected = ConfigOf("akka.smr.group { restore-from = FILE, restore-at = 0 }");
        Array.ForEach([.. region.Nodes], node => world[node].Reconfigure(corrected));
        region.RestartAll();
        Assert.Equal(backup.Id, region.Until(static plan => plan.IsFounded, Long).RestoredFrom);
        world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(2, region.Ask<int>("a", new Add(6)));
        var shard = region.StatusOf(1, "n2");
        Assert.Equal((GroupOriginKind.Restore, backup.Id[..8], null), (shard.Origin, shard.RestoredFrom, shard.RestoreWarning));
    });

    [Fact]
    public void Empty_standby_does_not_copy_a_region_that_was_not_restored_from_its_file() => SimulatedWorld.Run(2, world =>
    {
        var sites = new TwoSites(world, size: 1, more: "replicas = 1").StartAll();
        world.RunUntil(sites.On("e1").Region("orders").Backup(BackupPath), Long);
        world["w1"].Reconfigure(ConfigOf("akka.smr.regions.orders.restore-from = FILE"));

        // On used storage, the setting is only reported.
        sites.Start("w1");
        sites.UntilFollowed(TwoSites.West);
        Assert.Contains("is ignored", world.RunUntil(sites.On("w1").Status("orders.0"), Long).RestoreWarning, StringComparison.Ordinal);

        var faults = new List<string>();
        sites.Start("w1", wiped: true);
        sites.Subscribe<SmrReplicaFaulted>("w1", fault => faults.Add($"{fault}"));
        world.RunUntil(() => faults.Exists(static fault => fault.Contains("was not restored from that", StringComparison.Ordinal)), Long);
    });

    private Config ConfigOf(string hocon) =>
        ConfigurationFactory.ParseString(hocon.Replace("FILE", $"\"{BackupPath}\"", StringComparison.Ordinal));
}
