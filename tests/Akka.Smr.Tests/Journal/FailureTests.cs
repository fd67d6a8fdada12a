using Akka.Persistence;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests journals whose writes fail, are rejected, hang or complete late.</summary>
public sealed class FailureTests : JournalTest
{
    [Fact]
    [Hazard(43)]
    [Hazard(47)]
    public void Failed_write_stops_the_journal_and_the_next_incarnation_recovers_the_stored_records()
    {
        var (journal, _) = StartAndRecover();
        Write(journal, First());
        InjectFaults(new JournalFaults { FailWrites = true });

        Tell(journal, new WriteRecord(Group, Record(2, EntryAt(1))));

        Assert.Contains("Record 2", ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);
        ExpectStopped(journal);
        InjectFaults(JournalFaults.None);
        Assert.Equal(1, StartAndRecover().Recovered.State!.LastRecord);
    }

    [Fact]
    [Hazard(44)]
    [Hazard(47)]
    public void Write_that_was_stored_despite_failing_is_recovered()
    {
        var (journal, _) = StartAndRecover();
        Write(journal, First());
        InjectFaults(new JournalFaults { FailWrites = true, StoreFailedWrites = true });

        Tell(journal, new WriteRecord(Group, Record(2, EntryAt(1))));

        ExpectMsg<JournalFailed>();
        InjectFaults(JournalFaults.None);
        Assert.Equal(2, StartAndRecover().Recovered.State!.LastRecord);
    }

    [Fact]
    [Hazard(46)]
    public void Rejected_write_is_never_acknowledged_and_stops_the_journal()
    {
        var (journal, _) = StartAndRecover();
        Write(journal, First());
        InjectFaults(new JournalFaults { RejectWrites = true });

        Tell(journal, new WriteRecord(Group, Record(2, EntryAt(1))));

        Assert.Contains("rejects record 2", ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);
        ExpectStopped(journal);
        ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    [Hazard(47)]
    [Hazard(48)]
    public void Late_write_of_a_previous_incarnation_fails_the_first_write_of_the_next()
    {
        var (journal, _) = StartAndRecover();
        Write(journal, First());
        var probe = Observe();
        InjectFaults(new JournalFaults { HangWrites = true });
        Tell(journal, new WriteRecord(Group, Record(2, EntryAt(1))));
        probe.ExpectMsg<JournalReached>();
        StopJournal(journal);

        var (second, recovered) = StartAndRecover();
        Assert.Equal(1, recovered.State!.LastRecord);
        Tell(second, new WriteRecord(Group, new Raft.Storage.StorageRecord(2, Hard(2), null, null, default)));
        probe.ExpectMsg<JournalReached>();

        // Both writes reach the store, the late one first.
        InjectFaults(JournalFaults.None);

        Assert.Contains("Record 2", ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);
        Assert.Equal([1], StartAndRecover().Recovered.State!.Entries.Select(e => e.Index.Value));
    }

    [Fact]
    [Hazard(43)]
    public void Replay_failure_is_reported_as_a_failure_and_not_as_corruption()
    {
        var (journal, _) = StartAndRecover();
        Write(journal, First());
        StopJournal(journal);
        InjectFaults(new JournalFaults { FailReplays = true });

        journal = StartJournal();

        Assert.Contains("unreadable", ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);
        ExpectStopped(journal);
        InjectFaults(JournalFaults.None);
        Assert.Equal(1, StartAndRecover().Recovered.Records);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Hazard(46)]
    public void Journal_fails_if_the_storage_id_cannot_be_written(bool reject)
    {
        InjectFaults(new JournalFaults { FailWrites = !reject, RejectWrites = reject });
        StartJournal();
        Assert.Contains("storage id", ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(49)]
    public void No_actor_of_the_plugin_is_a_persistent_actor() =>
        Assert.DoesNotContain(typeof(JournalActor).Assembly.GetTypes(), static type => type.IsAssignableTo(typeof(Eventsourced)));
}
