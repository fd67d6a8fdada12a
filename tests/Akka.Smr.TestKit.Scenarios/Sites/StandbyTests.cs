using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>A standby follows the primary without taking part in its groups.</summary>
public sealed class StandbyTests
{
    private const string SmallLog = """
        akka.smr.site.retain-for = 0 s
        akka.smr.group { raft { snapshot-after-entries = 20, trailing-entries = 5 } }
        """;

    [Fact]
    public void Standby_serves_local_reads_and_events_and_is_no_member() => Run(1, sites =>
    {
        var index = sites.Write("e1", 1, 10);

        var bounded = sites.Await(sites["w2"].Query<int[]>(new GetNotes(), ReadBound.AtLeast(index)));
        Assert.Equal(Enumerable.Range(1, 10), bounded.Value);
        sites.AwaitNotes(West, Enumerable.Range(1, 10));
        var events = sites.Until(() => sites["w3"].ReadEvents(0), static events => events.Count == 10);
        Assert.Equal(Enumerable.Range(1, 10), events.Select(static published => ((Note)published.Event!).Number));
        var status = sites.Await(sites["w1"].Status());
        Assert.Equal(("Standby", true), (status.Role, status.IsHealthy));
        Assert.Equal(East, sites.Await(sites["e1"].Status()).Members.Select(static member => member.Name).Order());
    });

    [Fact]
    public void Standby_rejects_commands_and_linearizable_reads_and_names_the_primary() => Run(2, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);

        var command = sites.Await(sites["w1"].Execute<int>(new Note(2)));
        var query = sites.Await(sites["w1"].Query<int[]>(new GetNotes()));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotPrimary), (command.Outcome, command.Rejection));
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotPrimary), (query.Outcome, query.Rejection));
        Assert.Contains("the primary, east", command.Detail, StringComparison.Ordinal);
    });

    [Fact]
    public void Standby_without_a_primary_does_not_bootstrap_or_answer_from_its_initial_state() => RunStopped(3, sites =>
    {
        sites.Start(West);
        sites.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.False(sites.Await(sites["w1"].Query<int[]>(new GetNotes(), ReadConsistency.Local)).IsDone);
        Assert.Contains("has no data", sites.Await(sites.Site("w1").InspectPromotion()).Obstacle, StringComparison.Ordinal);
        sites.Start(East);
        sites.Write("e1", 1, 3);
        sites.AwaitNotes(West, [1, 2, 3]);
    });

    [Fact]
    public void Lag_grows_in_time_while_the_link_is_cut_and_is_reported_at_both_sites() => Run(4, sites =>
    {
        sites.Write("e1", 1, 3);
        sites.AwaitCaughtUp("e2");

        sites.Link.Partition();
        var since = sites.World.Now;
        sites.Write("e1", 4, 3);
        var lag = sites.Await(sites.Site("w2").Status()).Lag;
        Assert.True(lag >= sites.World.Now - since, $"The lag of {lag} omits the wait for the primary's nodes.");
        var cutOff = sites.AwaitStatus("w2", static status => status.Lag > TimeSpan.FromSeconds(10));
        Assert.Contains(cutOff.Problems, static problem => problem.Contains("No node of the primary", StringComparison.Ordinal));
        Assert.Contains("No node of the standby", sites.Await(sites.Site("e1").Status()).Problems[0], StringComparison.Ordinal);

        sites.Link.Heal();
        sites.AwaitCaughtUp("w2");
        sites.AwaitNotes(West, Enumerable.Range(1, 6));
    });

    [Fact]
    public void Standby_that_is_added_later_copies_the_snapshot_and_the_events() => RunStopped(
        5,
        sites =>
        {
            sites.Start(East);
            sites.Write("e1", 1, 70, padding: 3000);

            sites.Start(West);

            sites.AwaitNotes(West, Enumerable.Range(1, 70));
            sites.Until(
                () => sites["w3"].Status(), static status => status is { SnapshotIndex: > 0, MissingEvents: 0, IsCountingEvents: false });
            sites.Crash(East);
            Assert.Equal(1, ((Note)sites.Until(() => sites["w3"].ReadEvents(0), static events => events.Count > 0)[0].Event!).Number);
        },
        $"{SmallLog}\n{Alone}");

    /// <summary>Test 6 of the design. The latencies are in virtual time, and only compared with each other.</summary>
    [Fact]
    public void Link_that_is_throttled_beyond_the_retention_does_not_slow_the_primary_and_the_standby_catches_up() => Run(
        6,
        sites =>
        {
            sites.Write("e1", 1, 5);
            sites.AwaitNotes(West, Enumerable.Range(1, 5));
            var healthy = DurationOf(() => sites.Write("e1", 6, 100, padding: 500));

            sites.Link.Delay(Latency.Of(TimeSpan.FromSeconds(4)));
            sites.World.RunFor(TimeSpan.FromSeconds(10));
            var throttled = DurationOf(() => sites.Write("e1", 106, 100, padding: 500));

            Assert.InRange(throttled / healthy, 0, 1.5);
            var stored = sites.Await(sites["w1"].Status()).LastLogIndex;

            // Each late request of the standby holds the log for another timeout.
            Assert.All(East, node => sites.Until(() => sites[node].Status(), status => status.FirstLogIndex > stored + 1));
            sites.Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(40)));
            sites.AwaitNotes(West, Enumerable.Range(1, 205));

            TimeSpan DurationOf(Action writes)
            {
                var start = sites.World.Now;
                writes();
                return sites.World.Now - start;
            }
        },
        SmallLog,
        Notes,
        Copies);

    [Fact]
    public void Primary_keeps_the_entries_that_a_silent_standby_lacks_until_retain_for_has_passed() => Run(
        7,
        sites =>
        {
            var index = sites.Write("e1", 1, 5);
            sites.AwaitNotes(West, Enumerable.Range(1, 5));
            sites.Crash(West);

            sites.Write("e1", 6, 60);
            Assert.InRange(FirstRetained(), 1, index + 2);

            sites.World.RunFor(TimeSpan.FromSeconds(80));
            sites.Write("e1", 66, 30);
            Assert.True(FirstRetained() > index + 60);

            long FirstRetained() => East.Min(node =>
            {
                Assert.True(sites.Await(sites[node].TakeSnapshot()).IsDone);
                return sites.Await(sites[node].Status()).FirstLogIndex;
            });
        },
        $"{SmallLog}\nakka.smr.site.retain-for = 60 s");

    [Fact]
    public void Standby_keeps_following_when_its_first_node_and_its_source_crash() => Run(8, sites =>
    {
        sites.Write("e1", 1, 3);
        sites.AwaitNotes(West, [1, 2, 3]);

        foreach (var (lost, round) in East.Select(static (node, round) => (node, round)))
        {
            sites.Crash(lost, West[round]);
            sites.Write(East[(round + 1) % 3], 4 + round, 1);
            sites.AwaitNotes(West.Except([West[round]]), Enumerable.Range(1, 4 + round));
            sites.Start(lost, West[round]);
        }
    });

    [Fact]
    public void Group_that_only_the_primary_runs_is_reported_and_stops_the_cuts() => RunStopped(9, sites =>
    {
        sites.Start(West);
        sites.Groups = [Notes, Copies];
        sites.Start(East);
        sites.Write("e1", 1, 1);

        var status = sites.AwaitStatus("w1", static status => status.Problems.Any(
            static problem => problem.StartsWith("The primary runs copies, but", StringComparison.Ordinal)));

        Assert.Null(status.CutAt);
        Assert.False(sites.Await(sites["w1"].Query<int[]>(new GetNotes(), ReadConsistency.Local)).IsDone);
    });

    [Fact]
    public void Local_group_runs_separately_at_each_site() => Run(
        10,
        sites =>
        {
            sites.Write("e1", 1, 1, group: Copies);
            sites.Write("w1", 2, 1, group: Copies);
            sites.Write("e1", 3, 1);

            sites.AwaitNotes(West, [3]);
            Assert.Equal([1], sites.Read("e2", group: Copies));
            Assert.Equal([2], sites.Read("w2", group: Copies));
        },
        "akka.smr.site.local-groups = [copies]",
        Notes,
        Copies);

    [Fact]
    public void Standby_keeps_its_data_when_the_primary_is_wiped_and_bootstrapped_again() => Run(11, sites =>
    {
        sites.Write("e1", 1, 3);
        sites.AwaitNotes(West, [1, 2, 3]);

        sites.BootstrapEastAgain();

        sites.AwaitStatus("w1", static status => status.Problems.Any(
            static problem => problem.Contains("bootstrapped again", StringComparison.Ordinal)));
        sites.Crash(East);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        Assert.Equal([1, 2, 3], sites.Read("w2"));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Standby_follows_a_recovered_primary_by_itself_only_if_the_recovery_has_lost_nothing(bool losesCommands) => Run(12, sites =>
    {
        sites.Write("e1", 1, 3);
        sites.AwaitNotes([.. East, .. West], [1, 2, 3]);
        if (losesCommands)
        {
            sites.Crash("e3");
            sites.Write("e1", 4, 1);
            sites.AwaitNotes(West, [1, 2, 3, 4]);
        }

        sites.AwaitCaughtUp("w1");
        sites.Crash("e1", "e2");
        if (losesCommands)
            sites.Start("e3");
        var plan = sites.Until(() => sites["e3"].InspectSurvivors(), static plan => plan.Obstacle is null);
        sites.Await(sites["e3"].Recover(plan, RecoveryWorld.Confirmed));
        sites.Write("e3", 5, 1);

        if (losesCommands)
        {
            sites.AwaitStatus("w1", static status => status.Problems.Any(
                static problem => problem.Contains("was recovered up to", StringComparison.Ordinal)));
            sites.AwaitNotes(West, [1, 2, 3, 4]);
            sites.Await(sites.Site("w2").Rejoin(discardLostCommands: true));
        }

        sites.AwaitNotes(West, [1, 2, 3, 5]);
    });

    [Fact]
    public void Rejoin_after_a_recovery_with_a_clock_ahead_does_not_cover_a_later_recovery_of_another_group() => Run(12, sites =>
    {
        sites.Write("e1", 1, 1, group: Copies);
        sites.AwaitCaughtUp("w1");
        sites.Groups = [Notes];
        sites.Crash("e1", "e2");
        sites.Start("e1", "e2");
        sites.World["e3"].Clock.Skew(TimeSpan.FromHours(1));
        var rejoined = Recover(sites["e3", Copies]);
        sites.World["e3"].Clock.Skew(TimeSpan.FromHours(-1));
        sites.Write("e3", 2, 1, group: Copies);
        sites.AwaitNotes(West, [1, 2], Copies);
        sites.Await(sites.Site("w2").Rejoin(discardLostCommands: true));
        sites.Crash("e1", "e2");

        // The caller belongs to no site.
        var outsider = sites.World.AddNode("tool", SimulatedGroup.NodeSettings).Start();
        var settings = GroupSettings.Create(Notes, sites.World["e3"].System.Settings.Config) with { NodeName = "tool" };
        Smr.Get(outsider).StartProxy(settings);
        Assert.InRange(Recover(Smr.Get(outsider).Client(Notes)), rejoined + 1, long.MaxValue);

        long Recover(SmrClient client)
        {
            var plan = sites.Until(() => client.InspectSurvivors(), static plan => plan.Obstacle is null);
            return sites.Await(client.Recover(plan, RecoveryWorld.Confirmed)).Epoch;
        }
    }, groups: [Notes, Copies]);

    [Fact]
    public void Recovery_of_a_single_group_at_the_standby_is_refused() => Run(13, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Crash(East);

        var plan = sites.Await(sites["w1"].InspectSurvivors());

        Assert.Contains("SiteClient.Promote", sites.Rejection(sites["w1"].Recover(plan, RecoveryWorld.Confirmed)),
            StringComparison.Ordinal);
        sites.AwaitNotes(West, [1]);
    });
}
