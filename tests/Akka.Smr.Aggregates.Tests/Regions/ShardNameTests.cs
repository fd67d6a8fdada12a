using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Tests.Backups;
using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Sites;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Groups whose names resemble those of the region "orders" and its two shards. Runs on simulated nodes.</summary>
[Trait("Category", "Slow")]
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

    [Fact]
    [Hazard(114)]
    public void Group_keeps_its_name_when_the_default_number_of_shards_grows() => SimulatedWorld.Run(7, world =>
    {
        var region = new SimulatedRegion(world, 1, $"{Members}, replicas = 1, shards = 0") { OnStart = _ => StartGroup(world, "orders.2") }
            .StartAll();
        Assert.Equal(7, AddSeven(world, "orders.2").Value);

        world["n1"].Reconfigure(ConfigurationFactory.ParseString($"akka.smr.regions.orders.members = {ListOf("n1", "n2")}"));
        region.Start("n1");
        Assert.Equal(14, AddSeven(world, "orders.2").Value);
    });

    [Theory]
    [Hazard(114)]
    [InlineData(false)]
    [InlineData(true)]
    public void Storage_without_a_recorded_owner_opens_only_for_its_own_kind(bool isCompacted) =>
        SimulatedWorld.Run(8, world =>
        {
            var region = new SimulatedRegion(world, 1, $"{Members}, replicas = 1, shards = 1")
            {
                Aggregate = Props.Create<Account>(),
                OnStart = _ => StartGroup(world, "orders.9"),
            }.StartAll();
            region.Ask<int>(AccountRegions.Abe, new Deposit(5));
            AddSeven(world, "orders.9");
            string[] groups = ["orders.0", "orders.1", "orders.9"];
            foreach (var group in isCompacted ? groups : [])
                Assert.True(world.RunUntil(On(world).Client(group).TakeSnapshot(), Minute).IsDone);
            world.RunFor(TimeSpan.FromSeconds(1));

            var system = world["n1"].Restart();
            Array.ForEach(groups, group => system.ActorOf(Props.Create<OwnerRemover>(group)));
            world.RunFor(TimeSpan.FromSeconds(1));
            Array.ForEach(groups, group => StartGroup(world, group));
            Assert.Equal(14, AddSeven(world, "orders.9").Value);
            Assert.All(groups[..2], group => AssertNamesBoth(group, AddSeven(world, group).Detail));

            region.Start("n1");
            Assert.Equal(5, BalanceIn(region));
        });

    [Fact]
    public void Group_does_not_open_the_logged_commands_of_a_shard_without_a_recorded_owner() => SimulatedWorld.Run(8, static world =>
    {
        RecordedRegion.Open(world, "commands.disks", runs: []).StartWithoutRegion("n1").ActorOf(Props.Create<OwnerRemover>("orders.2"));
        world.RunFor(TimeSpan.FromSeconds(1));

        StartGroup(world, "orders.2");

        AssertNamesBoth("orders.2", AddSeven(world, "orders.2").Detail);
    });

    [Theory]
    [Hazard(114)]
    [InlineData(false)]
    [InlineData(true)]
    public void Group_on_another_node_does_not_use_a_shard_of_its_name(bool hasReplica) => SimulatedWorld.Run(9, world =>
    {
        var list = $"akka.smr.groups.\"orders.1\".members = {ListOf("n1", "n2")}";
        var region = new SimulatedRegion(world, 2, $"{Members}, replicas = 1, shards = 1", list) { Aggregate = Props.Create<Account>() };
        region.Start("n1");
        region.Until(static plan => plan.IsFounded, Minute);
        region.Ask<int>(AccountRegions.Abe, new Deposit(5));

        var other = Smr.Get(world["n2"].Start());
        _ = hasReplica ? other.Start("orders.1", Props.Create<Application.Sum>()) : other.StartProxy("orders.1");
        var read = other.Client("orders.1").ReadEvents(0);
        Assert.Equal(!hasReplica, world.RunUntil(other.Client("orders.1").CommitEvents("mailer", 1), Minute).IsDone);
        AssertNamesBoth("orders.1", AddSeven(world, "orders.1", "n2").Detail);
        if (hasReplica)
            Assert.Throws<SmrRejectedException>(() => world.RunUntil(read, Minute));

        // After a rollback, the rebalancer moves the shard to the node.
        region.Start("n2");
        region.Until(static plan => plan.Find(1)!.Members is ["n2"], Minute);
        Assert.Equal(5, BalanceIn(region));
    });

    [Fact]
    [Hazard(114)]
    public void Shard_neither_erases_nor_opens_the_storage_of_a_stopped_group() => SimulatedWorld.Run(10, world =>
    {
        Start(world, "", "orders.3");
        AddSeven(world, "orders.3");

        var system = world["n1"].Restart();
        var shard = GroupSettings.Create("orders.3", system.Settings.Config) with
        {
            Region = "orders",
            Members = [new MemberAddress("n1", "akka.tcp://sim@n1:2552")],
        };
        system.ActorOf(On(world).EraserOf(shard));
        world.RunFor(TimeSpan.FromSeconds(1));
        On(world).Start(shard, Props.Create<Application.Sum>());
        AssertNamesBoth("orders.3", AddSeven(world, "orders.3").Detail);

        world["n1"].Restart();
        StartGroup(world, "orders.3");
        Assert.Equal(14, AddSeven(world, "orders.3").Value);
    });

    [Fact]
    [Hazard(114)]
    public void Table_machine_refuses_the_tables_of_a_shard_without_a_recorded_owner() => SimulatedWorld.Run(12, world =>
    {
        var region = Start(world, "akka.smr.regions.orders { shards = 1, state = disk }");
        region.Ask<int>(AccountRegions.Abe, new Deposit(5));
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.True(world.RunUntil(On(world).Client("orders.1").TakeSnapshot(), Minute).IsDone);
        world.RunFor(TimeSpan.FromSeconds(1));

        world["n1"].Reconfigure(ConfigurationFactory.ParseString($"akka.smr.groups.\"orders.1\".{Members}"));
        world["n1"].Restart().ActorOf(Props.Create<OwnerRemover>("orders.1"));
        world.RunFor(TimeSpan.FromSeconds(1));
        Aggregates.Serialization.AggregateSerializer.Bind(world["n1"].System);
        On(world).Start("orders.1", Props.Create<SumOnDisk>());
        Assert.False(AddSeven(world, "orders.1").IsDone);
        Assert.Contains("tables belong to the shard", region.StatusOf(1, "n1").Fault, StringComparison.Ordinal);

        region.Start("n1");
        Assert.Equal(5, BalanceIn(region));
    });

    [Fact]
    public void Role_gauge_names_the_owner_of_each_group() => SimulatedWorld.Run(11, world =>
    {
        Start(world, "", "orders.2026");
        var owners = new List<(object?, object?)>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, subscriber) =>
        {
            if (instrument.Name == "smr.replica.role")
                subscriber.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) =>
            owners.Add((tags[0].Value, tags.ToArray().ToDictionary().GetValueOrDefault("smr.owner"))));
        listener.Start();
        listener.RecordObservableInstruments();

        Assert.Contains(("orders.2", "orders"), owners);
        Assert.Contains(("orders.2026", "orders.2026"), owners);
    });

    private static string ListOf(params string[] nodes) =>
        $"[{string.Join(", ", nodes.Select(static node => $"\"{node}=akka.tcp://sim@{node}:2552\""))}]";

    private static SmrResult<int> AddSeven(SimulatedWorld world, string group, string node = "n1") =>
        world.RunUntil(Smr.Get(world[node].System).Client(group).Execute<int>(new Deposit(7)), Minute);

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

    private sealed class SumOnDisk : StateMachines.TableStateMachine
    {
        public SumOnDisk()
        {
            var sums = Table<int, int>("sums");
            Command<Deposit>(deposit => sums[0] = sums.Get(0) + deposit.Amount);
        }
    }

    /// <summary>Writes a group's storage id again, in the format of version 1.1.0.</summary>
    private sealed class OwnerRemover(string group) : UntypedPersistentActor
    {
        public override string PersistenceId => $"smr:{group}:n1";

        protected override void OnRecover(object message)
        {
            if (message is byte[] stored)
                Self.Tell(StorageEnvelope.Write(StorageIdentity.Of(group, ((StorageIdentity)StorageEnvelope.Read(stored)).Read().Self)));
        }

        protected override void OnCommand(object message) => Persist(message, static _ => { });
    }
}
