using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Serialization;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests that a trimmed journal recovers the same state as an untrimmed one.</summary>
[Trait("Category", "Slow")]
public sealed class JournalReplayTests
{
    private const int Histories = 400;

    [Fact]
    [Hazard(39)]
    public void Trimmed_journal_recovers_the_same_state()
    {
        var cut = 0;
        for (var seed = 0; seed < Histories; seed++)
        {
            var history = new RecordHistory(seed);
            for (var records = 1 + (seed % 80); records > 0; records--)
            {
                history.WriteRecord();
                history.TrimSometimes();
                Assert.Equal(Describe(history.Expected()), Describe(Recover(history.Kept)));
            }

            cut += history.Kept[0].Record.Number > 1 ? 1 : 0;
        }

        Assert.InRange(cut, Histories / 4, Histories);
    }

    [Fact]
    [Hazard("44a")]
    public void Record_missing_from_the_middle_is_detected()
    {
        for (var seed = 0; seed < Histories; seed++)
        {
            var history = new RecordHistory(seed);
            history.WriteAndTrim(40);
            var kept = history.Kept.ToList();
            var missing = kept[1 + (seed % (kept.Count - 2))];
            kept.Remove(missing);

            var damage = Assert.Throws<CorruptJournalException>(() => Recover(kept));
            Assert.Contains($"follows record {missing.Record.Number - 1}", damage.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Hazard(48)]
    public void Late_write_into_a_trimmed_range_is_ignored()
    {
        var cut = 0;
        for (var seed = 0; seed < Histories; seed++)
        {
            var history = new RecordHistory(seed);
            history.WriteRecord();
            var given = history.Kept[0];
            history.WriteAndTrim(40);
            var kept = history.Kept.Select(stored => stored with { Incarnation = stored.Incarnation + 1 }).ToList();
            if (kept[0].Record.Number < 3)
                continue;

            cut++;
            Assert.Equal(Describe(history.Expected()), Describe(Recover([given, .. kept])));

            // The late write does not hide missing records.
            var whole = kept.SkipWhile(stored => stored.Record.Number <= history.Declared).ToList();
            if (whole.Count > 0)
                AssertCorrupt("records in between are missing", [given, .. whole]);
        }

        Assert.InRange(cut, Histories / 4, Histories);
    }

    [Fact]
    [Hazard("44a")]
    public void Records_missing_from_the_start_are_detected()
    {
        for (var seed = 0; seed < Histories; seed++)
        {
            var history = new RecordHistory(seed);
            history.WriteAndTrim(40);
            var kept = history.Kept.SkipWhile(stored => stored.Record.Number <= history.Declared).ToList();
            if (kept.Count == 0)
                continue;

            Assert.Throws<CorruptJournalException>(() => Recover(kept));
        }
    }

    [Fact]
    [Hazard(50)]
    public void Records_of_another_storage_group_or_incarnation_are_detected()
    {
        var history = new RecordHistory(1);
        history.WriteAndTrim(0);
        history.WriteRecord();
        history.WriteRecord();
        var first = history.Kept[0];
        var second = history.Kept[1];

        AssertCorrupt("copied", first, second with { Self = second.Self with { Storage = new StorageId(99) } });
        AssertCorrupt("copied", first, second with { Self = second.Self with { Member = new MemberId(99) } });
        AssertCorrupt("belongs to group", first, second with { Group = second.Group with { Epoch = 2 } });
        AssertCorrupt("two writers", first with { Incarnation = 9 }, second);
        AssertCorrupt("two writers", first, second, second);
    }

    /// <summary>The records of version 1.1.0 have no commit index.</summary>
    [Fact]
    [Hazard(101)]
    public void Receipt_shows_that_its_entries_are_committed()
    {
        var start = Samples.Snapshot.Id;
        var entries = new[] { At(1, EntryKind.Command, []), At(2, EntryKind.Command, []) };
        var receipt = At(3, EntryKind.Receipt, Receipt.Encode(ReceiptKind.Results, entries[0].Index.Value, [7]));
        var commands = Stored(new StorageRecord(1, null, Samples.Snapshot, null, entries));

        Assert.Equal(LogIndex.Zero, Recover([commands]).Committed);
        Assert.Equal(entries[0].Index, Recover([commands, Stored(new StorageRecord(2, null, null, null, new[] { receipt }))]).Committed);

        Entry At(int offset, EntryKind kind, byte[] payload) =>
            new(new EntryId(new LogIndex(start.Index.Value + offset), start.Term), kind, 0, 0, payload);

        static StoredRecord Stored(StorageRecord record) => new(Samples.Snapshot.Group, RecordHistory.Self, 1, 1, default, record);
    }

    [Fact]
    public void Without_records_there_is_no_state() => Assert.Null(new JournalReplay(RecordHistory.Self).Finish());

    private static void AssertCorrupt(string what, params StoredRecord[] records)
    {
        var damage = Assert.Throws<CorruptJournalException>(() => Recover(records));
        Assert.Contains(what, damage.Message, StringComparison.Ordinal);
    }

    private static RecoveredState Recover(IEnumerable<StoredRecord> records)
    {
        var replay = new JournalReplay(RecordHistory.Self);
        foreach (var stored in records)
            replay.Add(JournalRecord.Of(stored).Read());
        return replay.Finish()!;
    }

    private static string Describe(RecoveredState state) =>
        $"record {state.LastRecord}, {state.HardState}, {state.Snapshot}, "
        + $"{Structure.Of(state.Entries.Select(entry => $"{entry.Id} {entry.Hash}"))}";
}
