using Akka.Persistence;
using Akka.Smr.Raft.Tests;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests the high-water mark with a snapshot store that loses it or fails.</summary>
public sealed class MarkTests : JournalTest
{
    [Fact]
    [Hazard("44a")]
    [Hazard(62)]
    public void A_snapshot_store_that_was_wiped_or_is_another_one_is_told_and_not_accepted()
    {
        var (journal, _) = BeginRecovered();
        Write(journal, First());
        End(journal);
        Order(new StoreFaults { Wipe = true });

        Begin();

        var detail = ExpectMsg<JournalFailed>().Detail;
        Assert.Contains("high-water mark is missing", detail, StringComparison.Ordinal);
        Assert.Contains("the snapshot store that it had", detail, StringComparison.Ordinal);
    }

    [Fact]
    public void On_a_disk_without_records_there_may_be_none()
    {
        var (journal, first) = BeginRecovered();
        End(journal);
        Order(new StoreFaults { Wipe = true });

        Assert.Equal(first.Storage, BeginRecovered().Recovered.Storage);
    }

    [Fact]
    public void Nothing_is_told_before_the_mark_stands()
    {
        Order(new StoreFaults { FailSaves = true });

        Begin();

        Assert.Contains("mark could not be written", ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_store_that_can_not_be_read_is_a_fault_of_the_disk()
    {
        var (journal, _) = BeginRecovered();
        Write(journal, First());
        End(journal);
        Order(new StoreFaults { FailLoads = true });

        Begin();

        ExpectMsg<JournalFailed>();
        Order(StoreFaults.None);
        BeginRecovered();
    }

    [Fact]
    [Hazard(48)]
    public void A_store_that_never_answers_is_one_too()
    {
        Settings = Settings with { JournalWriteTimeout = TimeSpan.FromMilliseconds(100) };
        var (journal, _) = BeginRecovered();
        Order(new StoreFaults { HangSaves = true });

        // The first mark is saved immediately or after a delay. In both cases the save never completes.
        Write(journal, First());

        Assert.Contains("has not answered", ExpectMsg<JournalFailed>(TimeSpan.FromSeconds(10)).Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(48)]
    public void A_store_that_does_not_even_say_what_it_has_is_one_as_well()
    {
        Settings = Settings with { JournalWriteTimeout = TimeSpan.FromMilliseconds(100) };
        Order(new StoreFaults { HangLoads = true });

        Begin();

        Assert.Contains("has not answered", ExpectMsg<JournalFailed>(TimeSpan.FromSeconds(10)).Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(81)]
    public void Journal_recovers_after_a_late_clean_up_deletes_a_mark_that_was_saved_twice()
    {
        var (journal, _) = BeginRecovered();
        var probe = CreateTestProbe();
        Sys.EventStream.Subscribe(probe, typeof(SaveKept));
        Order(new StoreFaults { HangSaves = true });
        Write(journal, First());
        End(journal);
        var attempt = probe.ExpectMsg<SaveKept>().Metadata;

        // The next incarnation saves the same mark while the first attempt still hangs. Then Akka cleans up after that attempt.
        Order(new StoreFaults { HangManifests = true });
        End(BeginRecovered().Journal);
        Persistence.Persistence.Instance.Apply(Sys).SnapshotStoreFor(FaultySnapshotStore.PluginId).Tell(new DeleteSnapshot(attempt), probe);
        probe.FishForMessage(static message => message is DeleteSnapshotSuccess);

        Assert.Equal(1, BeginRecovered().Recovered.Records);
    }

    [Fact]
    public void While_it_is_being_saved_records_are_written()
    {
        var (journal, _) = BeginRecovered();
        Order(new StoreFaults { HangSaves = true });
        for (var number = 1; number <= 10; number++)
            Write(journal, number == 1 ? First() : Record(number, EntryAt(number - 1)));
    }
}
