using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Files;

public sealed class TableMemoryTests
{
    private const long KiB = 1 << 10;
    private const long MiB = 1 << 20;

    private static readonly GroupSettings Shard = Parse("""
        max-pending-bytes = 16 MiB
        raft { max-log-bytes = 64 MiB, max-uncommitted-bytes = 16 MiB, snapshot-after-bytes = 16 MiB, trailing-bytes = 4 MiB }
        """);

    [Theory]
    [InlineData(128 * MiB, 1, 8 * MiB, 4 * MiB, null)]
    [InlineData(128 * MiB, 2, 4 * MiB, 2 * MiB, 4 * MiB)]
    [InlineData(128 * MiB, 8, MiB, 512 * KiB, MiB)]
    [InlineData(128 * MiB, 1000, 128 * KiB, 128 * KiB, 128 * KiB)]
    [InlineData(8192 * MiB, 3, 32 * MiB, 32 * MiB, null)]
    public void Running_replicas_share_the_memory(long available, int replicas, long overlay, long cache, long? log)
    {
        var memory = new TableMemory(new MemoryDefaults(available));
        for (var i = 0; i <= replicas; i++)
            memory.AddReplica();
        memory.RemoveReplica();
        var shard = new MemoryDefaults(available).ForShards(Shard);

        Assert.Equal((overlay, cache, log), (memory.OverlayBytes(shard), memory.CacheBytes(shard), memory.LogBytes(shard)));
    }

    [Fact]
    public void Explicit_limits_do_not_follow_the_memory()
    {
        var memory = new TableMemory(new MemoryDefaults(64 * MiB));
        var settings = Shard with { Tables = Parse("tables { overlay-bytes = 8 MiB, cache-bytes = 8 MiB }").Tables };

        Assert.Equal(new TableSettings { OverlayBytes = 8 * MiB, CacheBytes = 8 * MiB }, settings.Tables);
        Assert.Equal((8 * MiB, 8 * MiB, null), (memory.OverlayBytes(settings), memory.CacheBytes(settings), memory.LogBytes(settings)));
        Assert.Same(settings, new MemoryDefaults(64 * MiB).ForShards(settings));
        Assert.Null(memory.LogBytes(Parse("raft.snapshot-after-bytes = 20 MiB")));
    }

    [Theory]
    [InlineData(100 * MiB)]
    [InlineData(384 * MiB)]
    public void Small_process_keeps_the_size_limit_of_a_decision(long available)
    {
        var raft = new MemoryDefaults(available).ForShards(Shard).Raft;

        Assert.Equal(16 * MiB, Math.Min(raft.MaxUncommittedBytes, raft.MaxLogBytes));
    }

    private static GroupSettings Parse(string settings) =>
        GroupSettings.Create("g", $"akka.smr.group {{ {settings} }}") with { IsShard = true };
}
