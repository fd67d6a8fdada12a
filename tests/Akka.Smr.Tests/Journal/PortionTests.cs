using Akka.Actor;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests that a journal is replayed in bounded batches, whatever its length and first record.</summary>
public sealed class PortionTests : JournalTest
{
    private const int Portion = 4;

    public PortionTests() => Settings = Settings with { ReplayRecords = Portion, TrimRecords = 1000 };

    [Theory]
    [InlineData(1)]
    [InlineData(Portion)]
    [InlineData(Portion + 1)]
    [InlineData(30)]
    public void No_more_than_a_portion_is_on_its_way(int records)
    {
        End(Fill(records));

        Assert.Equal(records, BeginRecovered().Recovered.Records);
        Assert.Equal(Math.Min(records, Portion), Ask(new CountReplays()).Most);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(17)]
    [InlineData(30)]
    public void A_journal_that_was_cut_is_read_from_where_it_begins(int first)
    {
        var journal = Fill(first - 1);
        Write(journal, new Raft.Storage.StorageRecord(first, Hard(1), Snapshot(first), null, default));
        Tell(journal, new TrimJournal(new Raft.Log.LogIndex(first)));
        AwaitArrival(journal);

        // A record declares the range to be deleted before the deletion happens.
        Write(journal, Record(first + 1, EntryAt(first + 1)));
        AwaitCondition(() => Ask(new CountReplays()).Stored == 2 + 1, TimeSpan.FromSeconds(10));
        End(journal);

        var recovered = BeginRecovered().Recovered;
        Assert.Equal(2, recovered.Records);
        Assert.Equal(first, recovered.State!.Snapshot!.Id.Index.Value);
        Assert.Equal([first + 1], recovered.State.Entries.Select(e => (int)e.Index.Value));
    }

    private IActorRef Fill(int records)
    {
        var (journal, _) = BeginRecovered();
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
