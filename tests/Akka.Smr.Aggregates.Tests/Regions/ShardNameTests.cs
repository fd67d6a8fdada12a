using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Tests.Backups;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Sites;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.Raft.Tests;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Groups whose names resemble those of the region "orders" and its two shards. Runs on simulated nodes.</summary>
public sealed class ShardNameTests : IDisposable
{
    private const string Members = "members = [\"n1=akka.tcp://sim@n1:2552\"]";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly BackupFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [Hazard(114)]
    [InlineData("orders.0")]
    [InlineData("orders.2")]
    public void Name_of_an_initial_shard_is_refused_in_either_order(string name) => SimulatedWorld.Run(1, world =>
    {
        Start(world);
        AssertNamesBoth(name, Assert.Throws<ConfigurationException>(() => StartGroup(world, name)).Message);

        world["n1"].Restart();
        StartGroup(world, name);
        AssertNamesBoth(
            name, Assert.Throws<ConfigurationException>(() => On(world).StartAggregates("orders", Props.Create<Account>())).Message);
    });

    [Fact]
    [Hazard(114)]
    public void Group_that_starts_before_the_plan_is_known_cannot_open_a_later_shard() => SimulatedWorld.Run(2, world =>
    {
        var region = Start(world);
        Split(region);
        region.Ask<int>(AccountRegions.Abe, new Deposit(5));

        region.Start("n1");
        StartGroup(world, "orders.3");
        AssertNamesBoth("orders.3", Assert.Throws<SmrRejectedException>(() => BalanceIn(region)).Message);
        AssertNamesBoth("orders.3", region.StatusOf(3, "n1").Fault);
        AssertNamesBoth("orders.3", ConflictIn(world));

        region.Start("n1");
        Assert.Equal(5, BalanceIn(region));
    });

    [Fact]
    [Hazard(114)]
    public void Split_skips_the_numbers_of_groups_and_a_backup_keeps_them_apart() => SimulatedWorld.Run(3, world =>
    {
        string[] groups = ["orders.", "orders.05", "orders.3", "orders.4"];
        var region = Start(world);
        Array.ForEach(groups, group => StartGroup(world, group));
        world.RunFor(TimeSpan.FromSeconds(3));

        Assert.Equal([0, 1, 2, 5], Split(region));
        world.RunUntil(On(world).Backup(_folder.File), Minute);
        var parts = SmrBackups.Verify(_folder.File).Groups;
        Assert.Equal(groups, parts.Where(static part => part.Region is null).Select(static part => part.Group));
    });

    [Fact]
    public void Split_that_precedes_the_reservation_leaves_the_group_and_the_region_in_service() => SimulatedWorld.Run(4, world =>
    {
        var region = Start(world);
        StartGroup(world, "orders.3");
        Assert.NotNull(region.RunAdmin(static client => client.Split(1)).Find(3));
        world.RunFor(TimeSpan.FromSeconds(10));

        AssertNamesBoth("orders.3", ConflictIn(world));
        Assert.Equal(5, region.Ask<int>(AccountRegions.Abe, new Deposit(5)));
        Assert.Equal(7, world.RunUntil(On(world).Client("orders.3").Execute<int>(new Deposit(7)), Minute).Value);
    });

    [Fact]
    [Hazard(114)]
    public void Group_and_region_of_one_name_each_get_all_their_scheduled_backups() => SimulatedWorld.Run(5, world =>
    {
        Start(world, $"akka.smr.group.backup {{ directory = \"{_folder.Path}\", interval = 10 s, keep = 4 }}", "orders");
        world.RunFor(TimeSpan.FromSeconds(52));

        var backups = Directory.GetFiles(_folder.Path, "orders-*.backup").Select(SmrBackups.Describe);
        Assert.Equal([4, 4], backups.CountBy(static backup => backup.Region is null).Select(static count => count.Value));
    });

    [Fact]
    public void Standby_follows_and_promotes_groups_that_resemble_its_region() => SimulatedWorld.Run(6, world =>
    {
        var sites = new TwoSites(world, size: 1, more: "replicas = 1").StartAll();
        string[] groups = ["orders", "orders.2026"];
        foreach (var group in groups)
        {
            StartGroup(world, group, "e1");
            StartGroup(world, group, "w1");
            Assert.Equal(7, Add("e1", group, 7));
        }

        sites.UntilFollowed(TwoSites.West);
        sites.CrashSite(TwoSites.East);
        sites.Promote(TwoSites.West);

        Assert.All(groups, group => Assert.Equal(8, Add("w1", group, 1)));
        sites.AssertEachSliceIsServedOnce(TwoSites.West);

        int Add(string node, string group, int amount) =>
            world.RunUntil(sites.On(node).Client(group).Execute<int>(new Deposit(amount)), Minute).Value;
    });

    private static SimulatedRegion Start(SimulatedWorld world, string settings = "", params string[] groups) =>
        new SimulatedRegion(world, 1, $"{Members}, replicas = 1", settings)
        {
            Aggregate = Props.Create<Account>(),
            OnStart = _ => Array.ForEach(groups, group => StartGroup(world, group)),
        }.StartAll();

    private static Smr On(SimulatedWorld world) => Smr.Get(world["n1"].System);

    private static void StartGroup(SimulatedWorld world, string name, string node = "n1")
    {
        var config = ConfigurationFactory.ParseString($"akka.smr.groups.\"{name}\".members = [\"{node}=akka.tcp://sim@{node}:2552\"]")
            .WithFallback(world[node].System.Settings.Config);
        Smr.Get(world[node].System).Start(GroupSettings.Create(name, config), Props.Create<Application.Sum>());
    }

    private static int[] Split(SimulatedRegion region)
    {
        region.RunAdmin(static client => client.Split(1));
        return [.. region.Until(static plan => plan.Handovers.Count == 0, Minute).Groups.Select(static group => group.Number)];
    }

    private static string? ConflictIn(SimulatedWorld world) => RegionExtension.Find(world["n1"].System, "orders")!.NameConflict;

    private static int BalanceIn(SimulatedRegion region) => region.Ask<int>(AccountRegions.Abe, new GetBalance());

    private static void AssertNamesBoth(string group, string? text) =>
        Assert.All([$"group \"{group}\"", "region \"orders\""], part => Assert.Contains(part, text, StringComparison.Ordinal));
}
