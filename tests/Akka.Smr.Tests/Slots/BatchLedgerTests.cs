using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Writing;
using Xunit;

namespace Akka.Smr.Tests.Slots;

public sealed class BatchLedgerTests
{
    private readonly BatchLedger _ledger = new(first: 10, new RetainedBatches(new NodeHeap(new UnmeasuredHeap()).Retention));

    [Fact]
    public void Attempt_that_lands_after_the_position_was_read_for_a_report_is_recognized()
    {
        var attempt = _ledger.Send([]);

        Assert.Empty(_ledger.MoveTo(10, [])!);

        Assert.True(_ledger.Land(attempt.To));
    }

    [Theory]
    [InlineData(10, "a b c d")]
    [InlineData(11, "b c d")]
    [InlineData(12, "c d")]
    [InlineData(13, "d")]
    [InlineData(14, "d")]
    [InlineData(15, "")]
    public void Second_standby_gets_each_missing_change_once_wherever_it_has_stopped(long position, string expected)
    {
        Commit([Change("a")]);
        Commit([Change("b")]);
        Commit([Change("c")]);
        Commit(_ledger.MoveTo(11, [])!);
        Commit([Change("d")]);

        Assert.Equal(expected, string.Join(' ', _ledger.MoveTo(position, [])!.Select(static change => change.PersistenceId)));
    }

    [Fact]
    public void Changes_stay_owed_until_their_repetition_has_landed()
    {
        Commit([Change("a")]);
        _ledger.Send(_ledger.MoveTo(10, [])!);

        var repetition = _ledger.Send(_ledger.MoveTo(10, [])!);

        Assert.Single(repetition.Changes);
        Assert.Empty(_ledger.MoveTo(repetition.To, [])!);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Second_standby_that_has_a_batch_with_a_lost_reply_does_not_get_it_twice(bool hasEmptyAttemptToo)
    {
        RowChange[] unanswered = [Change("b")];
        Commit([Change("a")]);
        var last = _ledger.Send(unanswered);
        if (hasEmptyAttemptToo && _ledger.Land(last.To))
            last = _ledger.Send([]);
        Commit(_ledger.MoveTo(10, unanswered)!);
        Commit(unanswered);
        Commit([Change("c")]);

        Assert.Equal([Change("c")], _ledger.MoveTo(last.To, [])!);
    }

    [Fact]
    public void Second_standby_that_has_the_only_batch_that_the_first_lacked_does_not_get_it_twice()
    {
        RowChange[] unanswered = [Change("b")];
        Commit([Change("a")]);
        var attempt = _ledger.Send(unanswered);
        Commit(_ledger.MoveTo(11, unanswered)!);
        Commit(unanswered);
        Commit([Change("c")]);

        Assert.Equal([Change("c")], _ledger.MoveTo(attempt.To, [])!);
    }

    [Fact]
    public void Batch_that_is_still_unconfirmed_has_landed_if_the_second_standby_has_its_first_attempt()
    {
        RowChange[] unanswered = [Change("b")];
        Commit([Change("a")]);
        var attempt = _ledger.Send(unanswered);
        Commit(_ledger.MoveTo(10, unanswered)!);

        Assert.Empty(_ledger.MoveTo(attempt.To, unanswered)!);

        Assert.True(_ledger.HasLanded(unanswered));
        _ledger.Confirm();
        Assert.Equal([Change("a"), Change("b")], _ledger.MoveTo(10, [])!);
    }

    [Fact]
    public void Standby_with_a_batch_that_the_writer_has_given_up_cannot_be_completed()
    {
        RowChange[] unanswered = [Change("b")];
        Commit([Change("a")]);
        var attempt = _ledger.Send(unanswered);
        Commit(_ledger.MoveTo(10, unanswered)!);
        Commit([Change("c")]);

        Assert.Null(_ledger.MoveTo(attempt.To, []));
    }

    private static EventDeletion Change(string id) => new(id, UpTo: 1);

    private void Commit(IReadOnlyList<RowChange> changes)
    {
        Assert.True(_ledger.Land(_ledger.Send(changes).To));
        _ledger.Confirm();
    }

    private sealed class UnmeasuredHeap : IHeapSource
    {
        public HeapSample? Sample() => null;
    }
}
