using Akka.Actor;
using Akka.Persistence.Journal;
using Akka.Persistence.Log;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests records that a replica appends to the embedded journal without the records' actor.</summary>
public sealed class DirectJournalTests : JournalTest
{
    private const string Plugin = "akka.persistence.journal.log";

    private readonly string _folder;

    public DirectJournalTests()
        : this(Directory.CreateTempSubdirectory("smr-direct-").FullName)
    {
    }

    private DirectJournalTests(string folder)
        : base($"akka.persistence.log.folder = \"\"\"{folder}\"\"\"")
    {
        _folder = folder;
        Sys.Settings.InjectTopLevelFallback(LogPersistence.DefaultConfig);
        Settings = Settings with { JournalPluginId = Plugin, TrimRecords = 3, SnapshotAfterRecords = 20 };
    }

    [Fact]
    public void Direct_and_ordinary_writes_alternate_across_restarts_and_are_all_recovered()
    {
        var (journal, recovered) = StartAndRecover();
        Write(recovered.Direct!, First());
        Write(recovered.Direct!, Record(2, EntryAt(1)));
        StopJournal(journal);
        (journal, _) = StartAndRecover();
        Write(journal, Record(3, EntryAt(2)));
        StopJournal(journal);
        (journal, recovered) = StartAndRecover();
        Write(recovered.Direct!, new StorageRecord(4, Hard(2), null, null, Entries(3, 4)));
        StopJournal(journal);

        (_, recovered) = StartAndRecover();

        Assert.Equal((4, Hard(2)), (recovered.Records, recovered.State!.HardState));
        Assert.Equal([1, 2, 3, 4], recovered.State.Entries.Select(entry => entry.Index.Value));
    }

    [Fact]
    public void Covered_records_are_deleted_only_after_a_durable_record_declares_it()
    {
        var (journal, recovered) = StartWithSnapshotAtNine();
        recovered.Direct!.Trim(new LogIndex(9));
        StopJournal(journal);
        (journal, recovered) = StartAndRecover();
        Assert.Equal(11, recovered.Records);

        recovered.Direct!.Trim(new LogIndex(9));
        Write(recovered.Direct, Record(12, EntryAt(10)));
        StopJournal(journal);

        (_, recovered) = StartAndRecover();
        Assert.Equal((2, 9), (recovered.Records, recovered.State!.Snapshot!.Id.Index.Value));
    }

    [Fact]
    public void Growing_journal_asks_for_a_snapshot()
    {
        var (journal, recovered) = StartWithSnapshotAtNine();
        for (var number = 12; number <= 31; number++)
            Write(recovered.Direct!, Record(number, EntryAt(number - 2)));

        Assert.Equal(20, ExpectMsgFrom<JournalGrown>(journal).Records);
    }

    [Fact]
    public void Loss_of_directly_written_records_is_detected_by_the_high_water_mark()
    {
        var (journal, recovered) = StartWithSnapshotAtNine();
        AwaitArrival(journal);
        StopJournal(journal);

        using var writer = SecondWriter(recovered);
        writer.Delete(long.MaxValue, failure => TestActor.Tell(failure));

        StartJournal();
        Assert.Contains("had been acknowledged", ExpectMsg<JournalCorrupt>().Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Failed_write_is_not_acknowledged_and_stops_the_journal()
    {
        var (journal, recovered) = StartWithSnapshotAtNine();
        using var writer = SecondWriter(recovered);
        writer.Append(12, [], isSmall: true, static _ => { });

        recovered.Direct!.Write(new WriteRecord(Group, Record(12, EntryAt(10))));

        Assert.StartsWith("Record 12 failed to be written", ExpectMsgFrom<JournalFailed>(journal).Detail, StringComparison.Ordinal);
        ExpectStopped(journal);
    }

    [Theory]
    [InlineData("direct-append = off")]
    [InlineData("""
        event-adapters.own = "Akka.Smr.Tests.Journal.DirectJournalTests+Adapter, Akka.Smr.Tests"
        event-adapter-bindings { "System.Object" = own }
        """)]
    public void Setting_or_event_adapter_keeps_the_persistent_actor(string setting)
    {
        Sys.Settings.InjectTopLevelFallback(
            ((Akka.Configuration.Config)$"own-journal {{\n{setting}\n}}").WithFallback(
                LogPersistence.DefaultConfig.GetValue(Plugin).AtKey("own-journal")));
        Settings = Settings with { JournalPluginId = "own-journal" };

        Assert.Null(StartAndRecover().Recovered.Direct);
    }

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        Directory.Delete(_folder, recursive: true);
    }

    private (IActorRef Journal, JournalRecovered Recovered) StartWithSnapshotAtNine()
    {
        var (journal, recovered) = StartAndRecover();
        Write(recovered.Direct!, First());
        for (var index = 1; index <= 9; index++)
            Write(recovered.Direct!, Record(index + 1, EntryAt(index)));
        Write(recovered.Direct!, new StorageRecord(11, null, Snapshot(9), null, default));
        return (journal, recovered);
    }

    private void Write(DirectJournal direct, StorageRecord record)
    {
        direct.Write(new WriteRecord(Group, record));
        Assert.Equal(record.Number, ExpectMsg<RecordWritten>().Number);
        direct.OnWritten();
    }

    private EmbeddedAppender SecondWriter(JournalRecovered recovered) =>
        EmbeddedAppender.TryOpen((ExtendedActorSystem)Sys, Plugin, JournalIds.Records(Settings, recovered.Storage))!;

    public sealed class Adapter : IEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => evt;

        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single(evt);
    }
}
