using System.Globalization;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Deployments;

/// <summary>Tests groups in which some nodes lack time zones or ICU.</summary>
public sealed class PlatformTests
{
    private const string Berlin = "Europe/Berlin";
    private const string Atlantis = "Europe/Atlantis";
    private const string German = "de-DE";
    private const PlatformData Both = PlatformData.TimeZones | PlatformData.Icu;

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

        Assert.Contains("was not found", $"{Order(group, Atlantis)}", StringComparison.Ordinal);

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
    public void Members_that_lack_different_data_do_not_defer_to_each_other() => SimulatedWorld.Run(5, world =>
    {
        var group = Start(world, PlatformData.TimeZones, PlatformData.Icu, PlatformData.TimeZones);

        Assert.Contains("was not found", $"{Order(group, Atlantis)}", StringComparison.Ordinal);

        Assert.Equal(1, Order(group, "").Value);
        Assert.All(group.Group.Members, node => Assert.Equal(1, group.LocalFunds(node)));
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
    private static Deployment Start(SimulatedWorld world, params PlatformData[] missing)
    {
        var group = new Deployment(world);
        foreach (var (node, data) in group.Group.Members.Zip(missing))
        {
            world[node].Install(overrides: null, ActorSystemSetup.Create(new NodePlatform(data)));
            group.Group.Start(node, Props.Create(() => new Shop(data)));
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

        public Shop(PlatformData missing)
        {
            Command<Place>(order => order.Name switch
            {
                German when missing.HasFlag(PlatformData.Icu) => throw new CultureNotFoundException($"{order.Name} was not found."),
                Berlin when missing.HasFlag(PlatformData.TimeZones) => throw new TimeZoneNotFoundException($"{order.Name} was not found."),
                Atlantis => throw new InvalidOperationException($"{order.Name} was not found.", new TimeZoneNotFoundException()),
                _ => ++_orders,
            });
            Query<GetFunds>(_ => _orders);
            Snapshot(() => _orders, saved => _orders = saved);
        }
    }
}
