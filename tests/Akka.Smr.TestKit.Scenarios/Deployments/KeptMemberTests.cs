using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Clusters;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>
/// The first upgraded node leads an actor whose command has new members. Its state and its reply have some of them too. The client
/// sends no strict requests.
/// </summary>
public sealed class KeptMemberTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private static readonly SimulatedRelease Next = new SimulatedRelease(Props.Create<NextDesk>())
        .WithChangedType<Book, NextBook>().WithChangedType<Booking, NextBooking>();

    [Fact]
    public void Command_that_fills_a_new_member_of_the_state_is_rejected_until_all_nodes_have_it() => SimulatedWorld.Run(1, world =>
    {
        var group = new SimulatedGroup(world, "desk", Props.Create<Desk>(), ["n1", "n2", "n3"]);
        var client = StartClient(world);
        group.Start();
        group.Ask<string>("n1", new Book(1), Timeout);
        foreach (var node in group.Members)
        {
            world[node].Kill();
            world[node].Install(overrides: null, ChangedTypeBinder.SetupFor(Next));
            group.Start(node, Next.StateMachine);
            world.RunFor(TimeSpan.FromSeconds(10));
            world.MakeLeader(group, "n1");

            // The last old member misses the first command of the term.
            if (node == "n2")
            {
                world["n3"].Kill();
                world.MakeLeader(group, "n2");
                world.MakeLeader(group, "n1");
                Send(world, client, new NextBook(2)).ValueOrThrow();
                group.Start("n3");
                world.RunFor(TimeSpan.FromSeconds(10));
                AssertRejected(new NextBook(3, Wish: "window"), "Wish");
            }

            Assert.Equal("2", Send(world, client, new NextBook(2, Channel: "phone")).ValueOrThrow());
            if (node != "n3")
            {
                AssertRejected(new NextBook(3, Wish: "window"), "Wish");
                AssertRejected(new NextBook(3, IsConfirmed: false), "IsConfirmed");
            }

            world.RunFor(TimeSpan.FromSeconds(1));
            Assert.All(group.Members, member => Assert.Null(StatusOf(member).Fault));
        }

        Assert.Equal("3window", Send(world, client, new NextBook(3, Wish: "window")).ValueOrThrow());

        GroupStatus StatusOf(string node) => world.RunUntil(Smr.Get(world[node].System).Status(group.Name), Timeout);

        void AssertRejected(NextBook book, string member)
        {
            var rejected = Send(world, client, book);
            Assert.Equal(SmrRejection.NotYetHandled, rejected.Rejection);
            Assert.Contains($"would lose the value of \"{member}\"", rejected.Detail, StringComparison.Ordinal);
        }
    });

    [Fact]
    public void Missing_member_is_shown_in_the_status_and_expires_once_its_node_stays_down() => SimulatedWorld.Run(2, world =>
    {
        var group = new SimulatedGroup(world, "desk", Props.Create<Desk>(), ["n1", "n2", "n3"]);
        var client = StartClient(world);
        group.Start("n3");
        foreach (var node in new[] { "n1", "n2" })
        {
            world[node].Install(overrides: null, ChangedTypeBinder.SetupFor(Next));
            group.Start(node, Next.StateMachine);
        }

        Send(world, client, new NextBook(1)).ValueOrThrow();
        world.MakeLeader(group, "n1");
        var book = new NextBook(3, Wish: "window");
        Assert.Equal(SmrRejection.NotYetHandled, Send(world, client, book).Rejection);

        world["n3"].Kill();
        world.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal(SmrRejection.NotYetHandled, Send(world, client, book).Rejection);
        Assert.Contains(Objections(), static text => text.Contains("n3 would lose the value of \"Wish\"", StringComparison.Ordinal));
        world.RunFor(TimeSpan.FromMinutes(1));
        Assert.Empty(Objections());
        Assert.Equal("3window", Send(world, client, book).ValueOrThrow());

        IReadOnlyList<string> Objections() => world.RunUntil(Smr.Get(world["n1"].System).Status(group.Name), Timeout).Objections;
    });

    private static SmrClient StartClient(SimulatedWorld world)
    {
        var node = world.AddNode("client", SimulatedGroup.NodeSettings);
        node.Install(ConfigurationFactory.ParseString("akka.smr.group.strict-requests = off"), ChangedTypeBinder.SetupFor(Next));
        var smr = Smr.Get(node.Start());
        MemberAddress[] members = [.. new[] { "n1", "n2", "n3" }.Select(name => new MemberAddress(name, SimulatedGroup.AddressOf(name)))];
        smr.StartProxy(GroupSettings.Create("desk", smr.System.Settings.Config) with { Members = members });
        return smr.Client("desk");
    }

    private static SmrResult<string> Send(SimulatedWorld world, SmrClient client, NextBook book) =>
        world.RunUntil(client.Execute<string>(book), Timeout);

    internal sealed record Book(int Seats);

    internal sealed record Booking(int Seats);

    internal sealed record NextBook(int Seats, string? Wish = null, bool IsConfirmed = true, string Channel = "web");

    internal sealed record NextBooking(int Seats, string? Wish = null, bool IsConfirmed = true);

    internal sealed class Desk : StateMachineActor
    {
        private Booking _last = new(0);

        public Desk()
        {
            Command<Book>(book => $"{(_last = new Booking(book.Seats)).Seats}");
            Snapshot(() => _last, saved => _last = saved);
        }
    }

    internal sealed class NextDesk : StateMachineActor
    {
        private NextBooking _last = new(0);

        public NextDesk()
        {
            Command<NextBook>(book => $"{(_last = new NextBooking(book.Seats, book.Wish, book.IsConfirmed)).Seats}{book.Wish}");
            Snapshot(() => _last, saved => _last = saved);
        }
    }
}
