using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests what is recovered from storage when a replica restarts.</summary>
public sealed class RecoveryTests : JournalTest
{
    [Fact]
    public void Empty_storage_gets_a_storage_id_and_has_no_state()
    {
        var (_, recovered) = StartAndRecover();

        Assert.NotEqual(0, recovered.Storage.Value);
        Assert.Null(recovered.State);
        Assert.Null(recovered.Group);
        Assert.Equal(0, recovered.Records);
    }

    [Fact]
    public void Storage_id_is_stable_across_restarts()
    {
        var (journal, first) = StartAndRecover();
        StopJournal(journal);

        Assert.Equal(first.Storage, StartAndRecover().Recovered.Storage);
    }

    [Fact]
    public void Written_records_are_recovered()
    {
        var (journal, _) = StartAndRecover();
        Write(journal, First());
        Write(journal, Record(2, Entries(1, 3)));
        StopJournal(journal);

        var (_, recovered) = StartAndRecover();

        Assert.Equal(2, recovered.Records);
        Assert.Equal(Group, recovered.Group);
        Assert.Equal(2, recovered.State!.LastRecord);
        Assert.Equal(Hard(1), recovered.State.HardState);
        Assert.Equal([1, 2, 3], recovered.State.Entries.Select(e => e.Index.Value));
    }
}
