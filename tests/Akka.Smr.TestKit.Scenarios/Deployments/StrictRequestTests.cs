using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Clusters;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>A release adds properties to an actor's command and query, and new types of both. The state keeps none of them.</summary>
public sealed class StrictRequestTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static readonly SimulatedRelease Next = new SimulatedRelease(Props.Create<NextShow>())
        .WithChangedType<Sell, NextSell>().WithChangedType<Seat, NextSeat>().WithChangedType<Quote, NextQuote>();

    private static readonly NextSell Reduced = new([new NextSeat(1), new NextSeat(2, IsReduced: true)]);

    [Theory]
    [InlineData("n1", "The leader n1 cannot run")]
    [InlineData("n2", "n1 can't run it")]
    public void Filled_property_is_rejected_until_every_member_has_it(string leader, string objector) => SimulatedWorld.Run(1, world =>
    {
        var group = Deploy(world, "n2", "n3");
        world.MakeLeader(group, leader);

        Assert.Equal(0, group.Ask<int>("n3", new NextSell([]), Minute));
        Assert.Equal(40, group.Ask<int>("n3", new NextSell([new NextSeat(1)], Trace: "a"), Minute));
        var text = RejectionOf(() => group.Ask<int>("n3", Reduced, Minute));
        Assert.Contains(objector, text, StringComparison.Ordinal);
        Assert.Contains("\"IsReduced\"", text, StringComparison.Ordinal);
        Assert.Equal(40, group.Ask<int>("n3", new NextSell([new NextSeat(1)]), Minute));

        Install(world, group, "n1");
        Assert.Equal(60, group.Ask<int>("n3", Reduced, Minute));
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.All(group.Members, node => Assert.True(StatusOf(world, node) is { Fault: null, Objections: [] }));
    });

    [Fact]
    public void Status_shows_the_objection_of_a_dead_member_until_it_expires() => SimulatedWorld.Run(2, world =>
    {
        var group = Deploy(world, "n2", "n3");
        world.MakeLeader(group, "n3");
        RejectionOf(() => group.Ask<int>("n3", Reduced, Minute));

        world["n1"].Kill();
        world.RunFor(Minute / 2);

        RejectionOf(() => group.Ask<int>("n3", Reduced, Minute));
        Assert.Equal(
            "NextSell: The unreachable member n1 can't run it: It would lose the value of \"IsReduced\", which its Seat does not have.",
            Assert.Single(StatusOf(world, "n3").Objections));
        world.RunFor(Minute);
        Assert.Empty(StatusOf(world, "n3").Objections);
        Assert.Equal(60, group.Ask<int>("n3", Reduced, Minute));
    });

    [Fact]
    public void Member_that_is_rolled_back_before_the_first_use_objects() => SimulatedWorld.Run(3, world =>
    {
        var group = Deploy(world, "n1", "n2", "n3");
        world.MakeLeader(group, "n3");
        group.Ask<int>("n3", new NextSell([new NextSeat(1)]), Minute);

        world["n1"].Kill();
        world["n1"].Install(overrides: null, ChangedTypeBinder.SetupFor(new SimulatedRelease(Props.Create<Show>())));
        group.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.Contains("n1 can't run it", RejectionOf(() => group.Ask<int>("n3", Reduced, Minute)), StringComparison.Ordinal);
    });

    [Theory]
    [InlineData("", true)]
    [InlineData("off", false)]
    public void Client_is_protected_unless_the_setting_is_off(string setting, bool isProtected) =>
        SimulatedWorld.Run(4, world =>
        {
            Deploy(world);
            var client = StartClient(world, setting);
            var plain = world.RunUntil(client.Execute<int>(new NextSell([new NextSeat(1)])), Minute);
            var quote = new NextQuote(IsReduced: true);

            Task<SmrResult<int>>[] requests =
            [
                client.Execute<int>(Reduced), client.Query<int>(quote), client.Query<int>(quote, ReadConsistency.Local),
                client.Query<int>(quote, ReadBound.AtLeast(plain.Index)), client.Query<int>(quote, new StateAt(plain.Index)),
            ];

            Assert.Equal(40, plain.Value);
            Assert.All(requests, request => Assert.Equal(isProtected ? "NotYetHandled" : "Done", OutcomeOf(world, request)));
            Assert.Equal("Done", OutcomeOf(world, client.Query<int>(new NextQuote())));
            Assert.Equal("NotHandled", OutcomeOf(world, client.Query<int>(new NextSell([]), new StateAt(plain.Index))));
            var ofUnknownValue = isProtected ? "NotYetHandled" : "NotHandled";
            Assert.Equal(ofUnknownValue, OutcomeOf(world, client.Query<int>(new NextQuote(Hall: NextHall.Studio))));
            var ofNewType = setting == "off" ? "NotHandled" : "NotYetHandled";
            Assert.Equal(ofNewType, OutcomeOf(world, client.Execute<int>(new Reset())));
            Assert.Equal(ofNewType, OutcomeOf(world, client.Query<int>(new CountSeats())));
        });

    [Fact]
    public void Host_tells_a_type_of_its_own_code_from_an_unknown_one() => SimulatedWorld.Run(5, world =>
    {
        var group = Deploy(world, "n3");
        world.MakeLeader(group, "n1");
        var client = Smr.Get(world["n3"].System).Client(group.Name);

        // After the first unknown type, the proxy has the description of whichever member has answered last.
        Assert.Equal("NotHandled", OutcomeOf(world, client.Execute<int>(new NextSeat(1))));
        world.RunFor(TimeSpan.FromMilliseconds(50));
        Assert.Equal("NotYetHandled", OutcomeOf(world, client.Execute<int>(new Reset())));
    });

    private static SimulatedGroup Deploy(SimulatedWorld world, params string[] upgraded)
    {
        var group = new SimulatedGroup(world, "show", Props.Create<Show>(), ["n1", "n2", "n3"]);
        group.Start();
        group.Ask<int>("n1", new Sell([]), Minute);
        world.RunFor(TimeSpan.FromSeconds(3));
        foreach (var node in upgraded)
            Install(world, group, node);
        return group;
    }

    private static void Install(SimulatedWorld world, SimulatedGroup group, string node)
    {
        world[node].Kill();
        world[node].Install(overrides: null, ChangedTypeBinder.SetupFor(Next));
        group.Start(node, Next.StateMachine);
        world.RunFor(TimeSpan.FromSeconds(5));
    }

    private static SmrClient StartClient(SimulatedWorld world, string setting)
    {
        var node = world.AddNode("client", SimulatedGroup.NodeSettings);
        var own = setting.Length > 0 ? ConfigurationFactory.ParseString($"akka.smr.group.strict-requests = {setting}") : null;
        node.Install(own, ChangedTypeBinder.SetupFor(Next));
        var smr = Smr.Get(node.Start());
        var members = GroupSettings.Create("show", world["n1"].System.Settings.Config).Members;
        smr.StartProxy(GroupSettings.Create("show", smr.System.Settings.Config) with { Members = members });
        return smr.Client("show");
    }

    private static GroupStatus StatusOf(SimulatedWorld world, string node) =>
        world.RunUntil(Smr.Get(world[node].System).Status("show"), Minute);

    private static string OutcomeOf(SimulatedWorld world, Task<SmrResult<int>> request)
    {
        var result = world.RunUntil(request, Minute);
        return result.Outcome == SmrOutcome.Rejected ? $"{result.Rejection}" : $"{result.Outcome}";
    }

    private static string RejectionOf(Func<object> request)
    {
        var rejected = Assert.Throws<SmrRejectedException>(request);
        Assert.Equal(SmrRejection.NotYetHandled, rejected.Reason);
        return rejected.Message;
    }

    internal sealed record Seat(int Number);

    internal sealed record Sell(Seat[] Seats);

    internal enum Hall { Main }

    internal enum NextHall { Main, Studio }

    internal sealed record Quote(Hall Hall);

    internal sealed record NextSeat(int Number, bool IsReduced = false);

    internal sealed record NextSell(NextSeat[] Seats, string Channel = "web", [MayBeDropped] string? Trace = null);

    internal sealed record NextQuote(bool IsReduced = false, NextHall Hall = NextHall.Main);

    internal sealed record Reset;

    internal sealed record CountSeats;

    internal sealed class Show : StateMachineActor
    {
        private int _seats;

        public Show()
        {
            Command<Sell>(sell =>
            {
                _seats += sell.Seats.Length;
                return 40 * sell.Seats.Length;
            });
            Query<Quote>(static _ => 40);
            Snapshot(() => _seats, saved => _seats = saved);
        }
    }

    internal sealed class NextShow : StateMachineActor
    {
        private int _seats;

        public NextShow()
        {
            Command<NextSell>(sell =>
            {
                _seats += sell.Seats.Length;
                return sell.Seats.Sum(static seat => seat.IsReduced ? 20 : 40);
            });
            Command<Reset>(_ => _seats = 0);
            Query<NextQuote>(static quote => quote.IsReduced ? 20 : 40);
            Query<CountSeats>(_ => _seats);
            Snapshot(() => _seats, saved => _seats = saved);
        }
    }
}
