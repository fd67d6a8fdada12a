using Akka.Smr.Aggregates.Model;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>Asynchronous command handlers, on simulated nodes.</summary>
[Trait("Category", "Slow")]
public sealed class CommandAsyncWorldTests
{
    private const string LongTimeout = "group.request-timeout = 2 m";

    [Fact]
    public void Waiting_handlers_hold_back_only_the_commands_of_their_own_aggregates() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, $"{LongTimeout}\ngroup.max-inflight-batches = 2");
        var node = wallets.Follower;
        List<Task<object>> waiting = [];
        foreach (var id in new[] { "a", "b", "c", "d" })
        {
            waiting.Add(wallets.Send(id, new PayIfApproved(id), node));
            world.RunFor(TimeSpan.FromMilliseconds(20));
        }

        var later = wallets.Send("a", new Pay(3), node);
        var other = wallets.Send("other", new Pay(8), node);
        world.RunFor(TimeSpan.FromMilliseconds(100));
        Assert.True(other.IsCompleted);
        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.False(wallets.Region.StatusOf(1, wallets.Leader).IsAsleep);
        wallets.AssertPayments("a");

        Assert.Equal(["a", "b", "c", "d"], wallets.Release.Approvals.Select(static run => run.Approval));
        wallets.Release.Approvals.ForEach(static run => run.Amount.SetResult(40));
        Assert.Equal(["a has 40", "b has 40", "c has 40", "d has 40"], waiting.Select(wallets.Await));
        Assert.Equal(43, wallets.Await(later));

        // The proxy has sent nothing twice, and the timer that was started after the await fires once.
        Assert.Equal(4, wallets.Release.Approvals.Count);
        world.RunFor(TimeSpan.FromMinutes(2));
        wallets.AssertPayments("a", 40, 3, 1);
    });

    [Fact]
    public void Handler_gets_the_committed_state_after_earlier_commands() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);
        var leader = wallets.Leader;

        _ = wallets.Send("a", new Pay(5), leader);
        _ = wallets.Send("a", new PayIfApproved("x"), leader);
        world.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(5, Assert.Single(wallets.Release.Approvals).Balance);
    });

    [Fact]
    public void Handler_that_exceeds_its_timeout_is_cancelled_and_its_late_result_is_ignored() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, "group.command-async-timeout = 1 s");
        var slow = wallets.Send("a", new PayIfApproved("x"), "n1");
        var next = wallets.Send("a", new Pay(2), "n1");

        var failure = Assert.IsType<SmrCommandFailedException>(wallets.Await(slow));
        Assert.Contains("PayIfApproved did not complete within 1 s", failure.Message, StringComparison.Ordinal);
        Assert.Equal(2, wallets.Await(next));
        var run = Assert.Single(wallets.Release.Approvals);
        Assert.True(run.Token.IsCancellationRequested);
        run.Amount.SetResult(40);
        world.RunFor(TimeSpan.FromMinutes(2));
        wallets.AssertPayments("a", 2);
    });

    [Fact]
    public void Exception_after_an_await_fails_only_its_command() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world);
        var reply = wallets.Send("a", new PayIfApproved("x"), "n1");
        world.RunFor(TimeSpan.FromSeconds(1));

        wallets.Release.Approvals[0].Amount.SetException(new IOException("The database is down."));

        Assert.Contains(
            "database is down", Assert.IsType<SmrCommandFailedException>(wallets.Await(reply)).Message, StringComparison.Ordinal);
        Assert.Equal(2, wallets.Region.Ask<int>("a", new Pay(2)));
    });

    [Fact]
    public void New_leader_runs_the_handler_again_and_only_its_result_counts() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, LongTimeout);
        var follower = wallets.Follower;
        var reply = wallets.Send("a", new PayIfApproved("x"), follower);
        world.RunFor(TimeSpan.FromSeconds(1));

        wallets.MakeLeader(follower);

        // The region returns the leadership to the preferred node, which is one more change.
        world.RunFor(TimeSpan.FromSeconds(10));
        var runs = wallets.Release.Approvals;
        Assert.Equal([true, true, false], runs.Select(static run => run.Token.IsCancellationRequested));
        runs.ForEach(run => run.Amount.SetResult(run.Token.IsCancellationRequested ? 1000 : 40));
        Assert.Equal("a has 40", wallets.Await(reply));
        wallets.AssertPayments("a", 40);
    });

    [Fact]
    public void Result_is_discarded_if_the_slice_has_left_and_returned_meanwhile() => SimulatedWorld.Run(1, world =>
    {
        var wallets = new WalletRegion(world, LongTimeout);
        var region = wallets.Region;
        var id = Enumerable.Range(0, 100).Select(static number => $"w{number}").First(static one => Slices.Of(one) > Slices.Count * 3 / 4);
        var reply = wallets.Send(id, new PayIfApproved("x"), "n1");
        world.RunFor(TimeSpan.FromSeconds(1));

        region.RunAdmin(static client => client.Split(1));
        Assert.Equal(2, region.Until(static plan => !plan.IsMoving, TimeSpan.FromSeconds(40)).Slices[Slices.Of(id)]);
        Assert.Equal(5, region.Ask<int>(id, new Pay(5), "n2"));
        region.RunAdmin(static client => client.Merge(2, into: 1));
        region.Until(static plan => !plan.IsMoving, TimeSpan.FromSeconds(40));
        for (var run = 0; !reply.IsCompleted; run++, world.RunFor(TimeSpan.FromSeconds(1)))
            wallets.Release.Approvals[run].Amount.SetResult(run == 0 ? 1000 : 40);

        Assert.Equal($"{id} has 45", wallets.Await(reply));
        wallets.AssertPayments(id, 5, 40);
    });
}
