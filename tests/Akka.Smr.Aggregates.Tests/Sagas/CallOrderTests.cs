using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.Calls;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Sagas;

/// <summary>The calls from one caller to one target keep their order, and an operator can discard one that holds back the others.</summary>
[Trait("Clock", "Virtual")]
public sealed class CallOrderTests
{
    [Fact]
    public void Failing_call_holds_back_only_its_pair_through_a_failover_and_a_split() => SimulatedWorld.Run(1, static world =>
    {
        var purses = new PurseRegion(world, nodes: 3);
        string[] callers = ["ann", "eve", "joe", "max"];
        purses.Failing.Add("2");
        foreach (var caller in callers)
        {
            purses.Pay(caller, $"to-{caller}", "1", "2", "3");
            purses.Pay(caller, $"to-{caller}", "4");
        }

        purses.Pay("ann", "cat", "5");
        purses.Pay("cat", "to-ann", "6");
        purses.Send("ann", new Announce([1]));
        purses.Settle();
        Assert.NotEmpty(purses.Region.Calls);
        var leader = purses.Leader();
        purses.Region.Kill(leader);
        purses.Settle();
        purses.Region.Start(leader);
        purses.Settle();
        purses.Region.RunAdmin(static admin => admin.Split(1));
        purses.Region.Until(static plan => plan is { Handovers: [], IsMoving: false }, TimeSpan.FromMinutes(2));
        purses.Settle();
        Assert.Equal(("1 6", "5 done"), (purses.LinesOf("to-ann"), purses.LinesOf("cat")));
        Assert.Equal(callers, purses.Report().FailingCalls.Select(static call => call.AggregateId).Order(StringComparer.Ordinal));

        purses.Failing.Clear();
        purses.Settle();

        Assert.Equal(["1 6 2 3 4", "1 2 3 4", "1 2 3 4", "1 2 3 4"], callers.Select(caller => purses.LinesOf($"to-{caller}")));
        Assert.Empty(purses.Report().FailingCalls);
    });

    [Fact]
    public void Call_that_holds_back_others_is_named_in_the_health_until_it_is_discarded() => SimulatedWorld.Run(1, static world =>
    {
        var purses = new PurseRegion(world, nodes: 3);
        purses.Failing.Add("1");
        purses.Pay("ann", "bob", "1");
        purses.Settle();
        Assert.Null(purses.Warning());

        purses.Pay("ann", "bob", "2");
        purses.Settle();
        var report = purses.Report();
        var call = Assert.Single(report.FailingCalls);
        Assert.Equal((0, "Credit"), (report.Work.Count, call.MessageType));
        Assert.Matches($"Credit from \"ann\" to \"bob\" .* discard-work orders .* --name {call.Name}$", purses.Warning());
        Assert.False(purses.Discard(call with { AggregateId = "eve" }));
        var follower = purses.Region.Nodes.First(node => node != purses.Leader());
        Assert.True(purses.Await(purses.Region.Operator(follower).DiscardSetAsideWork("ann", call.Name)).ValueOrThrow());
        purses.Failing.Clear();
        purses.Region.RestartAll();
        purses.Settle();

        Assert.Equal(("2", "done", null), (purses.LinesOf("bob"), purses.LinesOf("ann"), purses.Warning()));
        Assert.Equal(0, purses.Region.Ask<Protocol.AggregateReport>("ann", new Protocol.InspectAggregate()).PendingEffects);
        Assert.False(purses.Discard(call));
    });

    /// <summary>An erasure takes a call away from its entry as a split does, and is easier to time.</summary>
    [Fact]
    public void Discard_is_rejected_if_the_call_continues_under_a_new_name() => SimulatedWorld.Run(1, static world =>
    {
        var purses = new PurseRegion(world);
        purses.Failing.Add("1");
        purses.Pay("ann", "bob", "1", "2");
        purses.Settle();
        var name = purses.Report().FailingCalls[0].Name;

        _ = purses.Purses.Erase("ann");
        var result = purses.Await(purses.Smr.Client("orders.1").DiscardCallOf("ann", name, default));
        purses.Failing.Clear();
        purses.Settle();

        Assert.Equal("1 2", purses.LinesOf("bob"));
        Assert.Contains("continues under a new name", result.Detail, StringComparison.Ordinal);
    });

    [Fact]
    public void Calls_of_a_replicated_actor_keep_their_order_and_can_be_discarded() => SimulatedWorld.Run(1, static world =>
    {
        var purses = new PurseRegion(world);
        var settings = RegionSettings.Create("orders", purses.Smr.System.Settings.Config);
        purses.Smr.Start(settings.Group with { Name = "till", Members = [settings.Members[0]] }, Props.Create<Till>());
        var till = purses.Smr.Client("till");
        purses.Failing.Add("1");
        purses.Await(till.Execute<object>(new PayOut("bob", [new("1"), new("2"), new("3")]))).ValueOrThrow();
        purses.Await(till.Execute<object>(new PayOut("cat", [new("4")]))).ValueOrThrow();
        purses.Settle();
        Assert.Equal(("", "4"), (purses.LinesOf("bob"), purses.LinesOf("cat")));

        var name = purses.Await(till.Status()).ScheduledWorkFault!.Split("smr work discard-call till ")[1];
        Assert.True(purses.Await(till.DiscardCall(name)).ValueOrThrow());
        purses.Settle();

        Assert.Equal(("2 3", null), (purses.LinesOf("bob"), purses.Await(till.Status()).ScheduledWorkFault));
    });

    [Fact]
    public void Calls_keep_their_order_under_the_hold_and_a_discard_is_rejected() => SimulatedWorld.Run(1, static world =>
    {
        var purses = new PurseRegion(world, ofSystems: RecordedRegion.Hold);
        purses.Failing.Add("1");
        purses.Pay("ann", "bob", "1", "2");
        purses.Settle();

        var result = purses.Await(purses.Region.Operator("n1").DiscardSetAsideWork("ann", purses.Report().FailingCalls[0].Name));

        Assert.Equal((SmrRejection.NotYetHandled, ""), (result.Rejection, purses.LinesOf("bob")));
    });

    internal sealed class Till : StateMachineActor
    {
        public Till()
        {
            Command<PayOut>(c =>
            {
                foreach (var credit in c.Credits)
                    Effects.Execute("orders", c.To, credit);
                return null;
            });
            Command<CommandAnswered>(static _ => null);
            Snapshot(static () => 0, static _ => { });
        }
    }
}
