using System.Text;
using Akka.Smr.Product.Simulation.Workloads.Regions;
using Xunit;

namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>Gives the oracle one wrong history for each check, and the similar histories that it must accept.</summary>
[Trait("Category", "Quick")]
public sealed class OracleTests
{
    private static readonly ListId A = new("group", "a");
    private static readonly ListId B = new("group", "b");

    private readonly ScriptedRun _run = new();

    [Fact]
    public void Correct_history_passes()
    {
        Write(A, 1);
        Send(Append(A, 2), SmrOutcome.Unknown);
        Send(Append(A, 3), SmrOutcome.Rejected);
        Read(A, 1, 2);
        Assert.Null(Verdict());
    }

    [Theory]
    [InlineData(true, Violations.Order)]
    [InlineData(false, null)]
    public void Timed_out_command_must_not_take_effect_after_a_later_one_of_its_node(bool isOrdered, string? expected)
    {
        Send(new Operation("late", [new Step(A, 1)]) { IsOrdered = isOrdered }, SmrOutcome.Unknown);
        Send(new Operation("next", [new Step(A, 2)]) { IsOrdered = true }, SmrOutcome.Done, [2]);
        Read(A, 2, 1);
        Assert.Equal(expected, Verdict());
    }

    [Fact]
    public void Read_that_is_sent_in_the_instant_of_an_acknowledgement_must_see_that_write()
    {
        Write(A, 1);
        _run.Log.Answered(_run.Log.Sent(new Operation("read", [new Step(A)]), "n2"), new Answer(SmrOutcome.Done, [[]]));
        Read(A, 1);
        Assert.Equal(Violations.NotSerializable, Verdict());
    }

    [Fact]
    public void History_without_an_acknowledged_write_fails()
    {
        Send(Append(A, 1), SmrOutcome.Unknown);
        Read(A, 1);
        Assert.Equal(Violations.Vacuous, Verdict());
    }

    [Theory]
    [InlineData(false, 0, null)]
    [InlineData(true, 0, Violations.LostWrite)]
    [InlineData(false, 2, Violations.LostWrite)]
    public void Fork_may_lose_only_what_its_report_covers(bool isBeforeCut, long keptIndex, string? expected)
    {
        Write(A, 1);
        var early = _run.Tick();
        Write(A, 1, 2);
        Restore(isBeforeCut ? _run.Tick() : early).Kept["group"] = (keptIndex, 1);
        Read(A, 1);
        Assert.Equal(expected, Verdict());
    }

    [Fact]
    public void Cut_that_keeps_a_write_and_loses_an_earlier_one_fails()
    {
        Write(A, 1);
        Write(B, 2);
        Restore(TimeSpan.Zero);
        Read(A);
        Read(B, 2);
        Assert.Equal(Violations.LostWrite, Verdict());
    }

    [Theory]
    [InlineData(SmrOutcome.Unknown, new[] { 1, 2, 2 }, Violations.AppliedTwice)]
    [InlineData(SmrOutcome.Rejected, new[] { 1, 2 }, Violations.RefusedButApplied)]
    [InlineData(SmrOutcome.Failed, new[] { 1, 2 }, Violations.RefusedButApplied)]
    [InlineData(SmrOutcome.Done, new[] { 1 }, Violations.LostWrite)]
    public void List_that_contradicts_an_outcome_fails(SmrOutcome outcome, int[] read, string expected)
    {
        Write(A, 1);
        Send(Append(A, 2), outcome);
        Read(A, read);
        Assert.Equal(expected, Verdict());
    }

    [Theory]
    [InlineData(false, Violations.RetryDiffers)]
    [InlineData(true, null)]
    public void Retry_may_get_another_outcome_only_if_the_first_was_lost(bool isLost, string? expected)
    {
        var write = Append(A, 1);
        Send(write, SmrOutcome.Failed);
        Restore(isLost ? TimeSpan.Zero : _run.Tick());
        Send(write, SmrOutcome.Done, [1]);
        Read(A, 1);
        Assert.Equal(expected, Verdict());
    }

    [Theory]
    [InlineData(SmrOutcome.Done, null)]
    [InlineData(SmrOutcome.Failed, Violations.RetryDiffers)]
    public void Retry_after_an_eviction_must_repeat_only_the_outcome(SmrOutcome outcome, string? expected)
    {
        var write = Append(A, 1);
        Send(write, SmrOutcome.Done, [1]);
        _run.Log.Answered(_run.Log.Sent(write, "n2"), new Answer(outcome) { IsEvicted = true });
        Read(A, 1);
        Assert.Equal(expected, Verdict());
    }

    [Fact]
    public void Stale_linearizable_read_fails_even_in_a_history_that_is_lost()
    {
        Write(A, 1);
        Read(A);
        Read(A, 1);
        Restore(TimeSpan.Zero);
        Assert.Equal(Violations.NotSerializable, Verdict());
    }

    [Fact]
    public void Transaction_that_a_fork_keeps_in_part_fails()
    {
        Send(new Operation("transfer", [new Step(A, 1), new Step(B, 2)]), SmrOutcome.Done);
        Restore(TimeSpan.Zero);
        Read(A, 1);
        Read(B);
        Assert.Equal(Violations.NotSerializable, Verdict());
    }

    [Fact]
    public void Local_read_of_an_uncommitted_value_fails()
    {
        Write(A, 1);
        _run.Log.StaleReads.Add(new StaleRead("a follower", _run.Tick(), A, [1, 2]));
        Read(A, 1);
        Assert.Equal(Violations.ImpossibleRead, Verdict());
    }

    [Fact]
    public void Local_read_of_a_list_that_was_created_after_a_fork_is_judged()
    {
        Restore(TimeSpan.Zero);
        var list = A with { CreatedAt = _run.Tick() };
        Write(list, 1);
        _run.Log.StaleReads.Add(new StaleRead("a follower", _run.Tick(), list, [2]));
        Read(list, 1);
        Assert.Equal(Violations.ImpossibleRead, Verdict());
    }

    [Fact]
    public void Effect_of_a_write_that_was_refused_after_a_fork_fails()
    {
        var external = new ExternalSystem(_run, _run.Log);
        Restore(TimeSpan.Zero);
        Send(new Operation("charge", [new Step(A, 1) { HasFollowUp = true }]), SmrOutcome.Failed);
        external.Call("key", Guid.Empty, 1);
        external.Check(new Dictionary<ListId, int[]> { [A] = [] });
        Assert.Equal(Violations.RefusedButApplied, _run.Failure);
    }

    [Fact]
    public void Timer_that_never_fires_fails()
    {
        Send(new Operation("timer", [new Step(A, 1) { HasFollowUp = true }]), SmrOutcome.Done);
        Read(A, 1);
        Assert.Equal(Violations.ScheduledWork, Verdict());
    }

    [Theory]
    [InlineData("key", true, true, null)]
    [InlineData("other key", true, true, Violations.AppliedTwice)]
    [InlineData("other key", false, true, Violations.AppliedTwice)]
    [InlineData("key", false, true, Violations.Token)]
    [InlineData("key", true, false, Violations.RefusedButApplied)]
    public void Effect_needs_a_cause_and_exactly_one_key(string secondKey, bool isSameEffect, bool hasCause, string? expected)
    {
        var external = new ExternalSystem(_run, _run.Log);
        Send(new Operation("charge", [new Step(A, 1) { HasFollowUp = true }]), SmrOutcome.Unknown);
        external.Call("key", Guid.Empty, 1);
        external.Call(secondKey, isSameEffect ? Guid.Empty : Guid.AllBitsSet, 1);
        external.Check(new Dictionary<ListId, int[]> { [A] = hasCause ? [1, -1] : [] });
        Assert.Equal(expected, _run.Failure);
    }

    [Theory]
    [InlineData(new[] { 1, 2, 3 }, false, true)]
    [InlineData(new[] { 2, 3 }, true, true)]
    [InlineData(new[] { 2, 3 }, false, false)]
    [InlineData(new int[0], true, false)]
    [InlineData(new[] { 1, 3 }, true, false)]
    [InlineData(new[] { 1, 3, 2 }, false, false)]
    [InlineData(new[] { 1, 2, 2, 3 }, false, false)]
    public void Reader_needs_every_event_once_and_in_order(int[] events, bool startsLate, bool passes)
    {
        var model = new ReadModel(_run, _run.Log, "reader", startsLate ? ReaderStart.AfterRetention : ReaderStart.FirstEvent);
        Array.ForEach(events, value => model.Add(A, value));
        Assert.Equal(passes, model.Difference([new(A, [1, 2, 3])]) is null);
    }

    [Theory]
    [InlineData(2, true, true)]
    [InlineData(2, false, false)]
    [InlineData(1, true, false)]
    public void Reader_may_mix_histories_only_across_shards_and_before_a_lost_position(int shard, bool hasLostPosition, bool passes)
    {
        var model = new ReadModel(_run, _run.Log, "reader");
        Write(A, 1);
        model.Add(A, 1, shard: 1);
        Write(A, 1, 3);
        Restore(keptBefore: TimeSpan.Zero);
        Write(A, 2);
        model.Add(A, 2, shard);
        model.Discard(hasLostPosition);
        Read(A, 2);
        Assert.Equal(passes, Verdict() is null);
    }

    [Theory]
    [InlineData("n1", 0, "a", true)]
    [InlineData("n2", 0, "a", false)]
    [InlineData("n1", -1, "a", false)]
    [InlineData("n1", 1, "a", false)]
    [InlineData("n1", 0, "b", false)]
    public void Command_without_a_leader_may_take_effect_only_if_it_was_repeated(string node, int secondsLater, string list, bool passes)
    {
        Write(A, 1);
        var attempt = _run.Log.Sent(Append(A, 2), "n1");
        _run.Log.Answered(attempt, new Answer(SmrOutcome.Rejected) { Rejection = SmrRejection.NoLeader });
        _run.RepeatedCommands.Add(new(node, attempt.SentAt + TimeSpan.FromSeconds(secondsLater), Encoding.UTF8.GetBytes(list)));
        Read(A, 1, 2);
        Assert.Equal(passes, Verdict() is null);
    }

    [Fact]
    public void Search_finds_erased_data_in_journals_snapshots_and_tables()
    {
        var (disk, row) = (_run.World.AddNode("n1").Disk, Encoding.UTF8.GetBytes("my secret"));
        disk.Journal.Rows.Set("journal", 1, row);
        disk.Snapshots.Rows.Set("snapshot", 1, row);
        using var file = disk.Tables.Open("table", cacheBytes: 0);
        file.Write(writer => writer.Put([1], row));
        Assert.Equal(["journal", "snapshot", "table"], DiskSearch.Find(disk, "secret"));
        Assert.Empty(DiskSearch.Find(disk, "other"));
    }

    [Fact]
    public void Search_for_a_purged_person_does_not_find_the_person_with_the_same_number_in_another_region()
    {
        var disk = _run.World.AddNode("n1").Disk;
        disk.Journal.Rows.Set("guests.2", 1, Encoding.UTF8.GetBytes($"{Person.Create("guests", 149, TimeSpan.Zero).Secret}"));
        Assert.Empty(DiskSearch.Find(disk, $"{Person.Create("people", 149, TimeSpan.Zero).Secret}"));
    }

    private static Operation Append(ListId list, int value) => new("append", [new Step(list, value)]);

    private void Write(ListId list, params int[] reply) => Send(Append(list, reply[^1]), SmrOutcome.Done, reply);

    private void Read(ListId list, params int[] reply) => Send(new Operation("read", [new Step(list)]), SmrOutcome.Done, reply);

    private void Send(Operation operation, SmrOutcome outcome, int[]? reply = null)
    {
        _run.Tick();
        var attempt = _run.Log.Sent(operation, "n1");
        _run.Tick();
        _run.Log.Answered(attempt, new Answer(outcome, reply) { Entry = (_run.Log.Operations.Count, 1) });
    }

    private Fork Restore(TimeSpan keptBefore)
    {
        _run.Forks = [new Fork(ForkKind.Restore, _run.Tick()) { KeptBefore = keptBefore, EndedAt = _run.Tick() }];
        return _run.Forks[0];
    }

    private string? Verdict()
    {
        new HistoryChecker(_run, _run.Log).Check();
        return _run.Failure;
    }
}
