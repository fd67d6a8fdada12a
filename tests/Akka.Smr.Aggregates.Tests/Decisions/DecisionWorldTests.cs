using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>The leader decides commands on speculative state, and replicas apply its decisions. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class DecisionWorldTests
{
    private const string ShortSessions = "group.sessions.expire-after = 20 s";

    [Fact]
    [Hazard(89)]
    public void Tightened_rule_keeps_acknowledged_events_after_all_nodes_are_killed() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);
        foreach (var amount in new[] { 100, 5000, 20 })
            wallets.Region.Ask<int>("a", new Pay(amount));
        Assert.Equal([100, 5000, 20], wallets.Release.Decided);

        wallets.Deploy(new WalletRelease { Limit = 1000 });

        wallets.AssertPayments("a", 100, 5000, 20);
        Assert.Equal([100, 5000, 20], wallets.Region.Events().Select(static read => ((Paid)read.Event).Amount));
        Assert.Empty(wallets.Release.Decided);
        Assert.Throws<SmrCommandFailedException>(() => wallets.Region.Ask<int>("a", new Pay(5000)));
        wallets.AssertHealthy();
    });

    [Fact]
    public void Changed_initial_state_applies_only_to_aggregates_that_a_leader_with_the_new_code_creates() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);
        wallets.Region.Ask<int>("old", new Pay(5));

        wallets.Deploy(new WalletRelease { Welcome = [10] }, wallets.Leader);
        wallets.Region.Ask<int>("new", new Pay(5));

        wallets.AssertPayments("old", 5);
        wallets.AssertPayments("new", 10, 5);
        wallets.AssertHealthy();
    });

    [Fact]
    [Hazard(92)]
    public void Refusal_that_rests_on_an_uncommitted_decision_never_reaches_the_caller() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, "group.request-timeout = 60 s");
        var leader = wallets.Leader;
        var other = wallets.Follower;
        wallets.Region.Ask<int>("a", new Pay(100), leader);

        world.Network.Around(leader).Partition();
        Task<object>[] withdrawals = [wallets.Send("a", new Pay(-100), leader), wallets.Send("a", new Pay(-100), leader)];
        world.RunFor(TimeSpan.FromSeconds(8));
        Assert.Equal([-100], wallets.Release.Refused);
        Assert.Equal(200, wallets.Region.Ask<int>("a", new Pay(100), other));
        world.Network.All.Heal();

        Assert.Equal([100, 0], withdrawals.Select(wallets.Await));
        wallets.AssertPayments("a", 100, 100, -100, -100);
    });

    [Fact]
    [Hazard(91)]
    public void Decisions_after_one_with_an_expired_session_are_made_again_in_order_without_its_mutation() => SimulatedWorld.Run(1, world =>
    {
        // Without rounds, the later commands are decided before the first has committed.
        var wallets = new WalletRegion(world, $"{ShortSessions}\ngroup.raft.max-append-hold = 0 ms");
        var leader = wallets.Leader;
        wallets.Region.Ask<int>("a", new SmrCommand(new Pay(10), "idle", 1), leader);
        world.RunFor(TimeSpan.FromSeconds(30));

        Task<object>[] replies =
        [
            wallets.Send("a", new SmrCommand(new Pay(1), "idle", 2), leader),
            wallets.Send("a", new SmrCommand(new Pay(2), "second", 1), leader),
            wallets.Send("a", new SmrCommand(new Pay(3), "third", 1), leader),
        ];

        Assert.IsType<SmrUnknownOutcomeException>(wallets.Await(replies[0]));
        Assert.Equal([12, 15], replies[1..].Select(wallets.Await));
        Assert.Equal([10, 1, 2, 3, 2, 3], wallets.Release.Decided);
        wallets.AssertPayments("a", 10, 2, 3);
        wallets.AssertPayments("b");
    });

    [Fact]
    public void Pipelined_decisions_that_meet_a_full_log_take_effect_once_and_in_order() => SimulatedWorld.Run(1, world =>
    {
        var wallets =
            new WalletRegion(world, "group { max-command-bytes = 2000, raft.max-uncommitted-bytes = 65536, request-timeout = 60 s }");
        var leader = wallets.Leader;
        int[] amounts = [.. Enumerable.Range(1, 400)];

        world.Network.All.Delay(Latency.Between(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(50)));

        // The proxy sends all payments at once only after these have widened its window.
        for (var sent = 0; sent < Clients.CommandWindow.InitialLimit; sent++)
            _ = wallets.Send("b", new PayMany(0), leader);
        var replies = amounts.Select(amount => wallets.Send("a", new Pay(amount), leader)).ToList();

        Assert.Equal(amounts.Select(static amount => (object)(amount * (amount + 1) / 2)), replies.Select(wallets.Await));
        Assert.True(wallets.Release.Decided.Count > amounts.Length, "The log refused no decision.");
        wallets.AssertPayments("a", amounts);
    });

    [Fact]
    public void Command_that_waits_in_the_pipeline_does_not_overtake_one_that_the_log_has_refused() => SimulatedWorld.Run(1, world =>
    {
        var wallets =
            new WalletRegion(world, "group { raft.max-uncommitted-bytes = 65536, max-command-bytes = 30000, request-timeout = 1 m }");
        var leader = wallets.Leader;
        wallets.Region.Ask<long>("a", new PayMany(1), leader);
        _ = wallets.Send("c", new PayIfApproved("vetted"), leader);
        world.RunFor(TimeSpan.FromSeconds(1));
        world.Network.All.Delay(Latency.Between(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(50)));

        _ = wallets.Send("filler", new PayMany(22), leader);
        _ = wallets.Send("filler", new PayMany(22), leader);
        _ = wallets.Send("a", new PayMany(22), leader);
        _ = wallets.Send("a", new PayIfApproved("later"), leader);
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal(23, Assert.Single(wallets.Release.Approvals, static run => run.Approval == "later").Balance);
    });

    [Fact]
    public void Retry_of_a_command_in_flight_gets_the_first_reply_and_runs_no_handler() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);
        var leader = wallets.Leader;

        var replies = Enumerable.Range(0, 3).Select(_ => wallets.Send("a", new SmrCommand(new Pay(5), "once", 1), leader)).ToList();

        Assert.Equal([5, 5, 5], replies.Select(wallets.Await));
        Assert.Equal([5], wallets.Release.Decided);
    });

    [Fact]
    public void Aggregate_that_ends_between_pipelined_commands_starts_again_from_its_initial_state() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);
        var leader = wallets.Leader;

        var replies = new object[] { new Pay(5), new PayLater(9, 100), new CloseWallet(), new Pay(7) }
            .Select(command => wallets.Send("a", command, leader)).ToList();

        Assert.Equal(7, wallets.Await(replies[^1]));
        wallets.AssertPayments("a", 7);
        Assert.Equal([1, 2, 1], wallets.Region.Events().Select(static read => read.Sequence));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Timer_that_is_due_after_a_pending_cancellation_fires_only_if_that_is_void(bool isVoid) => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, $"{ShortSessions}\ngroup.timer-checkpoint-interval = 0 s");
        var leader = wallets.Leader;

        // The first command of a type waits for the other members' answers.
        wallets.Region.Ask<bool>("a", new CancelPayment(), leader);
        wallets.Region.Ask<int>("a", new SmrCommand(new PayLater(9, 30_000), "idle", 1), leader);
        world.RunFor(TimeSpan.FromMilliseconds(29_900));

        world.Network.All.Delay(Latency.Between(TimeSpan.FromMilliseconds(150), TimeSpan.FromMilliseconds(150)));
        var cancelled = wallets.Send("a", new SmrCommand(new CancelPayment(), isVoid ? "idle" : "new", isVoid ? 2 : 1), leader);
        world.RunFor(TimeSpan.FromMilliseconds(200));
        Assert.False(cancelled.IsCompleted);
        Assert.Empty(wallets.Release.Decided);
        Assert.IsType(isVoid ? typeof(SmrUnknownOutcomeException) : typeof(bool), wallets.Await(cancelled));

        wallets.AssertPayments("a", isVoid ? [9] : []);
    });

    [Fact]
    public void Guids_and_timers_of_both_handlers_are_the_same_on_all_replicas_and_exist_once() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);

        var drawn = wallets.Region.Ask<Guid[]>("a", new Draw());
        wallets.Deploy(new WalletRelease());

        Assert.Equal(3, drawn.Distinct().Count());
        Assert.All(wallets.Region.Nodes, node =>
            Assert.Equal(drawn, wallets.Region.Ask<Guid[]>("a", new SmrQuery(new GetGuids(), ReadConsistency.Local), node)));
        wallets.AssertPayments("a", 1, 2);
        wallets.AssertHealthy();
    });

    [Fact]
    public void Command_that_a_follower_does_not_handle_is_rejected_until_all_are_upgraded() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, aggregate: new WalletRelease { HandlesTip = false }.Props);
        wallets.Deploy(new WalletRelease { HasTips = true }, "n1");
        wallets.MakeLeader("n1");

        var replies = new object[] { new Pay(1), new Tip(2), new Pay(3) }.Select(command => wallets.Send("a", command, "n1")).ToList();

        var rejected = Assert.IsType<SmrRejectedException>(wallets.Await(replies[1]));
        Assert.Equal(SmrRejection.NotYetHandled, rejected.Reason);
        Assert.Contains("is not handled here", rejected.Message, StringComparison.Ordinal);
        Assert.Equal(4, wallets.Await(replies[2]));
        wallets.AssertHealthy();

        wallets.Deploy(wallets.Release, "n2");
        wallets.Deploy(wallets.Release, "n3");
        wallets.Region.Ask<int>("a", new Tip(2));
        wallets.AssertPayments("a", 1, 3, 2);
    });

    [Fact]
    public void New_event_is_served_once_the_follower_that_objected_stays_down() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, aggregate: new WalletRelease { HandlesTip = false }.Props);
        wallets.Deploy(new WalletRelease { HasTips = true }, "n1", "n2");
        wallets.MakeLeader("n1");
        Assert.IsType<SmrRejectedException>(wallets.Await(wallets.Send("a", new Tip(1), "n1")));

        wallets.Region.Kill("n3");
        world.RunFor(TimeSpan.FromSeconds(70));

        wallets.Region.Ask<int>("a", new Tip(2), "n1");
        wallets.Region.Start("n3");
        world.RunFor(TimeSpan.FromSeconds(10));
        wallets.AssertPayments("a", 2);
    });

    [Fact]
    public void New_event_waits_for_the_answers_of_a_slow_majority_and_stops_no_follower() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, "group.request-timeout = 60 s", new WalletRelease { HandlesTip = false }.Props);
        wallets.Deploy(new WalletRelease { HasTips = true }, "n1");
        wallets.MakeLeader("n1");

        world.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(250)));
        var transaction = Smr.Get(world["n1"].System).Transaction().Execute("orders", "a", new Tip(2));
        var result = world.RunUntil(transaction.Commit(), TimeSpan.FromMinutes(2));

        world.RunFor(TimeSpan.FromSeconds(2));
        wallets.AssertHealthy();
        Assert.Contains("has no handler", result.Detail, StringComparison.Ordinal);
        wallets.AssertPayments("a");
    });

    [Fact]
    public void Event_handler_that_changes_without_a_version_is_reported_and_a_rollback_heals_it() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);
        wallets.Region.Ask<int>("a", new Pay(10));
        var follower = wallets.Follower;

        wallets.Deploy(new WalletRelease { Fee = 1 }, follower);

        var status = wallets.Region.StatusOf(1, follower);
        Assert.False(status.IsHealthy);
        Assert.Contains($"Applying {nameof(Paid)} to the aggregate \"a\"", status.Fault, StringComparison.Ordinal);
        Assert.Equal(15, wallets.Region.Ask<int>("a", new Pay(5), wallets.Leader));

        wallets.Deploy(new WalletRelease(), follower);
        wallets.AssertHealthy();
        wallets.AssertPayments("a", 10, 5);
    });

    [Fact]
    public void Acceptance_fails_with_the_cause_if_an_event_handler_throws() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);
        wallets.Region.Ask<int>("a", new Pay(10));
        var follower = wallets.Follower;
        wallets.Deploy(new WalletRelease { IsBroken = true }, follower);
        var member = wallets.Region.StatusOf(1, follower).Members.Single(one => one.Name == follower);

        var accepted = world.RunUntil(
            Smr.Get(world[follower].System).Client("orders.1").AcceptChangedResults(member), TimeSpan.FromMinutes(2));

        Assert.Equal(SmrOutcome.Rejected, accepted.Outcome);
        Assert.Contains("The handler is broken.", accepted.Detail, StringComparison.Ordinal);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Contains("stopped applying", wallets.Region.StatusOf(1, follower).Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Decision_larger_than_an_entry_is_applied_whole_at_the_index_that_its_handler_saw() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);

        var index = wallets.Region.Ask<long>("a", new PayMany(400));

        var status = wallets.Region.StatusOf(1, wallets.Leader);
        Assert.Equal(status.AppliedIndex, index);
        Assert.Equal(index + 1, wallets.Region.Ask<long>("a", new GetIndex()));
        wallets.Deploy(new WalletRelease());
        wallets.AssertPayments("a", [.. Enumerable.Repeat(1, 400)]);
        Assert.Equal(400, wallets.Region.Events().Count);
    });

    [Fact]
    public void Decision_that_cannot_fit_in_the_log_fails_and_names_the_limit() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, "group.raft.max-uncommitted-bytes = 400000");

        var failure = Assert.Throws<SmrCommandFailedException>(() => wallets.Region.Ask<long>("a", new PayMany(400)));

        Assert.Contains("raft.max-uncommitted-bytes", failure.Message, StringComparison.Ordinal);
        wallets.AssertPayments("a");
    });
}
