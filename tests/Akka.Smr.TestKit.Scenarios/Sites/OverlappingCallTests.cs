using Akka.Smr.Clients.Recovery;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>A switch-over or promotion begins before an earlier one has finished.</summary>
public sealed class OverlappingCallTests
{
    private static readonly PromotionOptions WholeLogs = Confirmed with { AcceptInconsistentCut = true };

    [Fact]
    public void Switch_over_that_is_reversed_while_it_catches_up_stops() => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        var forward = sites.Site("w1").SwitchOver();
        sites.AwaitRole(West, SiteRole.TakingOver);
        Array.ForEach(West, node => sites.World[node].Disk.Stall());
        var late = sites["e1"].Execute<int>(new Note(2));
        sites.AwaitRole(East, SiteRole.HandingOver);
        sites.World.RunFor(TimeSpan.FromMilliseconds(500));
        sites.World["e3"].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(500));
        sites.World["w1"].Pause();
        Array.ForEach(West, node => sites.World[node].Disk.Resume());

        var back = sites.Site("e1").SwitchOver();
        sites.AwaitRole(["w2", "w3"], SiteRole.HandingOver);
        sites.World["w1"].Resume();

        Assert.Contains("has taken over", sites.Rejection(forward), StringComparison.Ordinal);
        sites.Await(back);
        Assert.True(sites.Await(late).IsDone);
        sites.Write("e1", 3, 1);
        sites.AwaitNotes([.. East, .. West], [1, 2, 3]);
    });

    /// <summary>The second call reserves its term after the first has, and before the first step of the first has arrived.</summary>
    [Fact]
    public void One_of_two_opposed_switch_overs_succeeds() => Run(1, sites =>
    {
        InterruptSwitchOvers(sites, "w1");
        sites.Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(100)));
        var first = sites.Site("w1").SwitchOver();
        sites.World.RunFor(TimeSpan.FromMilliseconds(250));

        var second = sites.Site("e1").SwitchOver();

        sites.World.RunUntil(() => first.IsCompleted && second.IsCompleted, Long);
        Assert.True(first.IsCompletedSuccessfully || second.IsCompletedSuccessfully, $"{first.Exception} {second.Exception}");
        sites.Write(second.IsCompletedSuccessfully ? "e1" : "w1", 2, 1);
        sites.AwaitNotes([.. East, .. West], [1, 2]);
    });

    /// <summary>Such a replica could confirm that its group is in place, and then move it away for an earlier call.</summary>
    [Theory]
    [InlineData(0, 3)]
    [InlineData(1, 0)]
    public void Replica_answers_a_request_to_move_only_if_it_knows_the_term_of_the_call(int term, int answers) => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        var request = new RecoveryRequest(Notes, RecoveryStep.Move) { Round = (ulong)term };

        var survey = new GroupRecovery(sites["e1"], null, CancellationToken.None)
            .Survey(request, [.. East.Select(static node => SimulatedGroup.AddressOf(node))], static _ => true);

        Assert.Equal(answers, sites.Await(survey).Count);
    });

    [Fact]
    public void Interrupted_reversal_can_be_repeated() => Run(1, sites =>
    {
        InterruptSwitchOvers(sites, "w1", "e1");

        sites.Await(sites.Site("e2").SwitchOver());

        sites.Write("e1", 2, 1);
        sites.AwaitNotes([.. East, .. West], [1, 2]);
    });

    /// <summary>
    /// The pause begins while the replies to its first or second survey are in transit. Its clock is ahead. The seed decides what e1
    /// handles first. If that is the survey's timeout, the call is rejected for the missing replies instead.
    /// </summary>
    [Theory]
    [InlineData(150)]
    [InlineData(350)]
    public void Paused_reversal_does_not_undo_a_promotion(int milliseconds) => Run(2, sites =>
    {
        InterruptSwitchOvers(sites, "w1");
        sites.Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(100)));
        sites.World["e1"].Clock.Skew(TimeSpan.FromMinutes(10));
        var back = sites.Site("e1").SwitchOver();
        sites.World.RunFor(TimeSpan.FromMilliseconds(milliseconds));
        sites.World["e1"].Pause();
        sites.Await(sites.Site("w1").Promote(WholeLogs));
        sites.Write("w1", 2, 1);

        sites.World["e1"].Resume();

        Assert.Contains("has taken over", sites.Rejection(back), StringComparison.Ordinal);
        sites.AwaitRole(East, SiteRole.Halted);
        Assert.Equal([1, 2], sites.Read("w1"));
    });

    /// <summary>The seed decides what w1 handles first. If the promotion's record reaches the reversal, that call stops too.</summary>
    [Fact]
    public void Promotion_stops_if_a_reversal_has_reserved_a_later_term() => Run(4, sites =>
    {
        InterruptSwitchOvers(sites, "w1");
        sites.Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(100)));
        var promotion = sites.Site("w1").Promote(WholeLogs);
        PauseOnceReserved("w1", "e2");
        var back = sites.Site("e1").SwitchOver();
        PauseOnceReserved("e1", "w2");

        sites.World["w1"].Resume();

        Assert.Contains("has taken over", sites.Rejection(promotion), StringComparison.Ordinal);
        sites.World["e1"].Resume();
        sites.Await(back);
        sites.Write("e1", 2, 1);
        sites.AwaitNotes([.. East, .. West], [1, 2]);

        void PauseOnceReserved(string caller, string peer)
        {
            var site = SiteContext.Of(sites.World[peer].System);
            var before = site.Stored!.ReservedTerm;
            sites.World.RunUntil(() => site.Stored!.ReservedTerm > before, Long);
            sites.World[caller].Pause();
        }
    });

    [Fact]
    public void Second_promotion_does_not_stop_the_site_that_the_first_has_promoted() => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Crash(East);
        var first = sites.Site("w1").Promote(Confirmed);
        sites.World.RunFor(TimeSpan.FromMilliseconds(1500));

        var second = sites.Site("w2").Promote(Confirmed);

        Assert.Contains("has taken over", sites.Rejection(second), StringComparison.Ordinal);
        sites.Await(first);
        sites.Write("w3", 2, 1);
        Assert.Equal([1, 2], sites.Read("w1"));
    });

    [Theory]
    [InlineData("w1")]
    [InlineData("w1", "e1")]
    public void Site_that_crashed_in_a_switch_over_asks_the_other_before_it_answers(params string[] callers) => Run(1, sites =>
    {
        InterruptSwitchOvers(sites, callers);
        sites.Crash(East);
        sites.Await(sites.Site("w1").Promote(WholeLogs));
        sites.Write("w1", 2, 1);
        var late = sites.Link.Partition();

        sites.Start(East);
        var query = sites["e1"].Query<int[]>(new GetNotes());

        // A link needs up to a second to recover, and the nodes wait only for site.timeout.
        sites.World.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(SiteRole.Starting, sites.Site("e1").Role);
        late.Heal();
        sites.AwaitRole(East, SiteRole.Halted);
        Assert.False(sites.Await(query).IsDone);
    });

    [Fact]
    public void Reversal_finds_the_leader_although_a_replica_has_missed_the_move() => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        sites.Crash("e1");
        sites.Write("e2", 2, 1);
        using var cancellation = new CancellationTokenSource();
        var forward = sites.Site("w1").SwitchOver(cancellationToken: cancellation.Token);
        while (!forward.IsCompleted && West.All(node => sites.Await(sites[node].Status()).Role != "Leader"))
            sites.World.RunFor(TimeSpan.FromMilliseconds(1));
        cancellation.Cancel();
        sites.Start("e1");
        sites.AwaitRole(East, SiteRole.HandingOver);

        sites.Await(sites.Site("e2").SwitchOver());

        sites.Write("e1", 3, 1);
        Assert.Equal([1, 2, 3], sites.Read("e1"));
    });

    /// <summary>Writes the first note. Each caller then begins a switch-over, which is cancelled after its first step.</summary>
    private static void InterruptSwitchOvers(SiteWorld sites, params string[] callers)
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        Array.ForEach(callers, sites.InterruptSwitchOver);
    }
}
