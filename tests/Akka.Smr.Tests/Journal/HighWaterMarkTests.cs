using Akka.Persistence;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests the high-water mark with a snapshot store that loses it or fails.</summary>
public sealed class HighWaterMarkTests() : JournalTest(PausableScheduler.Selection)
{
    [Fact]
    [Hazard("44a")]
    [Hazard(62)]
    public void Wiped_or_replaced_snapshot_store_fails_recovery()
    {
        var (journal, _) = StartAndRecover();
        Write(journal, First());
        StopJournal(journal);
        InjectFaults(new StoreFaults { Wipe = true });

        StartJournal();

        var detail = ExpectMsg<JournalFailed>().Detail;
        Assert.Contains("high-water mark is missing", detail, StringComparison.Ordinal);
        Assert.Contains("the snapshot store that it had", detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Storage_id_without_records_and_without_a_mark_is_not_used_again()
    {
        var (journal, first) = StartAndRecover();
        StopJournal(journal);
        InjectFaults(new StoreFaults { Wipe = true });

        Assert.NotEqual(first.Storage, StartAndRecover().Recovered.Storage);
    }

    [Fact]
    public void Recovery_does_not_complete_until_the_mark_is_saved()
    {
        InjectFaults(new StoreFaults { FailSaves = true });

        StartJournal();

        Assert.Contains("mark could not be written", ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Unreadable_snapshot_store_fails_the_journal()
    {
        var (journal, _) = StartAndRecover();
        Write(journal, First());
        StopJournal(journal);
        InjectFaults(new StoreFaults { FailLoads = true });

        StartJournal();

        ExpectMsg<JournalFailed>();
        InjectFaults(StoreFaults.None);
        StartAndRecover();
    }

    [Fact]
    [Hazard(48)]
    public void Mark_save_timeout_fails_the_journal()
    {
        Clock.Pause();
        Settings = Settings with { JournalWriteTimeout = TimeSpan.FromMilliseconds(100) };
        var (journal, _) = StartAndRecover();
        InjectFaults(new StoreFaults { HangSaves = true });

        // The first mark is saved immediately or after a delay. In both cases the save never completes.
        Write(journal, First());
        Clock.Resume();

        Assert.Contains("has not answered", ExpectMsg<JournalFailed>(TimeSpan.FromSeconds(10)).Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(48)]
    public void Mark_load_timeout_fails_the_journal()
    {
        Settings = Settings with { JournalWriteTimeout = TimeSpan.FromMilliseconds(100) };
        InjectFaults(new StoreFaults { HangLoads = true });

        StartJournal();

        Assert.Contains("has not answered", ExpectMsg<JournalFailed>(TimeSpan.FromSeconds(10)).Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(81)]
    public void Journal_recovers_after_a_late_clean_up_deletes_a_mark_that_was_saved_twice()
    {
        var (journal, _) = StartAndRecover();
        var probe = CreateTestProbe();
        Sys.EventStream.Subscribe(probe, typeof(SaveHeld));
        InjectFaults(new StoreFaults { HangSaves = true });
        Write(journal, First());
        StopJournal(journal);
        var attempt = probe.ExpectMsg<SaveHeld>().Metadata;

        // The next incarnation saves the same mark while the first attempt still hangs. Then Akka cleans up after that attempt.
        InjectFaults(new StoreFaults { HangManifests = true });
        StopJournal(StartAndRecover().Journal);
        Persistence.Persistence.Instance.Apply(Sys).SnapshotStoreFor(FaultySnapshotStore.PluginId).Tell(new DeleteSnapshot(attempt), probe);
        probe.FishForMessage(static message => message is DeleteSnapshotSuccess);

        Assert.Equal(1, StartAndRecover().Recovered.Records);
    }

    [Fact]
    public void Pending_mark_save_does_not_block_record_writes()
    {
        var (journal, _) = StartAndRecover();
        InjectFaults(new StoreFaults { HangSaves = true });
        for (var number = 1; number <= 10; number++)
            Write(journal, number == 1 ? First() : Record(number, EntryAt(number - 1)));
    }
}
