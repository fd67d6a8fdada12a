using System.Buffers.Binary;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Files;

public sealed class IndexedKeysTests
{
    private const int PageBytes = 4096;

    private readonly Random _random = new(1);
    private long _index;

    [Fact]
    public void Checkpoint_changes_few_bytes_for_each_key_unlike_rows_in_the_order_of_hashes()
    {
        Assert.InRange(ChangedBytesPerKey(static rows => new IndexedKeys(rows, 0).Add), 100, 400);
        Assert.InRange(ChangedBytesPerKey(static rows => new TableKeys(rows, 0).Add), 1500, 10_000);
    }

    [Fact]
    public void Index_takes_at_most_17_bytes_for_a_key_and_shrinks_with_the_keys()
    {
        var (index, keys) = (new KeyIndex(0), Enumerable.Range(0, 100_000).Select(_ => NextKey()).ToList());
        for (var i = 0; i < keys.Count; i++)
        {
            index.Add(keys[i], i);
            Assert.InRange(index.Bytes, 12L * i, 17L * Math.Max(i, 50_000));
        }

        for (var i = 0; i < keys.Count; i++)
        {
            Assert.Contains(i, index.Find(keys[i])!);
            index.Remove(keys[i], i);
        }

        Assert.Null(index.Find(keys[0]));
        Assert.InRange(index.Bytes, 0, keys.Count);
    }

    [Fact]
    public void Rows_expire_exactly_like_the_records_in_memory()
    {
        var rows = new TableRows();
        var (indexed, memory) = (new IndexedKeys(rows, 0), new MemoryKeys());
        for (var now = 0; now < 300; now++)
        {
            for (var added = _random.Next(8); added > 0; added--)
            {
                var record = NextRecord(now + _random.Next(1, 30), _random.Next(50) == 0 ? 1 << 20 : 10);
                indexed.Add(record);
                memory.Add(record);
            }

            indexed.RemoveExpired(now, limit: 4);
            for (var left = 4; left > 0 && memory.First is { } first && first.ExpiresAt <= now && memory.Remove(first); left--)
                Assert.Null(indexed.Find(first.Key));
            Assert.Equal(memory.RecordBytes, indexed.RecordBytes);
            if (now % 50 == 0)
                indexed = new IndexedKeys(rows, memory.Count);
        }

        Assert.All(memory.Capture(), record => Assert.True(record.Bytes.AsSpan().SequenceEqual(indexed.Find(record.Key)?.Bytes)));
    }

    [Theory]
    [InlineData(10, 0, false, false)]
    [InlineData(50, 0, true, false)]
    [InlineData(50, 2, false, false)]
    [InlineData(50, 10, false, true)]
    [InlineData(1000, 10, true, false)]
    [InlineData(1000, 100, false, true)]
    [InlineData(17_000, 100, false, false)]
    public void Keys_move_by_their_size_and_that_of_the_state(int thousands, long stateMebibytes, bool toFile, bool toMemory)
    {
        var load = new KeyLoad(thousands * 1000L, thousands * 114_000L, stateMebibytes << 20, HeapBytes: 768 << 20);
        var settings = new GroupSettings { Name = "till" };
        Assert.Equal((toFile, toMemory), (load.CallsForFile(settings), load.CallsForMemory(settings)));
    }

    /// <summary>Measures the pages of a file with 10,000 keys that a checkpoint of 400 more changes.</summary>
    private int ChangedBytesPerKey(Func<TableRows, Action<KeyRecord>> create)
    {
        using var folder = new TemporaryFolder();
        var rows = new TableRows();
        var add = create(rows);
        var (before, after) = (PagesAfter(10_000), PagesAfter(400));
        return after.Where((page, at) => at >= before.Length || !page.AsSpan().SequenceEqual(before[at])).Count() * PageBytes / 400;

        byte[][] PagesAfter(int keys)
        {
            for (var i = 0; i < keys; i++)
                add(NextRecord(expiresAt: _index, replyBytes: 50));
            var storage = new SqliteTableStorage(folder.Path);
            using (var files = new TableFiles(storage, new GroupSettings { Name = "till" }, default, new StorageId(1)))
                files.Write(new(0, new EntryId(new LogIndex(_index), new Term(1)), rows.Freeze(), [1]) { IsFirst = files.Open(0) is null });
            return [.. File.ReadAllBytes(Directory.GetFiles(folder.Path, "*.db")[0]).Chunk(PageBytes)];
        }
    }

    private KeyRecord NextRecord(long expiresAt, int replyBytes) => KeyRecord.Create(
        new KeyedPayload(NextKey(), default, TimeSpan.Zero, default), expiresAt,
        new Outcome(ReplyKind.Done, new EntryId(new LogIndex(++_index), new Term(1)), new byte[replyBytes]));

    private UInt128 NextKey()
    {
        Span<byte> bytes = stackalloc byte[KeyText.HashBytes];
        _random.NextBytes(bytes);
        return BinaryPrimitives.ReadUInt128BigEndian(bytes);
    }
}
