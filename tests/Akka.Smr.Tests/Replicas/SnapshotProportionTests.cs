using Akka.Smr.Model.Settings;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

public sealed class SnapshotProportionTests
{
    private const long MiB = 1 << 20;

    private static readonly GroupSettings Defaults = GroupSettings.Create("bank", SmrSettings.Reference);

    private static readonly GroupSettings Shard =
        Defaults with { IsShard = true, Raft = Defaults.Raft with { MaxLogBytes = 64 * MiB, SnapshotAfterBytes = 16 * MiB } };

    [Theory]
    [InlineData(1, 200)]
    [InlineData(100, 200)]
    [InlineData(100, 0)]
    public void Snapshot_has_at_most_twice_the_bytes_of_the_records_since_the_last(long stateMebibytes, long entryBytes)
    {
        var records = Defaults.SnapshotAfterRecords;
        while (!SnapshotProportion.IsDue(Defaults, new JournalGrown(records, records * entryBytes), stateMebibytes * MiB))
            records += 5000;

        // A record has 128 bytes besides its entries.
        var perRecord = stateMebibytes * MiB / records;
        Assert.InRange(perRecord, records == Defaults.SnapshotAfterRecords ? 0 : entryBytes + 128, 2 * (entryBytes + 128));
    }

    [Fact]
    public void Explicit_record_limit_applies_to_a_state_of_any_size() =>
        Assert.True(SnapshotProportion.IsDue(Defaults with { SnapshotAfterRecords = 1000 }, new JournalGrown(1000, 0), 1000 * MiB));

    [Theory]
    [InlineData(10, 8192, false, 16)]
    [InlineData(100, 8192, false, 100)]
    [InlineData(1000, 8192, false, 256)]
    [InlineData(100, 256, false, 16)]
    [InlineData(100, 8192, true, 16)]
    public void Log_of_a_shard_grows_to_the_size_of_its_snapshot_if_the_heap_has_room(long state, long heap, bool isLow, long expected) =>
        Assert.Equal(expected * MiB, SnapshotProportion.AfterBytes(Shard, new MemoryDefaults(heap * MiB), state * MiB, isLow));

    [Theory]
    [InlineData(true, 64, 20)]
    [InlineData(true, 80, 16)]
    [InlineData(false, 64, 16)]
    public void Explicit_log_limits_apply_to_a_state_of_any_size(bool isShard, long maxLog, long after)
    {
        var raft = Shard.Raft with { MaxLogBytes = maxLog * MiB, SnapshotAfterBytes = after * MiB };
        var settings = Shard with { IsShard = isShard, Raft = raft };

        Assert.Equal(after * MiB, SnapshotProportion.AfterBytes(settings, new MemoryDefaults(8192 * MiB), 1000 * MiB, false));
    }
}
