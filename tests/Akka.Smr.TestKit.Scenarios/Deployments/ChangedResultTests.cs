using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Tests deployments whose code computes other results than were acknowledged, and the remedies.</summary>
public sealed class ChangedResultTests
{
    private static readonly long[] StrictAmounts = [.. Deployment.Amounts.Where(amount => amount <= 1000)];

    [Fact]
    public void Two_updated_followers_stop_while_the_leader_serves_and_a_rollback_heals_them() => SimulatedWorld.Run(1, world =>
    {
        var wallets = Deployment.Funded(world);
        var (leader, followers) = (wallets.Leader, wallets.Followers);

        // A replica stores its events a second after it has applied them, and a spare follower applies them last.
        world.RunFor(TimeSpan.FromSeconds(1));
        var stored = followers.Select(wallets.Stored).ToArray();
        Assert.All(stored, Assert.NotEmpty);

        foreach (var follower in followers)
        {
            wallets.Redeploy(Wallet.Strict, follower);
            var status = wallets.AwaitDiverged(follower);
            Assert.False(status.IsHealthy);
            Assert.Contains(typeof(TopUp).FullName!, status.Fault);
        }

        Assert.Equal(5127, wallets.TopUp(followers[0], 7));
        Assert.Equal(5127, wallets.Await(wallets.Client(followers[1]).Query<long>(new GetFunds())).Value);
        Assert.Empty(wallets.LocalEvents(followers[0]));
        Assert.False(wallets.Await(wallets.Client(followers[0]).TakeSnapshot()).IsDone);
        Assert.Equal(leader, wallets.Leader);
        wallets.AwaitStatus(leader, status => status.SnapshotIndex > 0);
        Assert.Equal(stored, followers.Select(wallets.Stored));

        wallets.Redeploy(Wallet.Generous, followers);

        Assert.All(followers, follower => Assert.Equal(5127, wallets.LocalFunds(follower)));
        Assert.All(followers, follower => Assert.Equal([.. Deployment.Amounts, 7], wallets.LocalEvents(follower)));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Nodes_restarted_together_with_changed_code_serve_nothing_until_the_rollback(int members) => SimulatedWorld.Run(2, world =>
    {
        var wallets = Deployment.Funded(world, members: members);
        wallets.Redeploy(Wallet.Strict, wallets.Group.Members);

        List<object> answers = [];
        for (var i = 0; i < 300; i++)
        {
            var consistency = i % 2 == 0 ? ReadConsistency.Local : ReadConsistency.Linearizable;
            wallets.Group.Ask("n1", new SmrQuery(new GetFunds(), consistency), answers.Add);
            world.RunFor(TimeSpan.FromMilliseconds(10));
        }

        Assert.All(wallets.Group.Members, node => wallets.AwaitDiverged(node));
        Assert.All(answers.OfType<long>(), funds => Assert.True(funds is 0 or 100, $"{funds} was never acknowledged."));
        Assert.Equal(SmrRejection.NoLeader, wallets.Await(wallets.Client("n1").ReplaceDivergedState(wallets.Member("n1"))).Rejection);

        wallets.Redeploy(Wallet.Generous, wallets.Group.Members);

        Assert.Equal(5120, wallets.LocalFunds("n1"));
    });

    [Fact]
    public void Live_follower_with_another_result_stores_and_serves_none_of_its_events() => SimulatedWorld.Run(3, world =>
    {
        var wallets = new Deployment(world);
        wallets.Group.Start();
        var (leader, follower) = (wallets.Leader, wallets.Followers[0]);
        wallets.Redeploy(Wallet.Strict, follower);
        wallets.LocalFunds(follower);
        var page = wallets.Group.Replica(follower).Ask<EventsPage>(new ReadEvents(1, 0, TimeSpan.FromSeconds(5)));

        // The first receipt covers the first command, so the others wait for the second one.
        wallets.Group.Ask<int>(leader, new DrawVoucher(), Deployment.Soon);
        foreach (var amount in Deployment.Amounts.Skip(1))
            wallets.TopUp(leader, amount);

        wallets.AwaitDiverged(follower);
        Assert.True(wallets.Await(page).Events.IsEmpty);
        Assert.Empty(wallets.Stored(follower));
    });

    [Fact]
    public void Three_different_results_leave_only_the_leader_healthy() => SimulatedWorld.Run(4, world =>
    {
        var wallets = new Deployment(world);
        var draws = 0;
        foreach (var node in wallets.Group.Members)
            wallets.Group.Start(node, Wallet.With(1000, () => ++draws));
        var leader = wallets.Leader;

        var drawn = wallets.Await(wallets.Client(leader).Execute<int>(new DrawVoucher()));

        Assert.All(wallets.Followers, follower =>
            Assert.Contains($"at entry {drawn.Index}. The command {typeof(DrawVoucher)}", wallets.AwaitDiverged(follower).Fault));
        Assert.True(wallets.StatusOf(leader).IsHealthy);
    });

    [Fact]
    public void Diverged_member_takes_the_state_of_a_quiesced_leader_on_request() => SimulatedWorld.Run(5, world =>
    {
        var wallets = Deployment.Funded(world, "akka.smr.group.raft.sleep-after = 2 s");
        var follower = wallets.Followers[0];
        wallets.AwaitStatus(wallets.Leader, status => status.IsAsleep);
        wallets.Redeploy(Wallet.Strict, follower);
        wallets.AwaitDiverged(follower);

        Assert.True(wallets.Await(wallets.Client(wallets.Leader).ReplaceDivergedState(wallets.Member(follower))).IsDone);

        Assert.Equal(5120, wallets.LocalFunds(follower));
        Assert.Equal(Deployment.Amounts, wallets.LocalEvents(follower));
        wallets.Redeploy(Wallet.Strict, follower);
        wallets.TopUp(follower, 1);
        Assert.Equal(5121, wallets.LocalFunds(follower));
        wallets.AwaitStatus(wallets.Leader, status => status.IsAsleep);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Accepted_results_replace_the_state_and_events_of_every_member(bool hasLeader) => SimulatedWorld.Run(6, world =>
    {
        var wallets = Deployment.Funded(world);
        var changed = hasLeader ? wallets.Followers : [.. wallets.Group.Members];
        wallets.Redeploy(Wallet.Strict, changed);
        var chosen = changed.Select(wallets.AwaitDiverged).ToArray().MaxBy(status => wallets.StatusOf(status.Node).LastLogIndex)!.Node;

        // The request is sent only once, so the connection to the restarted node must be up.
        wallets.AwaitStatus(chosen, status => !hasLeader || status.Leader == wallets.Group.Members.Except(changed).Single());

        var accepted = wallets.Await(wallets.Client("n1").AcceptChangedResults(wallets.Member(chosen)));

        Assert.True(accepted.IsDone, accepted.Detail);
        Assert.Equal(121, wallets.TopUp("n1", 1));
        Assert.All(wallets.Group.Members, node => Assert.Equal(121, wallets.LocalFunds(node)));
        wallets.Redeploy(Wallet.Strict, wallets.Group.Members);
        Assert.All(wallets.Group.Members, node => Assert.Equal(121, wallets.LocalFunds(node)));
        Assert.Equal([.. StrictAmounts, 1], wallets.LocalEvents(chosen));

        // Every member has replaced its outdated chunks before any read, so the accepted member is no longer needed.
        Assert.All(wallets.Group.Members, node => wallets.AwaitStatus(node, status => status.MissingEvents == 0));
        world[chosen].Kill();
        Assert.All(wallets.Group.Members.Except([chosen]), node => Assert.Equal([.. StrictAmounts, 1], wallets.LocalEvents(node)));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Leader_logs_the_receipt_of_commands_in_flight_before_it_transfers(bool isLeaving) => SimulatedWorld.Run(12, world =>
    {
        var wallets = Deployment.Funded(world);
        var leader = wallets.Leader;
        var before = wallets.StatusOf(leader);
        world.Network.Around(leader).Partition();
        var inFlight = wallets.Client(leader).Execute<long>(new TopUp(2000));
        wallets.AwaitStatus(leader, status => status.LastLogIndex > before.LastLogIndex);

        Task transfer = isLeaving ? world[leader].Leave() : wallets.Client(leader).TransferLeadership("");
        world.RunFor(TimeSpan.FromMilliseconds(50));
        world.Network.All.Heal();
        world.RunUntil(transfer, Deployment.Soon);

        Assert.Equal(7120, wallets.Await(inFlight).Value);
        var follower = wallets.Group.Members.First(node => node != leader);
        wallets.AwaitStatus(follower, status => status.CommitIndex > before.LastLogIndex + 1);
        var log = wallets.Await(wallets.Client(follower).Log(before.LastLogIndex + 1, long.MaxValue));
        Assert.Contains(log, line => line.Kind == "receipt" && line.Term == before.Term);
    });

    [Fact]
    public void Rollback_of_a_diverged_member_with_the_longest_log_gives_the_group_a_leader() => SimulatedWorld.Run(13, world =>
    {
        var wallets = Deployment.Funded(world);
        var (leader, diverged, healthy) = (wallets.Leader, wallets.Followers[0], wallets.Followers[1]);
        wallets.Redeploy(Wallet.Strict, diverged);
        wallets.AwaitDiverged(diverged);
        world[healthy].Kill();
        wallets.TopUp(leader, 1);
        world[leader].Kill();
        wallets.Group.Start(healthy, Wallet.Generous);
        Assert.Throws<InvalidOperationException>(() => wallets.Leader);

        wallets.Redeploy(Wallet.Generous, diverged);

        Assert.Equal(5121, wallets.LocalFunds(healthy));
    });

    [Fact]
    public void Acceptance_is_rejected_for_a_healthy_member_and_without_a_majority() => SimulatedWorld.Run(7, world =>
    {
        var wallets = Deployment.Funded(world);
        var (leader, follower) = (wallets.Leader, wallets.Followers[0]);
        Assert.Contains("has not diverged", wallets.Await(wallets.Client(leader).AcceptChangedResults(wallets.Member(leader))).Detail);
        wallets.Redeploy(Wallet.Strict, follower);
        wallets.AwaitDiverged(follower);
        world.Network.Around(follower).Partition();

        var accepted = wallets.Await(wallets.Client(follower).AcceptChangedResults(wallets.Member(follower)));

        Assert.Equal(SmrOutcome.Rejected, accepted.Outcome);
        Assert.Contains("did not become the leader", accepted.Detail);
        world.Network.All.Heal();
        wallets.AwaitStatus(follower, status => status.Fault?.Contains("stopped applying", StringComparison.Ordinal) == true);
        Assert.Equal(5120, wallets.LocalFunds(leader));
    });

    [Theory]
    [InlineData(true, 8UL)]
    [InlineData(true, 26UL)]
    [InlineData(false, 8UL)]
    public void Orderly_stop_saves_the_state_so_that_changed_code_replays_nothing(bool isAllAtOnce, ulong seed) =>
        SimulatedWorld.Run(seed, world => StopAndChangeCode(world, isAllAtOnce));

    [Fact]
    public void Receipts_are_logged_at_most_every_100_ms_and_never_by_an_idle_group() => SimulatedWorld.Run(9, world =>
    {
        var wallets = Deployment.Funded(world);
        var leader = wallets.Leader;
        var (before, start) = (wallets.StatusOf(leader).LastLogIndex, world.Now);
        for (var i = 0; i < 200; i++)
            wallets.Group.Ask<int>(leader, new DrawVoucher(), Deployment.Soon);
        var intervals = (world.Now - start).TotalMilliseconds / 100;
        world.RunFor(TimeSpan.FromSeconds(1));

        var log = wallets.Await(wallets.Client(leader).Log(before + 1, long.MaxValue));
        Assert.InRange(log.Count(line => line.Kind == "receipt"), 2, intervals + 2);
        Assert.Equal("receipt", log[^1].Kind);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(log[^1].Index, wallets.StatusOf(leader).LastLogIndex);
    });

    [Fact]
    public void Digest_interval_of_zero_disables_receipts() => SimulatedWorld.Run(10, world =>
    {
        var wallets = Deployment.Funded(world, "akka.smr.group.digest-interval-entries = 0", members: 1);

        Assert.DoesNotContain(wallets.Await(wallets.Client("n1").Log(1, long.MaxValue)), line => line.Kind == "receipt");
        Assert.Equal(Deployment.Amounts, wallets.LocalEvents("n1"));
    });

    [Fact]
    public void Historical_query_fails_if_its_replay_has_another_result() => SimulatedWorld.Run(11, world =>
    {
        var wallets = new Deployment(world, members: 1);
        var draws = 0;
        wallets.Group.Start("n1", Wallet.With(1000, () => ++draws));
        var drawn = wallets.Await(wallets.Client("n1").Execute<int>(new DrawVoucher()));
        world.RunFor(TimeSpan.FromSeconds(1));

        var past = wallets.Await(wallets.Client("n1").Query<long>(new GetFunds(), new StateAt(drawn.Index)));

        Assert.Contains($"Entry {drawn.Index} cannot be replayed", past.Detail);
        Assert.True(wallets.StatusOf("n1").IsHealthy);
    });

    private static void StopAndChangeCode(SimulatedWorld world, bool isAllAtOnce)
    {
        var wallets = Deployment.Funded(world);
        wallets.TopUp("n1", 2000);
        wallets.TopUp("n1", 2000);

        foreach (var nodes in wallets.Group.Members.Chunk(isAllAtOnce ? 3 : 1))
        {
            foreach (var leaving in nodes.Select(node => world[node].Leave()).ToArray())
                world.RunUntil(leaving, Deployment.Soon);
            world.RunUntil(() => nodes.All(node => world[node].State == NodeState.Down), Deployment.Soon);
            foreach (var node in nodes)
                wallets.Group.Start(node, Wallet.Strict);
            Assert.All(nodes, node => Assert.Equal(9120, wallets.LocalFunds(node)));
        }
    }
}
