using Akka.Actor;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests that a journal is replayed in bounded batches, whatever its length and first record.</summary>
public sealed class ReplayBatchTests : JournalTest
{
    private const int BatchSize = 4;

    public ReplayBatchTests() => Settings = Settings with { ReplayRecords = BatchSize, TrimRecords = 1000 };

    [Theory]
    [InlineData(1)]
    [InlineData(BatchSize)]
    [InlineData(BatchSize + 1)]
    [InlineData(30)]
    public void Replay_reads_at_most_one_batch_at_a_time(int records)
    {
        StopJournal(Fill(records));

        Assert.Equal(records, StartAndRecover().Recovered.Records);
        Assert.Equal(Math.Min(records, BatchSize), Ask(new CountReplays()).MaxReplayed);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(17)]
    [InlineData(30)]
    public void Trimmed_journal_is_replayed_from_its_first_record(int first)
    {
        var journal = Fill(first - 1);
        Write(journal, new Raft.Storage.StorageRecord(first, Hard(1), Snapshot(first), null, default));
        Tell(journal, new TrimJournal(new Raft.Log.LogIndex(first)));
        AwaitArrival(journal);

        // A record declares the range to be deleted before the deletion happens.
        Write(journal, Record(first + 1, EntryAt(first + 1)));
        AwaitCondition(() => Ask(new CountReplays()).Stored == 2 + 1, TimeSpan.FromSeconds(10));
        StopJournal(journal);

        var recovered = StartAndRecover().Recovered;
        Assert.Equal(2, recovered.Records);
        Assert.Equal(first, recovered.State!.Snapshot!.Id.Index.Value);
        Assert.Equal([first + 1], recovered.State.Entries.Select(e => (int)e.Index.Value));
    }

    private IActorRef Fill(int records)
    {
        var (journal, _) = StartAndRecover();
        for (var number = 1; number <= records; number++)
            Write(journal, number == 1 ? First() : Record(number, EntryAt(number - 1)));
        return journal;
    }

    private CountReplays Ask(CountReplays question)
    {
        var probe = CreateTestProbe();
        Persistence.Persistence.Instance.Apply(Sys).JournalFor(FaultyJournal.PluginId).Tell(question, probe.Ref);
        return probe.ExpectMsg<CountReplays>();
    }
}
