using System.Text.Json;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Recovery of a group that has lost its majority, on simulated nodes.</summary>
public sealed class GroupRecoveryTests
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(3);

    [Fact]
    [Hazard(82)]
    public void Restarted_sole_survivor_keeps_every_command_event_and_session_on_its_disk() => Run(1, 3, group =>
    {
        group.Write("n1", 1, 10, padding: 20_000);
        Assert.True(group.Await(group["n3"].TakeSnapshot()).IsDone);
        var last = group.Write("n1", 11, 10, padding: 20_000);
        group.World.RunFor(Settling);
        group.Wipe("n1", "n2");
        group.Crash("n3");
        group.Start("n3");

        var plan = JsonSerializer.Deserialize<RecoveryPlan>(JsonSerializer.Serialize(group.Inspect("n3")))!;
        Assert.Equal((true, null, "n3", true), (plan.NeedsRecovery, plan.Obstacle, plan.Source, plan.MayLoseCommands));
        Assert.Equal(["n1", "n2"], plan.Missing.Select(static member => member.Name).Order());
        Assert.InRange(Assert.Single(plan.Survivors).CommitIndex, 1, last - 1);
        var refused = group.Await(group["n3"].AddMember("n1", SimulatedGroup.AddressOf("n1")));
        Assert.Contains("recover the group", refused.Detail, StringComparison.Ordinal);

        var report = group.Await(group["n3"].Recover(plan, Confirmed));
        Assert.Equal(plan.LastIndex, report.RecoveredIndex);
        Assert.InRange(last, 1, report.RecoveredIndex);
        Assert.Equal(last, group.Write("n3", 20, 1));
        Assert.True(group.Write("n3", 21, 1) > report.FirstIndex);
        Assert.Equal(report with { Members = [] }, group.Await(group["n3"].Recover(plan, Confirmed)) with { Members = [] });

        // The journal now holds records of both groups, and later only its trimmed end.
        group.Start("n1");
        group.Until(() => group["n3"].AddMember("n1", SimulatedGroup.AddressOf("n1")), static added => added.IsDone);
        group.AwaitStatus("n1", static status => status is { MissingEvents: 0, IsCountingEvents: false });
        for (var restart = 0; restart < 2; restart++)
        {
            group.Crash("n3");
            group.Start("n3");
            group.Write("n3", 22 + restart, 1);
            Assert.True(group.Await(group["n3"].TakeSnapshot()).IsDone);
        }

        Assert.Equal(Enumerable.Range(1, 23), group.Read("n1"));
        group.Crash("n3");
        Assert.Equal(Enumerable.Range(1, 21), group.Events("n1", 21).Take(21));
    });

    [Fact]
    public void Best_log_is_chosen_and_lagging_and_wiped_nodes_become_members() => Run(2, 5, group =>
    {
        group.Write("n1", 1, 3);
        group.World.RunFor(Settling);
        group.Crash("n5");
        group.Write("n1", 4, 3);
        group.World.RunFor(Settling);
        group.Wipe("n1", "n2", "n3");
        group.Start("n1", "n5");
        group.World.RunFor(Settling);

        var plan = group.Inspect("n1");
        Assert.Equal("n4", plan.Source);
        Assert.Equal([SurvivorState.Empty, SurvivorState.Running, SurvivorState.Running], plan.Survivors.Select(static one => one.State));
        var without = Assert.Throws<SmrRejectedException>(
            () => group.Await(group["n1"].Recover(plan, Confirmed with { Members = ["n5"] })));
        Assert.Contains("must include n4", without.Message, StringComparison.Ordinal);

        Assert.Equal(["n1", "n4", "n5"], group.Await(group["n1"].Recover(plan, Confirmed)).Members.Select(static member => member.Name));
        group.World.RunFor(Settling);
        group.Crash("n4");
        group.Write("n5", 7, 1);
        Assert.Equal(Enumerable.Range(1, 7), group.Read("n1"));
    });

    [Fact]
    public void Recovered_term_identifies_a_lost_command_whose_index_a_deposed_leader_has_also_used() => Run(8, 3, group =>
    {
        group.Write("n1", 1, 1);
        var deposed = group.AwaitStatus("n1", static status => status.Leader is not null).Leader!;
        string[] others = [.. group.World.Nodes.Select(static node => node.Name).Where(name => name != deposed)];
        group.Write(deposed, 2, 1);
        group.World.Network.Around(deposed).Partition();
        for (var number = 100; number < 120; number++)
            _ = group[deposed].Execute<int>(new Note(number), $"note-{number}", 1);
        var lost = group.Until(() => group[others[0]].Execute<int>(new Note(3), "note-3", 1), static result => result.IsDone);
        group.Crash(others);

        var plan = group.Inspect(deposed);
        Assert.Contains(plan.Warnings, static warning => warning.Contains("same event numbers", StringComparison.Ordinal));
        var report = group.Await(group[deposed].Recover(plan, Confirmed));

        Assert.DoesNotContain(3, group.Read(deposed));
        Assert.InRange(lost.Index, 1, report.RecoveredIndex);
        Assert.InRange(report.RecoveredTerm, 1, lost.Term - 1);
    });

    [Fact]
    public void Group_with_a_majority_or_without_the_confirmation_is_not_recovered() => Run(3, 3, group =>
    {
        group.Write("n1", 1, 1);
        group.Crash("n3");
        var plan = group.Inspect("n1");
        Assert.False(plan.NeedsRecovery);
        Assert.Throws<ArgumentException>(() => group.Await(group["n1"].Recover(plan, new() { MissingMembersAreStopped = false })));
        Assert.Throws<ArgumentException>(() => group.Await(group["n1"].InspectSurvivors(["n3:2552"])));
        var refused = Assert.Throws<SmrRejectedException>(() => group.Await(group["n1"].Recover(plan, Confirmed)));
        Assert.Equal(SmrRejection.InvalidChange, refused.Reason);
        Assert.InRange(group.Write("n1", 2, 1), 1, 100);
    });

    [Fact]
    [Hazard(95)]
    public void Old_majority_that_returns_halts_durably_and_its_proxies_follow_the_successor() => Run(4, 3, group =>
    {
        group.Write("n1", 1, 2);
        group.World.RunFor(Settling);
        group.Crash("n3");
        var lost = group.Write("n1", 3, 2);
        group.Crash("n1", "n2");
        group.Start("n3");
        Assert.InRange(group.Recover("n3").RecoveredIndex, 1, lost - 2);
        Assert.Equal(SmrOutcome.Rejected, group.Await(group["n3"].Query<int[]>(new GetNotes(), ReadBound.AtLeast(lost))).Outcome);

        group.Start("n1", "n2");
        foreach (var node in new[] { "n1", "n2" })
            group.AwaitStatus(node, static status => status.FaultKind == ReplicaFault.Superseded);
        group.Write("n1", 5, 1);
        Assert.Equal([1, 2, 5], group.Read("n2"));
        var refused = group.Await(group["n3"].AddMember("n1", SimulatedGroup.AddressOf("n1")));
        Assert.Contains("DiscardSupersededReplica", refused.Detail, StringComparison.Ordinal);

        // Without the successor, only their own storage can tell them.
        group.Crash("n1", "n2", "n3");
        group.Start("n1", "n2");
        group.World.RunFor(TimeSpan.FromSeconds(10));
        var halted = group.Await(group["n1"].Status());
        Assert.Equal(ReplicaFault.Superseded, halted.FaultKind);
        Assert.Contains("was recovered without this member", halted.Fault, StringComparison.Ordinal);
        Assert.InRange(halted.LastLogIndex, lost, lost + 100);
        Assert.False(group.Await(group["n1"].Execute<int>(new Note(6))).IsDone);
    });

    [Theory]
    [Hazard(95)]
    [InlineData(0)]
    [InlineData(700)]
    [InlineData(1100)]
    public void Recoveries_from_two_places_yield_one_successor(int delayMilliseconds) => Run(5, 4, group =>
    {
        var last = group.Write("n1", 1, 3);
        group.World.RunFor(Settling);
        group.Crash("n1", "n2");
        var plan = group.Inspect("n3");
        Assert.False(plan.MayLoseCommands);
        var first = group["n3"].Recover(plan, Confirmed);
        group.World.RunFor(TimeSpan.FromMilliseconds(delayMilliseconds));
        var second = group["n4"].Recover(plan, Confirmed);

        Assert.Equal(group.Await(first).Epoch, group.Await(second).Epoch);
        Assert.InRange(group.Await(second).RecoveredIndex, last, last + 100);
        group.Write("n3", 4, 1);
        Assert.Equal([1, 2, 3, 4], group.Read("n4"));
    });

    [Fact]
    [Hazard(95)]
    public void Of_two_successors_founded_in_separate_partitions_the_earlier_halts_when_they_meet() => Run(6, 3, group =>
    {
        group.Write("n1", 1, 1);
        group.World.RunFor(Settling);
        group.Crash("n1");
        var links = group.World.Network.Between("n2", "n3");
        links.Partition();
        Assert.True(group.Recover("n2").Epoch < group.Recover("n3").Epoch);
        links.Heal();

        group.AwaitStatus("n2", static status => status.FaultKind == ReplicaFault.Superseded);
        group.Write("n2", 2, 1);
        Assert.Equal([1, 2], group.Read("n3"));
    });

    [Fact]
    public void One_of_two_successors_halts_although_both_clocks_are_behind_the_previous_recovery() => Run(6, 5, group =>
    {
        group.Write("n1", 1, 1);
        group.World.RunFor(Settling);
        group.Crash("n1", "n2", "n3");
        group.World["n4"].Clock.Skew(TimeSpan.FromHours(1));
        group.Recover("n4");
        group.World["n4"].Clock.Skew(TimeSpan.Zero);
        group.World.RunFor(Settling);

        var links = group.World.Network.Between("n4", "n5");
        links.Partition();
        var (first, second) = (group.Recover("n4").Epoch, group.Recover("n5").Epoch);
        links.Heal();

        Assert.NotEqual(first, second);
        group.AwaitStatus(first < second ? "n4" : "n5", static status => status.FaultKind == ReplicaFault.Superseded);
    });

    [Fact]
    public void Pending_effect_waits_for_the_operator_and_keeps_its_idempotency_key() => Run(7, 3, group =>
    {
        group.Until(() => group["n1"].Execute<int>(new StartCall()), static result => result.IsDone);
        group.World.RunFor(Settling);
        group.Crash("n1", "n2");
        group.Recover("n3");
        var attempts = group.Calls.Count;
        group.World.RunFor(Long);
        Assert.Equal(attempts, group.Calls.Count);
        Assert.True(group.Await(group["n3"].Status()).IsScheduledWorkSuspended);

        Assert.True(group.Await(group["n3"].ResumeAfterRestore()).IsDone);
        group.World.RunUntil(() => group.Calls.Count > attempts, Long);
        Assert.Equal(group.Calls[0].Key, group.Calls[^1].Key);
        Assert.False(group.Await(group["n3"].Status()).IsScheduledWorkSuspended);
    });

    /// <summary>The founder is n4, whose log is longer, and n3 joins it. Each step is the start or the end of one write.</summary>
    [Theory]
    [InlineData("n3")]
    [InlineData("n4")]
    [Trait("Category", "Long")]
    public void Power_loss_at_any_write_of_a_recovery_loses_nothing(string victim)
    {
        var isOver = false;
        var step = 0;
        while (!isOver)
        {
            step += Soak.Seeds(regular: 5, soak: 1);
            Run((ulong)step, 4, group =>
            {
                group.Write("n1", 1, 2);
                group.World.RunFor(Settling);
                group.Crash("n3");
                var last = group.Write("n1", 3, 2);
                group.Wipe("n1", "n2");
                group.Start("n3");
                var plan = group.Inspect("n4");
                var recovery = group["n4"].Recover(plan, Confirmed);
                isOver = !group.RunToDiskStep(victim, step, () => recovery.IsCompleted);
                group.Crash(victim);
                group.Start(victim);

                Assert.InRange(group.Await(group["n3"].Recover(plan, Confirmed)).RecoveredIndex, last, plan.LastIndex);
                group.Write("n3", 5, 1);
                Assert.Equal([1, 2, 3, 4, 5], group.Read("n4"));
                Assert.Equal([1, 2, 3, 4, 5], group.Events("n3", 5));
            });
        }

        Assert.True(step > 8, $"The recovery took only {step} steps.");
    }
}
