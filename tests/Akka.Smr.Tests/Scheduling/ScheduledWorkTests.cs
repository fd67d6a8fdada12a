using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Tests.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Scheduling;

/// <summary>Tests a state machine's timers and effects on a single replica, without a leader and with only the log's clock.</summary>
public sealed class ScheduledWorkTests : MachineTest
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AtOnce = TimeSpan.Zero;

    [Fact]
    public void Timers_fire_once_in_due_order_and_never_early()
    {
        var hotel = Open();
        ApplySteps(hotel, new Book("late", 30 * Second), new Book("soon", 10 * Second), new Book("soon too", 10 * Second));
        Assert.Equal(
            [11 * Second, 11 * Second, 31 * Second],
            ChangesAfter(hotel, AdvanceTime(9 * Second)).Due.ToArray().Select(ticks => new TimeSpan(ticks)));
        ApplySteps(hotel, Second, Second, AtOnce, AtOnce, 30 * Second, AtOnce);

        Assert.Equal(
            ["late booked", "soon booked", "soon too booked", "soon expired at 11", "soon too expired at 12", "late expired at 42"],
            DiaryOf(hotel));
        Assert.Empty(ChangesAfter(hotel, AdvanceTime()).Due.ToArray());
    }

    [Fact]
    public void Canceled_or_restarted_timer_does_not_fire_even_if_it_was_due()
    {
        var hotel = Open();
        ApplySteps(hotel, new Book("a", Second), new Book("b", Second), new Book("c", Second));
        Script.ClusterTime += 5 * Second;
        ApplySteps(hotel, new Leave("a"), new Leave("nobody"), new Book("b", 10 * Second));
        ApplySteps(hotel, AtOnce, AtOnce, AtOnce);
        Assert.Equal("c expired at 6", DiaryOf(hotel)[^1]);

        ApplySteps(hotel, new Book("d", Second), new LeaveAll(), TimeSpan.FromDays(1), AtOnce);
        Assert.Equal("all left", DiaryOf(hotel)[^1]);
    }

    [Fact]
    public void Periodic_timer_fires_once_for_all_missed_periods()
    {
        var hotel = Open();
        ApplySteps(hotel, new BookAgainAndAgain("a", 10 * Second), 10 * Second, AtOnce, 35 * Second, AtOnce);
        Assert.Equal(["a booked", "a expired at 11", "a expired at 46"], DiaryOf(hotel));
        Assert.Equal([51 * Second.Ticks], ChangesAfter(hotel, AdvanceTime()).Due.ToArray());
        ApplySteps(hotel, 5 * Second, new Leave("a"), 100 * Second);
        Assert.Equal(["a expired at 51", "a left"], DiaryOf(hotel)[^2..]);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 2)]
    [InlineData(2, 3)]
    public void Periodic_timer_whose_next_due_time_overflows_fires_again_only_in_entries_of_version_1_0(int oldEntries, int firings)
    {
        var hotel = Open();
        ApplySteps(hotel, new Misuse("endless interval"), new Book("b", AtOnce));

        for (var entry = 0; entry < oldEntries + 4; entry++)
            hotel.Apply(Script.Write(entry < oldEntries ? EntryKind.TimeDue : EntryKind.TimeDue.Checked, []));

        Assert.Equal(["b booked", .. Enumerable.Repeat("a expired at 1", firings), "b expired at 1"], DiaryOf(hotel));
        Assert.Equal([long.MaxValue], ChangesAfter(hotel, AdvanceTime()).Due.ToArray());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Hazard(55)]
    public void Failed_command_leaves_timers_and_effects_unchanged(bool throws)
    {
        var hotel = Open();
        ApplySteps(hotel, new Book("a", 10 * Second));
        var before = hotel.Digest();

        hotel.Tell(new ApplyEntries(new[] { Script.Command(new Regret("a", throws)) }, WantReplies: true));
        var applied = hotel.Probe.ExpectMsg<EntriesApplied>();

        Assert.Equal(ReplyKind.Failed, applied.Outcomes.Span[0].Kind);
        Assert.Null(applied.ScheduledWork);
        Assert.NotEqual(before.Chain, hotel.Digest().Chain);
        hotel.Tell(DescribeScheduledWork.Instance);
        Assert.Empty(hotel.Probe.ExpectMsg<ScheduledWorkChanged>().Opened);
        ApplySteps(hotel, 10 * Second, AtOnce);
        Assert.Equal(["a booked", "a expired at 11"], DiaryOf(hotel));
    }

    [Fact]
    [Hazard(55)]
    public void Commands_replayed_after_a_rollback_see_the_same_timers_as_before()
    {
        var hotel = Open();
        ApplySteps(
            hotel,
            new BookIfFree("a", 10 * Second),
            new BookIfFree("a", 10 * Second),
            10 * Second,
            new BookIfFree("a", 10 * Second),
            new Charge("a", 1));
        var expected = DiaryOf(hotel);
        Assert.Equal(["a booked, True", "a taken", "a expired at 11", "a booked, True", "a to be charged"], expected);

        hotel.Apply(Script.Command(new Regret("a", Throws: true)));

        Assert.Equal(expected, DiaryOf(hotel));
        Assert.True((bool?)hotel.Value(new IsBooked("a")));
        ApplySteps(hotel, 10 * Second, AtOnce);
        Assert.Equal([.. expected, "a expired at 21"], DiaryOf(hotel));
        hotel.Tell(DescribeScheduledWork.Instance);
        Assert.Single(hotel.Probe.ExpectMsg<ScheduledWorkChanged>().Opened);
    }

    [Fact]
    public void Timer_command_that_throws_changes_nothing_and_is_not_retried()
    {
        var hotel = Open();
        ApplySteps(hotel, new Book("broken", Second), new Book("a", Second));
        Script.ClusterTime += Second;
        Assert.Equal(ReplyKind.Failed, Assert.Single(hotel.Apply(AdvanceTime())).Kind);
        ApplySteps(hotel, AtOnce, AtOnce);
        Assert.Equal("a expired at 2", DiaryOf(hotel)[^1]);
    }

    [Fact]
    public void Only_the_first_result_of_an_effect_is_applied()
    {
        var hotel = Open();
        var asked = Assert.Single(ChangesAfter(hotel, Script.Command(new Charge("a", 3))).Opened);
        Assert.Equal(new WorkId(Script.Last, 1), asked.Id);

        var changes = ChangesAfter(hotel, Answer(asked.Id, new Charged("a", 3)));
        ApplySteps(hotel, (asked.Id, (object)new Charged("a", 4)), (new WorkId(77, 1), (object)new Charged("b", 5)));

        Assert.Equal([asked.Id], changes.Closed);
        Assert.Equal(["a to be charged", "a paid 3"], DiaryOf(hotel));
    }

    [Fact]
    public void Snapshot_includes_scheduled_work_and_uses_the_old_format_if_there_is_none()
    {
        var hotel = Open();
        ApplySteps(hotel, new Leave("nobody"));
        Assert.Equal(1, hotel.Capture(Script.All[^1].Id)[0][sizeof(int)]);
        ApplySteps(hotel, new Book("a", 10 * Second), new BookAgainAndAgain("b", 3 * Second), new Charge("a", 1));
        var pieces = hotel.Capture(Script.All[^1].Id);
        Assert.Equal(2, pieces[0][sizeof(int)]);

        var other = Open();
        other.Restore(Script.All[^1].Id, pieces);

        other.Tell(DescribeScheduledWork.Instance);
        var work = other.Probe.ExpectMsg<ScheduledWorkChanged>();
        Assert.Equal((2, 1), (work.Due.Length, work.Opened.Count));
        var entries = new[] { AdvanceTime(10 * Second), AdvanceTime(), Answer(work.Opened[0].Id, new Charged("a", 1)) };
        ApplySteps(hotel, entries);
        ApplySteps(other, entries);
        Assert.Equal(["b expired at 11", "a expired at 11", "a paid 1"], DiaryOf(other)[^3..]);
        Assert.Equal(hotel.Digest(), other.Digest());
    }

    [Fact]
    [Hazard(59)]
    public void Digest_differs_if_state_machines_set_different_timers()
    {
        var (one, other) = (Open(), Open());
        var entry = Script.Command(new Book("a", Second));
        one.Apply(entry);
        other.Apply(entry);
        Assert.Equal(one.Digest().Chain, other.Digest().Chain);

        // The same entry produces the same reply but a different timer.
        var (third,
            fourth) = (Start(Props.Create(() => new VariableTimerMachine(1))), Start(Props.Create(() => new VariableTimerMachine(2))));
        entry = new LogScript(Sys).Command(new Leave("a"));
        Assert.Equal(third.Reply(entry), fourth.Reply(entry));
        Assert.NotEqual(third.Digest().Chain, fourth.Digest().Chain);
    }

    [Theory]
    [InlineData("query in a timer", "Declare Command<GetDiary>")]
    [InlineData("no interval", "interval")]
    [InlineData("no key", "key")]
    public void Invalid_timer_fails_its_command_with_a_reason(string how, string says)
    {
        var outcome = Assert.Single(Open().Apply(Script.Command(new Misuse(how))));
        Assert.Equal(ReplyKind.Failed, outcome.Kind);
        Assert.Contains(says, Text(outcome));
    }

    [Fact]
    public void Overdue_timer_fails_its_command_at_level_10_and_fires_at_once_at_level_11()
    {
        var hotel = Open();
        hotel.Apply(RaiseLevel(10));
        Assert.Contains("delay", Text(Assert.Single(hotel.Apply(Script.Command(new Misuse("negative time"))))));

        hotel.Apply(RaiseLevel(11));
        ApplySteps(hotel, new Book("due", AtOnce), new Book("overdue", TimeSpan.MinValue), AtOnce, AtOnce);

        Assert.Equal(["due expired at 1", "overdue expired at 1"], DiaryOf(hotel)[^2..]);
    }

    [Fact]
    public void Timer_whose_key_looks_like_that_of_failed_work_is_an_ordinary_one_at_level_11()
    {
        var hotel = Open();
        ApplySteps(hotel, new Book("\0result:earlier", Second));
        hotel.Apply(RaiseLevel(11));
        ApplySteps(hotel, new Book("\0result:1-1", Second));
        Assert.True((bool)hotel.Value(new IsBooked("\0result:1-1"))!);

        ApplySteps(hotel, new Leave("\0result:earlier"), new LeaveAll(), 2 * Second, AtOnce);

        Assert.Equal("all left", DiaryOf(hotel)[^1]);
    }

    [Fact]
    public void Query_can_read_timers_but_not_change_them()
    {
        var hotel = Open();
        ApplySteps(hotel, new Book("a", Second));
        Assert.Equal((true, false), ((bool)hotel.Value(new IsBooked("a"))!, (bool)hotel.Value(new IsBooked("b"))!));
        Assert.Contains("in a query", Text(hotel.Ask(new IsBooked("change"))));
    }

    [Fact]
    public void Effect_without_an_EffectGivenUp_handler_still_fails_in_the_log_of_an_earlier_release()
    {
        var outcome = Assert.Single(Start(Props.Create(() => new VariableTimerMachine(1))).Apply(Script.Command(new Charge("a", 1))));
        Assert.Contains("Declare Command<EffectGivenUp>", Text(outcome));
    }

    private Replica Open() => Start(Props.Create<Hotel>());

    /// <summary>Applies steps in order: commands, time advances, and effect results.</summary>
    private void ApplySteps(Replica hotel, params object[] steps)
    {
        foreach (var step in steps)
        {
            hotel.Apply(step switch
            {
                TimeSpan time => AdvanceTime(time),
                (WorkId call, object answer) => Answer(call, answer),
                Entry entry => entry,
                _ => Script.Command(step),
            });
        }
    }

    /// <summary>Advances the cluster time and writes the entry with which a leader announces it.</summary>
    private Entry AdvanceTime(TimeSpan time = default)
    {
        Script.ClusterTime += time;
        return Script.Write(EntryKind.TimeDue, []);
    }

    private Entry RaiseLevel(int level) => Script.Write(EntryKind.FeatureLevel, VersionChange.Encode(level));

    private Entry Answer(WorkId call, object command) => Script.Write(EntryKind.EffectAnswer, EffectResult.Encode(call, Encode(command)));

    private static ScheduledWorkChanged ChangesAfter(Replica hotel, Entry entry)
    {
        hotel.Tell(new ApplyEntries(new[] { entry }, WantReplies: false));
        return hotel.Probe.ExpectMsg<EntriesApplied>().ScheduledWork!;
    }

    private static string[] DiaryOf(Replica hotel) => [.. ((Diary)hotel.Value(new GetDiary())!).Lines];

    private sealed class VariableTimerMachine : StateMachineActor
    {
        public VariableTimerMachine(int delaySeconds)
        {
            Command<Leave>(leave =>
            {
                Timers.StartSingleTimer(leave.Room, leave, TimeSpan.FromSeconds(delaySeconds));
                return null;
            });
            Command<Charge>(charge =>
            {
                Effects.Run(charge);
                return null;
            });
            Snapshot(() => 0, _ => { });
        }
    }
}
