using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.TestKit;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Sites.SiteSteps;
using static Akka.Smr.Aggregates.Tests.Sites.TwoSites;

namespace Akka.Smr.Aggregates.Tests.Sites;

/// <summary>The nodes, the stored data and the backups of a region on two simulated sites.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class StandbyUpkeepTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-sites-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Every_local_read_at_the_standby_is_answered_while_slices_move() => SimulatedWorld.Run(1, world =>
    {
        var sites = new TwoSites(world, size: 4).StartAll();
        BookAll(sites, "e1", 1);
        AssertLocalReads(sites, West, [1]);
        var (replies, reads, isReading) = (new List<object>(), 0, true);
        Read();

        Split(world, sites, East);
        Assert.True(world.RunUntil(sites.On("e1").Region(Orders).Merge(2, into: 3), Long).IsDone);
        sites.AssertEachSliceIsServedOnce(East);
        world.RunFor(TimeSpan.FromSeconds(1));
        isReading = false;
        world.RunUntil(() => replies.Count == reads, Long);
        Assert.All(replies, static reply => Assert.True(reply is Bookings { All: [{ Operation: 1 }] }, $"{reply}"));

        void Read() => world.After(TimeSpan.FromMilliseconds(4), "read", () =>
        {
            if (!isReading)
                return;
            reads++;
            sites.Tell(sites.NodesOf(West)[reads / Ids.Length % 4], Orders, Ids[reads % Ids.Length], Local, replies.Add);
            Read();
        });
    });

    [Fact]
    public void Reader_at_a_standby_waits_for_a_new_shard_until_a_promotion_has_lost_it() => SimulatedWorld.Run(3, world =>
    {
        var sites = new TwoSites(world, size: 1).StartAll();
        sites.Link.Partition();
        Split(world, sites, East);
        var lost = new Dictionary<int, long> { [sites.PlanOf(East, Orders).LastNumber] = 1 };
        var waiting = Read("w1");
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.False(waiting.IsCompleted);

        sites.Promote(West);
        sites.Link.Heal();
        sites.Until("east halts", () => "", () => sites.On("e1").Site.Role == SiteRole.Halted);
        sites.Operate(East, static site => site.Rejoin(discardLostCommands: true));
        sites.UntilFollowed(East);

        Assert.Throws<SmrInvalidPositionException>(() => world.RunUntil(waiting, Long));
        Assert.Throws<SmrInvalidPositionException>(() => world.RunUntil(Read("e1"), Long));

        Task Read(string node)
        {
            // A stream would block the simulation until the materializer's supervisor has started.
            var materializer = world[node].System.Materializer();
            world.RunFor(TimeSpan.FromMilliseconds(20));
            return sites.On(node).AggregateEvents(Orders, lost).RunWith(Sink.Ignore<RegionEvent>(), materializer);
        }
    });

    [Fact]
    public void Shard_returns_to_a_node_that_has_its_data_from_before_a_switch_over_and_a_promotion() => SimulatedWorld.Run(2, world =>
    {
        var sites = new TwoSites(world, size: 4, more: "erase-after = 1 h").StartAll();
        BookAll(sites, "e1", 1);
        var standby = RegionExtension.Of(world["e1"].System).GroupsOf(Orders).Standby!;
        var (shard, node) = sites.PlanOf(East, Orders).Shards.SelectMany(group => group.Members
            .Except(standby.MembersOf(group.Number).Select(static one => one.Name)).Select(name => (group.Number, name))).First();
        sites.SwitchOverTo(West);
        sites.UntilFollowed(East);
        sites.CrashSite(West);
        sites.Promote(East);
        sites.Operate(East, static site => site.Resume());

        sites.Until($"{node} is a member again", () => $"{sites.PlanOf(East, Orders).Find(shard)}", () =>
        {
            var members = sites.PlanOf(East, Orders).Find(shard)!.Members;
            world.RunUntil(sites.On("e1").Region(Orders).Move(shard, members[0], node), Long);
            return members.Contains(node);
        });

        AssertLocalReads(sites, East, [1]);
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Halted_site_keeps_all_its_data_and_as_a_standby_only_the_shards_that_it_follows() => SimulatedWorld.Run(2, world =>
    {
        var sites = new TwoSites(world, size: 5, more: "shards = 4").StartAll();
        BookAll(sites, "e1", 1);
        sites.UntilFollowed(West);
        var asPrimary = Stored();
        var placement = RegionExtension.Of(world["e1"].System).GroupsOf(Orders).Standby!;
        List<string> asStandby =
            [.. Enumerable.Range(1, 4).SelectMany(shard => placement.MembersOf(shard).Select(node => $"{shard} {node.Name}")).Order()];
        Assert.NotEqual(asStandby, asPrimary);

        sites.Promote(West);
        world.RunFor(TimeSpan.FromSeconds(8));
        Assert.Equal(asPrimary, Stored());
        sites.Operate(East, static site => site.Rejoin(discardLostCommands: true));
        sites.Until("east has only the standby's copies", () => string.Join(", ", Stored()), () => Stored().SequenceEqual(asStandby));
        AssertLocalReads(sites, East, [1]);

        List<string> Stored() =>
        [
            .. (from shard in Enumerable.Range(1, 4)
                from node in sites.NodesOf(East)
                where world[node].Disk.PersistenceIds.Contains($"smr:{Orders}.{shard}:{node}")
                select $"{shard} {node}").Order(),
        ];
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public void Halted_site_is_promoted_again_with_its_own_data_and_the_other_site_rejoins(bool restarts) => SimulatedWorld.Run(8, world =>
    {
        var sites = new TwoSites(world, size: 4).StartAll();
        BookAll(sites, "e1", 1);
        sites.Promote(West);
        sites.CrashSite(West);
        if (restarts)
            sites.CrashSite(East);
        sites.StartSite(East);
        world.RunFor(TimeSpan.FromSeconds(2));

        sites.Operate(East, site => site.Promote(Confirmed with { AcceptInconsistentCut = true }, sites));
        BookAll(sites, "e4", 2);
        AssertLocalReads(sites, East, [1, 2]);
        sites.AssertEachSliceIsServedOnce(East);
        Assert.True(sites.PlanOf(East, Orders).IsSuspended);

        sites.StartSite(West);
        world.RunFor(TimeSpan.FromSeconds(5));
        sites.Operate(West, static site => site.Rejoin(discardLostCommands: true));
        world.RunFor(TimeSpan.FromSeconds(5));
        BookAll(sites, "e1", 3);
        AssertLocalReads(sites, West, [1, 2, 3]);
    });

    [Fact]
    public void Standby_node_that_has_missed_the_promotion_gets_its_replicas_again() => SimulatedWorld.Run(3, world =>
    {
        var sites = new TwoSites(world).StartAll();
        BookAll(sites, "e1", 1);
        sites.UntilFollowed(West);
        world["w2"].Crash();
        sites.CrashSite(East);
        sites.Promote(West);
        BookAll(sites, "w1", 2);
        Assert.All(sites.PlanOf(West, Orders).Groups, static group => Assert.Equal(["w1", "w3"], group.Members.Order()));

        sites.Start("w2");
        sites.Until(
            "all groups have three members", () => "", () => sites.PlanOf(West, Orders).Groups.All(static one => one.Members.Count == 3));
        world["w1"].Crash();
        BookAll(sites, "w2", 3);
        AssertLocalReads(sites, West, [1, 2, 3]);
    });

    [Fact]
    public void Promotion_without_any_replica_of_a_shard_stops_until_its_loss_is_accepted() => SimulatedWorld.Run(4, world =>
    {
        var sites = new TwoSites(world, size: 5, more: "replicas = 1").StartAll();
        BookAll(sites, "e1", 1);
        sites.UntilFollowed(West);
        var (lost, kept) = (Assert.Single(HostsOf(sites, West, 1)), Assert.Single(HostsOf(sites, West, 2)));
        Assert.NotEqual(lost, kept);
        sites.CrashSite(East);
        world[lost].Crash();

        var (site, options) = (sites.On(kept).Site, Confirmed with { AcceptInconsistentCut = true });
        var stopped = Assert.Throws<SmrRejectedException>(() => world.RunUntil(site.Promote(options), Long));
        Assert.Contains("shard 1 has no replica at this site", stopped.Message, StringComparison.Ordinal);
        Assert.False(world.RunUntil(site.Promote(options with { AcceptLossOfShards = [1] }), Long).IsConsistent);

        BookAll(sites, kept, 2);
        Assert.Equal([1], sites.PlanOf(West, Orders).AbandonedShards);
        Assert.All(
            Ids, id => Assert.Equal(Slices.Of(id) < 512 ? 1 : 2, ((Bookings)sites.Ask(kept, Orders, id, new GetBookings())).All.Count));
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Region_without_a_member_list_is_followed_and_switched_over_between_two_clusters() => SimulatedWorld.Run(5, world =>
    {
        var sites = new TwoSites(world, size: 4, more: "members = [], expect-nodes = 4", ofSystems: "akka.actor.provider = cluster")
            .StartAll();
        BookAll(sites, "e1", 1);
        AssertLocalReads(sites, West, [1]);
        Assert.Equal(["w1", "w2", "w3"], HostsOf(sites, West, 0));

        sites.SwitchOverTo(West);
        BookAll(sites, "w4", 2);
        AssertLocalReads(sites, East, [1, 2]);
        sites.CrashSite(West);
        sites.StartSite(West);
        BookAll(sites, "w4", 3);
        sites.AssertEachSliceIsServedOnce(West);
    });

    [Fact]
    public void Unlisted_proxy_follows_the_role_of_its_site() => SimulatedWorld.Run(6, world =>
    {
        var sites = new TwoSites(world).StartAll();
        sites.StartProxy("w9");
        BookAll(sites, "e1", 1);
        sites.Until("the proxy reads", () => "", () => Ids.All(id => sites.Ask("w9", Orders, id, Local) is Bookings { All.Count: 1 }));
        AssertNotPrimary(sites.Ask("w9", Orders, Ids[0], new Book(2, 0)));

        sites.SwitchOverTo(West);
        BookAll(sites, "w9", 2);
        sites.SwitchOverTo(East);
        BookAll(sites, "e1", 3);
        sites.Until("the proxy reads", () => "", () => Ids.All(id => sites.Ask("w9", Orders, id, Local) is Bookings { All.Count: 3 }));
    });

    [Fact]
    public void Only_the_primary_takes_scheduled_backups() => SimulatedWorld.Run(7, world =>
    {
        var schedule = $"group.backup {{ directory = \"{_folder.FullName.Replace('\\', '/')}\", interval = 10 s }}";
        var sites = new TwoSites(world, size: 1, more: schedule).StartAll();
        var warnings = new List<object>();
        foreach (var node in world.Nodes)
            sites.Subscribe<Akka.Event.Warning>(node.Name, warnings.Add);
        world.RunFor(TimeSpan.FromSeconds(12));
        sites.SwitchOverTo(West);
        var before = _folder.GetFiles("*.backup", SearchOption.AllDirectories).Length;
        world.RunFor(TimeSpan.FromSeconds(25));

        Assert.InRange(before, 1, _folder.GetFiles("*.backup", SearchOption.AllDirectories).Length - 2);
        Assert.DoesNotContain(warnings, static warning => $"{warning}".Contains("scheduled backup", StringComparison.Ordinal));
    });
}
