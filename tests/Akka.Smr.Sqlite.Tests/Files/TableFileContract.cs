using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Files;

/// <summary>The behavior that the SQLite files and the simulator's sorted maps share, and the protocols on top of them.</summary>
public abstract class TableFileContract
{
    private protected const int CacheBytes = 64 << 10;

    private static readonly byte[] Letters = [0, 1, 97, 127, 128, 255];

    private protected abstract ITableStorage Storage { get; }

    [Fact]
    public void Visit_orders_keys_by_unsigned_bytes_in_both_directions()
    {
        using var file = Storage.Open("a", CacheBytes);
        byte[][] keys = [[1], [1, 0], [1, 255], [127], [128], [255]];
        file.Write(writer => Array.ForEach([.. Enumerable.Reverse(keys)], key => writer.Put(key, new byte[key[0] * 10])));

        Assert.Equal(keys[1..], Keys(file, [1, 0], descending: false));
        Assert.Equal(Enumerable.Reverse(keys[..4]), Keys(file, [128], descending: true));
    }

    [Fact]
    public void Transaction_sees_its_own_changes_and_is_rolled_back_by_an_exception()
    {
        using var file = Storage.Open("a", CacheBytes);
        file.Write(static writer => writer.Put([1], [1]));

        Assert.Throws<TimeoutException>(() => file.Write(static writer =>
        {
            writer.Put([2], [2]);
            writer.RemoveRange([1], [2]);
            Assert.Equal([[2]], Keys(writer, [0], descending: false));
            throw new TimeoutException();
        }));

        Assert.Equal([[1]], Keys(file, [0], descending: false));
    }

    [Fact]
    public void View_sees_no_later_transaction_until_it_is_released_and_fails_once_the_file_is_closed()
    {
        var file = Storage.Open("a", CacheBytes);
        var view = file.OpenView();
        Assert.Empty(Keys(view, [0], descending: false));
        file.Write(static writer => writer.Put([1], [1]));

        Assert.Empty(Keys(view, [0], descending: false));
        view.Release();
        Assert.Single(Keys(view, [0], descending: false));
        file.Dispose();
        Assert.Throws<IOException>(() => Keys(view, [0], descending: false));
    }

    [Fact]
    public void Files_are_listed_replaced_and_deleted()
    {
        foreach (var (name, key) in new[] { ("orders.1", (byte)1), ("orders.1-copy", (byte)2) })
        {
            using var created = Storage.Open(name, CacheBytes);
            created.Write(writer => writer.Put([key], [1]));
        }

        Assert.Equal(["orders.1", "orders.1-copy"], Storage.List());
        Storage.Replace("orders.1-copy", "orders.1");
        using (var file = Storage.Open("orders.1", CacheBytes))
            Assert.Equal([[2]], Keys(file, [0], descending: false));
        Storage.Delete("orders.1");
        Storage.Delete("orders.1");
        Assert.Empty(Storage.List());
    }

    [Theory]
    [InlineData(1, 64 << 10)]
    [InlineData(2, 8 << 20)]
    public void Random_operations_on_buffer_overlays_and_file_match_a_plain_model(int seed, int cacheBytes)
    {
        var random = new Random(seed);
        using var files = FilesOf(1, kept: 2, cacheBytes);
        TableRows rows = new() { IsReadOnly = false }, neverWritten = new() { IsReadOnly = false };
        var model = NewModel();
        TableLayer? frozen = null;
        SpillChanges? spill = null;
        for (var index = 1; index <= 1500; index++)
        {
            var next = new SortedDictionary<byte[], byte[]>(model, model.Comparer);
            rows.Index = neverWritten.Index = index;
            for (var steps = random.Next(1, 5); steps > 0; steps--)
                Change(random, next, rows, neverWritten);
            var (from, to, limit, descending) = (Key(random), Key(random), random.Next(1, 12), random.Next(2) == 0);
            var expected = next.Where(row => KeyRange.Compare(row.Key, from) >= 0 && KeyRange.Compare(row.Key, to) < 0);
            Assert.Equal(Show((descending ? expected.Reverse() : expected).Take(limit)), Show(rows.Scan(from, to, limit, descending)));
            Assert.Equal(next.GetValueOrDefault(from), rows.Find(from)?.Value.ToArray());

            var succeeds = random.Next(5) > 0;
            model = succeeds ? next : model;
            Array.ForEach([rows, neverWritten], each => (succeeds ? (Action)each.Accept : each.Discard)());
            rows.Release();
            if (spill is not null && random.Next(2) == 0)
                WriteSpill();
            else if (seed > 1 && random.Next(12) == 0)
                spill ??= rows.Spill();
            if (random.Next(15) > 0)
                continue;
            if (frozen is null)
            {
                frozen = rows.Freeze();
                continue;
            }

            WriteSpill();
            files.Write(CheckpointOf(files, index, frozen));
            Assert.Equal(DigestOf(neverWritten), DigestOf(rows));
            rows.OnCheckpointWritten(files.View);
            if (frozen.Spilled is { } obsolete)
                files.Spills.Delete(obsolete);
            frozen = null;
        }

        Assert.Equal(Show(model), Show(rows.Scan([], null, int.MaxValue)));

        void WriteSpill()
        {
            rows.Release();
            spill?.Spill.OnWritten(files.Spills.Write(spill));
            spill = null;
        }
    }

    [Fact]
    public void Row_that_was_missing_is_found_once_a_checkpoint_or_a_new_file_has_it()
    {
        using var files = FilesOf(1, kept: 2);
        TableRows writer = new() { IsReadOnly = false, Index = 1 }, receiver = new();
        Assert.All([writer, receiver], static rows => Assert.Null(rows.Find([7])));

        writer.Put([7], [1]);
        writer.Accept();
        files.Write(CheckpointOf(files, 1, writer.Freeze()));
        writer.OnCheckpointWritten(files.View);
        receiver.Reset(files.View);

        Assert.All([writer, receiver], static rows => Assert.Equal([1], rows.Find([7])?.Value.ToArray()));
    }

    /// <summary>Two sources take checkpoints at different entries. The copy changes between them, and is sometimes late.</summary>
    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 4)]
    [InlineData(3, 30)]
    public void Copy_equals_its_source_while_keys_are_deleted_and_recreated(int seed, int kept)
    {
        var random = new Random(seed);
        using TableFiles one = FilesOf(1, kept), two = FilesOf(2, kept), target = FilesOf(3, kept);
        TableFiles[] sources = [one, two];
        TableRows[] rows = [new() { IsReadOnly = false }, new() { IsReadOnly = false }];
        var (model, index, source, mustBeFull, completed, expired, merged) = (NewModel(), 0, 0, false, 0, 0, 0);
        Advance(60);
        for (var position = target.Copy(mustBeFull).Position; completed < 8;)
        {
            if (random.Next(8) == 0)
                (source, position) = (1 - source, position.ForAnotherSource());
            var page = TablePage.Decode(PageSource.Read(sources[source].File, position, minIndex: 1, maxBytes: 600).Encode());
            if (page.Status == PageStatus.Expired)
            {
                target.DeleteCopy();
                (position, mustBeFull, expired) = (target.Copy(mustBeFull: true).Position, true, expired + 1);
            }
            else if (page.Status != PageStatus.Behind)
            {
                merged += page.Status == PageStatus.Complete && !target.Copy(mustBeFull).IsFull ? 1 : 0;
                target.Copy(mustBeFull).Apply(page);
                position = page.Next;
            }

            if (page.Summary is { } summary)
            {
                Assert.Equal(BitConverter.GetBytes(summary.Index), target.Open(summary.Index));
                Assert.Equal(RowsOf(sources[source]), RowsOf(target));
                Advance(completed++ % 2 == 0 ? 6 : 40);
                position = target.Copy(mustBeFull = false).Position;
            }

            Advance(random.Next(3) / 2);
        }

        Assert.True(kept < 30 ? expired > 0 : merged > 0);

        void Advance(int entries)
        {
            for (; entries > 0; entries--)
            {
                rows[0].Index = rows[1].Index = ++index;
                Change(random, model, rows);
                for (var i = 0; i < rows.Length; i++)
                {
                    rows[i].Accept();
                    if (index == 1 || random.Next(6) == 0)
                        sources[i].Write(CheckpointOf(sources[i], index, rows[i].Freeze()));
                }

                AfterCheckpoints();
            }
        }
    }

    /// <summary>Lets an engine check its files while a copy is in progress.</summary>
    private protected virtual void AfterCheckpoints()
    {
    }

    private protected TableFiles FilesOf(long owner, int kept, int cacheBytes = CacheBytes) => new(
        Storage, new GroupSettings { Name = "store", Tables = new TableSettings { KeptCheckpoints = kept, CacheBytes = cacheBytes } },
        default, new StorageId(owner));

    private protected static TableCheckpoint CheckpointOf(TableFiles files, long index, TableLayer changes) =>
        new(0, new EntryId(new LogIndex(index), new Term(1)), changes, BitConverter.GetBytes(index)) { IsFirst = files.Summary is null };

    private static SortedDictionary<byte[], byte[]> NewModel() => new(Comparer<byte[]>.Create(static (x, y) => KeyRange.Compare(x, y)));

    private static byte[] Key(Random random) => random.GetItems(Letters, random.Next(4));

    private static void Change(Random random, SortedDictionary<byte[], byte[]> model, params TableRows[] all)
    {
        var (key, kind) = (Key(random), random.Next(12));
        if (kind == 0)
        {
            byte[] to = random.Next(4) == 0 ? Key(random) : [.. key, 200];
            foreach (var removed in model.Keys.Where(one => KeyRange.Compare(one, key) >= 0 && KeyRange.Compare(one, to) < 0).ToList())
                model.Remove(removed);
            Array.ForEach(all, rows => rows.RemoveRange(key, to));
        }
        else if (kind < 3)
        {
            model.Remove(key);
            Array.ForEach(all, rows => rows.Remove(key));
        }
        else
        {
            random.NextBytes(model[key] = new byte[random.Next(10) == 0 ? 1000 : random.Next(20)]);
            Array.ForEach(all, rows => rows.Put(key, model[key]));
        }
    }

    private static string DigestOf(TableRows rows)
    {
        var bytes = new System.Buffers.ArrayBufferWriter<byte>();
        rows.WriteDigest(bytes);
        rows.Release();
        return Convert.ToHexString(bytes.WrittenSpan);
    }

    private static string[] RowsOf(TableFiles files) => Show(files.File.Scan(KeySpace.Rows, KeyRange.All));

    private static string[] Show(IEnumerable<TableRow> rows) =>
        Show(rows.Select(static row => KeyValuePair.Create(row.Key, row.Value.ToArray())));

    private static string[] Show(IEnumerable<KeyValuePair<byte[], byte[]>> rows) =>
        [.. rows.Select(static row => $"{Convert.ToHexString(row.Key)}={Convert.ToHexString(row.Value)}")];

    private static List<byte[]> Keys(ITableReader file, byte[] start, bool descending)
    {
        var keys = new List<byte[]>();
        file.Visit(start, descending, (key, _) =>
        {
            keys.Add(key.ToArray());
            return true;
        });
        return keys;
    }
}

public sealed class MemoryTableFileTests : TableFileContract
{
    private protected override ITableStorage Storage { get; } = new MemoryTableStorage();
}
