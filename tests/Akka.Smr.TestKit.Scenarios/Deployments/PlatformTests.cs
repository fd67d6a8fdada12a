using System.Globalization;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Tests groups in which some nodes lack time zones or ICU.</summary>
public sealed class PlatformTests
{
    private const string Berlin = "Europe/Berlin";
    private const string Atlantis = "Europe/Atlantis";
    private const string German = "de-DE";
    private const string Klingon = "tlh!";
    private const PlatformData Both = PlatformData.TimeZones | PlatformData.Icu;

    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(Berlin, "lacks time zones")]
    [InlineData(German, "lacks ICU")]
    public void Leader_that_lacks_what_a_command_needs_stops_alone(string name, string cause) => SimulatedWorld.Run(1, world =>
    {
        var group = Start(world, name == Berlin ? PlatformData.TimeZones : PlatformData.Icu, PlatformData.None, PlatformData.None);

        Assert.Equal(1, Order(group, name).Value);

        Assert.Contains(cause, group.AwaitDiverged("n1").Fault, StringComparison.Ordinal);
        Assert.Equal(2, Order(group, name).Value);
        Assert.Equal([2, 2], [group.LocalFunds("n2"), group.LocalFunds("n3")]);
    });

    [Theory]
    [InlineData("n1")]
    [InlineData("n2")]
    public void Name_that_no_member_knows_fails_only_its_command(string leader) => SimulatedWorld.Run(3, world =>
    {
        var group = Start(world, Both, PlatformData.None, PlatformData.None);
        Lead(group, leader);
        var start = world.Now;

        Assert.Contains("was not found", $"{Order(group, Atlantis)}", StringComparison.Ordinal);

        Assert.InRange(world.Now - start, TimeSpan.Zero, ElectionTimeout / 2);
        Assert.Equal(1, Order(group, "").Value);
        Assert.All(group.Group.Members, node => Assert.Equal(1, group.LocalFunds(node)));

        // The receipt has confirmed the failure, so the member may lead again.
        world.RunFor(TimeSpan.FromSeconds(1));
        Lead(group, "n1");
        Assert.Equal(2, Order(group, "").Value);
        Assert.Equal("n1", group.Leader);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Members_that_all_lack_the_data_fail_the_command_without_an_election(bool isOneDown) => SimulatedWorld.Run(4, world =>
    {
        var group = Start(world, Both, Both, Both);
        if (isOneDown)
            world["n3"].Kill();
        var term = group.StatusOf("n1").Term;

        Assert.All([Berlin, German, Atlantis], name => Assert.Contains("was not found", $"{Order(group, name)}", StringComparison.Ordinal));

        Assert.Equal(1, Order(group, "").Value);
        Assert.Equal((1, 1, term), (group.LocalFunds("n1"), group.LocalFunds("n2"), group.StatusOf("n1").Term));
    });

    [Fact]
    public void Member_that_is_down_does_not_delay_failures_among_members_that_all_lack_the_data() => SimulatedWorld.Run(7, static world =>
    {
        var group = Start(world, Both, Both, Both);
        world["n3"].Kill();
        world.RunFor(2 * ElectionTimeout);
        var start = world.Now;

        for (var i = 0; i < 10; i++)
            Assert.False(Order(group, Atlantis).IsDone);

        Assert.InRange(world.Now - start, TimeSpan.Zero, ElectionTimeout / 2);
    });

    [Fact]
    public void Incomplete_leader_with_the_highest_priority_lets_another_member_decide() => SimulatedWorld.Run(8, static world =>
    {
        var group = Start(world, Both, PlatformData.None, PlatformData.None);
        Assert.True(group.Await(group.Client("n2").ChangePriority("n1", 3)).IsDone);

        Assert.Equal(1, Order(group, Berlin).Value);

        group.AwaitDiverged("n1");
    });

    [Fact]
    public void Only_complete_member_of_five_decides() => SimulatedWorld.Run(9, static world =>
    {
        var group = Start(world, Both, Both, Both, Both, PlatformData.None);

        Assert.Equal(1, Order(group, Berlin).Value);

        Assert.Equal("n5", group.Leader);
    });

    [Fact]
    public void Failure_stands_if_the_complete_member_cannot_take_over() => SimulatedWorld.Run(10, static world =>
    {
        var group = Start(world, Both, Both, PlatformData.None);
        world["n3"].Disk.Stall();

        Order(group, Atlantis);
        world.RunFor(15 * ElectionTimeout);
        var start = world.Now;

        Assert.Contains("was not found", $"{Order(group, Atlantis)}", StringComparison.Ordinal);
        Assert.Equal(1, Order(group, "").Value);
        Assert.InRange(world.Now - start, TimeSpan.Zero, ElectionTimeout / 2);
    });

    [Fact]
    public void Caller_beside_an_incomplete_follower_gets_the_leaders_reply() => SimulatedWorld.Run(11, static world =>
    {
        var group = Start(world, "akka.smr.group.follower-replies = on", PlatformData.None, Both, PlatformData.None);
        world.Network.Across(["n1"], ["n2"], ["n3"]).Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
        Order(group, "");
        world.RunFor(ElectionTimeout);

        Assert.Equal(2, Order(group, Berlin).Value);
    });

    [Fact]
    public void Incomplete_leader_that_is_cut_off_after_the_commit_reports_no_failure() => SimulatedWorld.Run(13, static world =>
    {
        var group = Start(world, Both, PlatformData.None, PlatformData.None);
        var links = world.Network.Across(["n1"], ["n2", "n3"]);
        links.Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
        group.Await(group.Client("n1").Execute<long>(new Place("")));
        world.RunFor(ElectionTimeout);
        var committed = group.StatusOf("n1").CommitIndex;

        var order = group.Client("n1").Execute<long>(new Place(Berlin));
        world.RunFor(TimeSpan.FromMilliseconds(55));
        links.Partition();

        Assert.True(group.StatusOf("n1").CommitIndex > committed);
        Assert.Equal(SmrOutcome.Unknown, group.Await(order).Outcome);
        Assert.Equal(2, group.Await(group.Client("n2").Query<long>(new GetFunds())).Value);
    });

    [Fact]
    public void Incomplete_member_whose_results_are_accepted_decides() => SimulatedWorld.Run(12, static world =>
    {
        var group = Start(world, PlatformData.None, Both, PlatformData.None);
        Order(group, Berlin);
        group.AwaitDiverged("n2");
        var term = group.StatusOf("n2").Term;

        Assert.True(group.Await(group.Client("n1").AcceptChangedResults(group.Member("n2"))).IsDone);

        Assert.Equal((0, term + 1), (group.LocalFunds("n2"), group.StatusOf("n2").Term));
    });

    [Fact]
    public void Members_that_lack_different_data_do_not_defer_to_each_other() => SimulatedWorld.Run(5, world =>
    {
        var group = Start(world, PlatformData.TimeZones, PlatformData.Icu, PlatformData.TimeZones);

        Assert.Contains("was not found", $"{Order(group, Atlantis)}", StringComparison.Ordinal);

        Assert.Equal(1, Order(group, "").Value);
        Assert.All(group.Group.Members, node => Assert.Equal(1, group.LocalFunds(node)));
    });

    [Fact]
    public void Members_that_each_have_what_the_other_needs_stop_passing_leadership() => SimulatedWorld.Run(14, static world =>
    {
        var group = Start(world, PlatformData.TimeZones, PlatformData.Icu);
        world.Network.Across(["n1"], ["n2"]).Delay(Latency.Of(TimeSpan.FromMilliseconds(50)));
        Order(group, "");
        var term = group.StatusOf("n1").Term;

        group.Await(Task.WhenAll(new[] { Atlantis, Klingon }.Select(name => group.Client("n2").Execute<long>(new Place(name)))));
        world.RunFor(15 * ElectionTimeout);
        var settled = group.StatusOf("n1").Term;
        world.RunFor(2 * ElectionTimeout);

        Assert.True(settled > term + 2);
        Assert.Equal((2, settled), (Order(group, "").Value, group.StatusOf("n1").Term));
    });

    [Fact]
    public void Next_leader_logs_no_receipt_before_a_distant_complete_member_has_answered() => SimulatedWorld.Run(15, static world =>
    {
        var group = Start(world, Both, Both, Both, PlatformData.None, PlatformData.None);
        Lead(group, "n4");
        world.Network.Across(["n1", "n2", "n3", "n4"], ["n5"]).Delay(Latency.Of(TimeSpan.FromMilliseconds(200)));

        // The first command's receipt delays the next one.
        Order(group, "");
        Order(group, Berlin);
        world.RunFor(TimeSpan.FromMilliseconds(50));
        world["n4"].Kill();
        world.RunFor(10 * ElectionTimeout);

        Assert.Equal(("n5", 2), (group.Leader, group.LocalFunds("n5")));
    });

    [Fact]
    public void Follower_with_an_unconfirmed_failure_writes_no_receipt_as_the_next_leader()
    {
        foreach (var seed in Soak.Range(regular: 4, soak: 200))
        {
            SimulatedWorld.Run(seed, static world =>
            {
                var group = Start(world, Both, PlatformData.None, PlatformData.None);
                Lead(group, "n2");

                // The first command's receipt delays the next one.
                Order(group, "");
                Order(group, Berlin);
                world.RunFor(TimeSpan.FromMilliseconds(20));
                world["n2"].Kill();

                Assert.Equal(2, group.LocalFunds("n3"));
                group.AwaitDiverged("n1");
                Assert.Equal(2, group.LocalFunds("n3"));
            });
        }
    }

    [Fact]
    public void Status_of_another_node_says_what_it_lacks() => SimulatedWorld.Run(6, static world =>
    {
        var group = Start(world, PlatformData.TimeZones, PlatformData.None, Both);

        var seen = group.Group.Members.Select(node => group.Await(group.Client("n1").StatusOf(group.Member(node)))).ToList();

        Assert.Equal([PlatformData.TimeZones, PlatformData.None, Both], seen.Select(static status => status.MissingPlatformData));
        Assert.Matches("lacks time zones, .* Install tzdata", seen[0].PlatformWarning);
        Assert.Null(seen[1].PlatformWarning);
    });

    /// <summary>Starts a group that n1 leads.</summary>
    private static Deployment Start(SimulatedWorld world, params PlatformData[] missing) => Start(world, "", missing);

    private static Deployment Start(SimulatedWorld world, string config, params PlatformData[] missing)
    {
        var group = new Deployment(world, config, missing.Length);
        foreach (var (node, data) in group.Group.Members.Zip(missing))
        {
            var platform = new NodePlatform(data);
            world[node].Install(overrides: null, ActorSystemSetup.Create(platform));
            group.Group.Start(node, Props.Create(() => new Shop(platform)));
        }

        Lead(group, "n1");
        return group;
    }

    private static void Lead(Deployment group, string node)
    {
        group.LocalFunds(node);
        Assert.True(group.Await(group.Client("n2").TransferLeadership(node)).IsDone);
        group.AwaitStatus(node, static status => status.Role == "Leader");
    }

    private static SmrResult<long> Order(Deployment group, string name) => group.Await(group.Client("n2").Execute<long>(new Place(name)));

    public sealed record Place(string Name);

    /// <summary>Throws what .NET would on a node without the data.</summary>
    private sealed class Shop : StateMachineActor
    {
        private long _orders;

        public Shop(NodePlatform platform)
        {
            var missing = platform.Missing;
            Command<Place>(order => order.Name switch
            {
                German when missing.HasFlag(PlatformData.Icu) => throw new CultureNotFoundException($"{order.Name} was not found."),
                Berlin when missing.HasFlag(PlatformData.TimeZones) => throw new TimeZoneNotFoundException($"{order.Name} was not found."),
                Klingon => throw new CultureNotFoundException($"{order.Name} was not found."),
                Atlantis => throw new InvalidOperationException($"{order.Name} was not found.", new TimeZoneNotFoundException()),
                _ => ++_orders,
            });
            Query<GetFunds>(_ => _orders);
            Snapshot(() => _orders, saved => _orders = saved);
        }
    }
}
