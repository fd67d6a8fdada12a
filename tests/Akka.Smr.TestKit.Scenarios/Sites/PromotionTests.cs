using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>The standby replaces a lost primary.</summary>
public sealed class PromotionTests
{
    [Fact]
    public void Promotion_keeps_the_commands_up_to_the_announced_cut_and_takes_new_ones() => Run(1, sites =>
    {
        var kept = sites.Write("e1", 1, 5);
        sites.AwaitNotes(West, Enumerable.Range(1, 5));
        sites.Link.Partition();
        var lost = sites.Write("e1", 6, 1);
        sites.Crash(East);

        var plan = sites.Await(sites.Site("w2").InspectPromotion());
        var report = sites.Await(sites.Site("w2").Promote(Confirmed));

        Assert.Equal((null, true, false), (plan.Obstacle, plan.HasConsistentCut, plan.IsOtherSiteReachable));
        Assert.Equal((plan.CutAt, plan.Groups[0]), (report.CutAt, report.Groups[0]));
        Assert.InRange(report.Groups[0].Index, kept, lost - 1);
        sites.Write("w3", 7, 1);
        Assert.Equal([1, 2, 3, 4, 5, 7], sites.Read("w1"));
        Assert.Equal(West, sites.Await(sites["w1"].Status()).Members.Select(static member => member.Name).Order());
    });

    [Fact]
    public void Plan_does_not_report_a_loading_group_as_lost() => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Crash([.. East, .. West]);
        Array.ForEach(West, node => sites.World[node].Disk.ReadLatency = Latency.Of(TimeSpan.FromSeconds(3)));
        sites.Start(West);
        sites.AwaitRole(West, SiteRole.Standby);

        var plan = sites.Await(sites.Site("w1").InspectPromotion());

        Assert.Contains("still reading their storage", plan.Obstacle, StringComparison.Ordinal);
        Assert.DoesNotContain(plan.Warnings, static warning => warning.Contains("no data", StringComparison.Ordinal));
        sites.Until(() => sites.Site("w1").InspectPromotion(), static later => later.Obstacle is null);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        Assert.Equal([1], sites.Read("w1"));
    });

    [Fact]
    public void Plan_does_not_report_a_group_as_lost_whose_replicas_have_not_started() => Run(
        1,
        sites =>
        {
            sites.Write("e1", 1, 1, group: Copies);
            sites.AwaitNotes(West, [1], Copies);
            sites.World.RunFor(TimeSpan.FromSeconds(1));
            sites.Crash([.. East, .. West]);
            sites.Groups = [Notes];
            sites.Start(West);
            sites.AwaitRole(West, SiteRole.Standby);

            var plan = sites.Until(() => sites.Site("w1").InspectPromotion(), static later => later.Obstacle is null);

            Assert.False(plan.HasConsistentCut);
            Assert.DoesNotContain(plan.Warnings, static warning => warning.Contains("no data", StringComparison.Ordinal));
            Assert.Contains(plan.Warnings, static warning => warning.Contains("copies have not started", StringComparison.Ordinal));
        },
        groups: [Notes, Copies]);

    [Fact]
    public void Promotion_without_the_confirmation_or_without_a_majority_changes_nothing() => Run(2, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);

        Assert.Contains("OtherSiteIsStopped", sites.Rejection(sites.Site("w1").Promote(new PromotionOptions())), StringComparison.Ordinal);
        Assert.Contains("already the primary", sites.Rejection(sites.Site("e1").Promote(Confirmed)), StringComparison.Ordinal);
        sites.Crash("w2", "w3");
        Assert.Contains("Start w2, w3", sites.Rejection(sites.Site("w1").Promote(Confirmed)), StringComparison.Ordinal);

        sites.Write("e1", 2, 1);
        sites.AwaitNotes(["w1"], [1, 2]);
    });

    [Fact]
    public void Standby_that_restarts_after_the_loss_is_promoted_with_its_cut_and_stays_the_primary() => Run(3, sites =>
    {
        sites.Write("e1", 1, 3);
        sites.AwaitNotes(West, [1, 2, 3]);
        sites.Crash([.. East, .. West]);

        sites.Start("w2", "w3");
        sites.AwaitNotes(["w2", "w3"], [1, 2, 3]);
        Assert.Contains(
            sites.Await(sites.Site("w3").InspectPromotion()).Warnings,
            static warning => warning.Contains("tolerate fewer failures", StringComparison.Ordinal));
        Assert.True(sites.Await(sites.Site("w3").Promote(Confirmed)).IsConsistent);
        sites.Crash("w2", "w3");
        sites.Start("w2", "w3");

        sites.Write("w2", 4, 1);
        Assert.Equal([1, 2, 3, 4], sites.Read("w3"));
    });

    /// <summary>Test 3 of the design, without a lease.</summary>
    [Fact]
    public void Old_site_halts_before_it_acknowledges_anything_keeps_its_data_and_can_become_the_standby() => Run(4, sites =>
    {
        sites.Write("e1", 1, 2);
        sites.AwaitNotes(West, [1, 2]);
        sites.Link.Partition();
        var lost = sites.Write("e1", 3, 1);
        sites.Crash(East);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Write("w1", 4, 1);
        sites.Link.Heal();

        sites.Start(East);
        var results = East.Select(node => sites[node].Execute<int>(new Note(99))).ToList();

        Assert.All(results, result => Assert.Equal(SmrOutcome.Rejected, sites.Await(result).Outcome));
        sites.AwaitRole(East, SiteRole.Halted);
        sites.Link.Partition();
        sites.Crash(East);
        sites.Start(East);
        var halted = East.Select(node => sites.Until(() => sites[node].Status(), static one => one.FaultKind == ReplicaFault.Superseded));
        Assert.True(halted.Max(static status => status.LastLogIndex) >= lost);
        Assert.Equal(SmrRejection.NotPrimary, sites.Await(sites["e1"].Query<int[]>(new GetNotes(), ReadConsistency.Local)).Rejection);

        sites.Link.Heal();
        sites.AwaitStatus("e1", static status => status.Nodes.All(static node => node.Role is not null));
        Assert.Contains("discards", sites.Rejection(sites.Site("e1").Rejoin(discardLostCommands: false)), StringComparison.Ordinal);
        sites.Await(sites.Site("e1").Rejoin(discardLostCommands: true));
        sites.AwaitNotes(East, [1, 2, 4]);
        sites.Await(sites.Site("e2").SwitchOver());
        sites.Write("e3", 5, 1);
        sites.AwaitNotes([.. East, .. West], [1, 2, 4, 5]);
    });

    [Fact]
    public void Old_site_that_was_only_unreachable_halts_on_contact() => Run(5, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Link.Partition();
        sites.Await(sites.Site("w1").Promote(Confirmed));

        sites.Link.Heal();

        sites.AwaitRole(East, SiteRole.Halted);
        Assert.All(East, node => Assert.Equal(ReplicaFault.Superseded, sites.Await(sites[node].Status()).FaultKind));
        Assert.Equal(SmrRejection.NotPrimary, sites.Await(sites["e1"].Execute<int>(new Note(2))).Rejection);
    });

    [Fact]
    public void Old_site_that_returns_with_empty_storage_does_not_bootstrap() => Run(6, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Wipe(East);
        sites.Await(sites.Site("w1").Promote(Confirmed));

        sites.Start(East);
        sites.AwaitRole(East, SiteRole.Halted);
        sites.Await(sites.Site("e3").Rejoin(discardLostCommands: true));

        sites.AwaitNotes(East, [1]);
    });

    [Fact]
    public void Effects_do_not_run_at_the_standby_and_wait_for_resume_after_a_promotion() => Run(7, sites =>
    {
        sites.Until(() => sites["e1"].Execute<int>(new StartCall(), "call", 1), static result => result.IsDone);
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Crash(East);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Write("w1", 2, 1);
        sites.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.DoesNotContain(sites.Calls, static call => West.Contains(call.Node));

        sites.Await(sites.Site("w2").Resume());

        sites.World.RunUntil(() => West.Contains(sites.Calls[^1].Node), Long);
        Assert.Equal(sites.Calls[0].Call.Key, sites.Calls[^1].Call.Key);
    });

    [Fact]
    public void Primary_that_is_lost_while_the_standby_replaces_its_state_leaves_the_previous_cut() => Run(
        8,
        sites =>
        {
            sites.Write("e1", 1, 2);
            sites.Write("e1", 1, 2, group: Copies);
            sites.AwaitNotes(West, [1, 2]);
            sites.AwaitNotes(West, [1, 2], Copies);
            sites.Link.Partition();
            sites.World.RunFor(TimeSpan.FromSeconds(10));
            sites.Write("e1", 3, 60);
            sites.Write("e1", 3, 60, group: Copies);

            sites.Link.Heal();
            sites.World.RunUntil(
                () => Protocol.Sites.SiteContext.Of(sites.World["w1"].System).Local.Replicas.Values.Any(
                    static replica => replica.Floor > 30),
                Long);
            sites.Crash(East);
            sites.World.RunFor(TimeSpan.FromSeconds(5));

            Assert.True(sites.Await(sites.Site("w1").Promote(Confirmed)).IsConsistent);
            Assert.Equal([1, 2], sites.Read("w1"));
            Assert.Equal([1, 2], sites.Read("w1", group: Copies));
        },
        "akka.smr { site { retain-for = 0 s, cut-interval = 30 s }\n group.raft { snapshot-after-entries = 20, trailing-entries = 5 } }",
        Notes,
        Copies);

    [Fact]
    public void Promotion_without_a_consistent_cut_needs_the_operator_to_accept_that() => RunStopped(9, sites =>
    {
        sites.Start(West);
        sites.Groups = [Notes, Copies];
        sites.Start(East);
        var index = sites.Write("e1", 1, 3);
        sites.AwaitStatus("w1", status => status.Groups is [var notes] && notes.StoredIndex >= index);
        sites.Crash(East);

        Assert.Contains("AcceptInconsistentCut", sites.Rejection(sites.Site("w1").Promote(Confirmed)), StringComparison.Ordinal);
        var report = sites.Await(sites.Site("w1").Promote(Confirmed with { AcceptInconsistentCut = true }));

        Assert.Equal((false, null), (report.IsConsistent, report.CutAt));
        Assert.Equal([1, 2, 3], sites.Read("w2"));
    });

    [Fact]
    public void Halted_site_that_restarts_during_its_promotion_still_forks() => Run(10, sites =>
    {
        var options = Confirmed with { AcceptInconsistentCut = true };
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        var lost = sites.Write("w1", 2, 1);
        sites.AwaitRole(East, SiteRole.Halted);
        sites.Wipe(West);
        _ = sites.Site("e1").Promote(options);
        sites.AwaitRole(East, SiteRole.Promoting);

        sites.Crash(East);
        sites.Start(East);
        sites.World.RunFor(TimeSpan.FromSeconds(10));
        sites.Await(sites.Site("e2").Promote(options));

        Assert.True(sites.Write("e1", 3, 1) > lost);
        Assert.Equal([1, 3], sites.Read("e3"));
    });

    [Fact]
    public void Halted_site_can_be_promoted_again_if_the_new_primary_is_lost_too() => Run(10, sites =>
    {
        sites.Write("e1", 1, 2);
        sites.AwaitNotes(West, [1, 2]);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.AwaitRole(East, SiteRole.Halted);
        sites.Wipe(West);

        sites.Await(sites.Site("e1").Promote(Confirmed with { AcceptInconsistentCut = true }));

        sites.Write("e2", 3, 1);
        Assert.Equal([1, 2, 3], sites.Read("e3"));
    });
}
