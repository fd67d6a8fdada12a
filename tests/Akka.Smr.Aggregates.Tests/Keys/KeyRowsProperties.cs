using System.Buffers;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.StateMachines.Tables;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Keys;

/// <summary>Compares the key stores in memory and on disk with a dictionary.</summary>
[Trait("Category", "Slow")]
public sealed class KeyRowsProperties
{
    private const int Slice = 1023;

    [Theory]
    [InlineData(1, uint.MaxValue)]
    [InlineData(2, 15U)]
    public void Stores_match_a_dictionary_and_a_restart_does_not_change_the_rows_on_disk(int seed, uint tagMask)
    {
        var (random, memory, steady, restarted) = (new Random(seed), new MemoryKeyRows(), new TableRows(), new TableRows());
        IKeyRows[] stores = [memory, Open(steady), Open(restarted)];
        var model = new Dictionary<(KeyRowKind, UInt128), KeyRow>();
        var (view, viewed) = (memory.View(), Text([]));
        for (var now = 1; now <= 6000; now++)
        {
            var (kind, number) = (random.Next(8) == 0 ? (KeyRowKind)random.Next(4) : KeyRowKind.Key, (uint)random.Next(1500));
            var id = new UInt128(number, (number * 2654435761U) & tagMask);
            var exists = model.Remove((kind, id), out var old);
            Assert.All(stores, store => Assert.Equal(old.Bytes, store.Find(Slice, kind, id)?.Bytes));
            if (exists && random.Next(3) == 0)
            {
                Array.ForEach(stores, store => store.Remove(old));
            }
            else
            {
                var body = new byte[random.Next(random.Next(50) == 0 ? 40_000 : 100)];
                random.NextBytes(body);
                var expiry = random.Next(20) switch { 0 or 1 => random.Next(now), 2 => ShardKeys.Pinned, _ => now / 2 * 2 };
                var row = model[(kind, id)] = new KeyRow(Slice, kind, expiry, id, body);
                Array.ForEach(stores, store => store.Put(row, isNew: !exists));
            }

            stores[2] = now % 37 == 0 ? Open(restarted) : stores[2];
            if (now % 1000 != 0)
                continue;
            Assert.Equal(viewed, Text(view.SelectMany(static part => KeyPart.Read(part.Write()).ToRows())));
            (view, viewed) = (memory.View(), Text(model.Values.Order()));
            Assert.Equal(viewed, Text(memory.Scan(KeyRow.StartOf(Slice), int.MaxValue)));
            Assert.Equal(model.Values.Sum(static row => row.Bytes.Length), memory.Bytes);
            Assert.Equal(DigestOf(steady), DigestOf(restarted));
        }

        Array.ForEach(stores, static store => store.Drop(Slice));
        Assert.Equal((0, DigestOf(new TableRows())), (memory.Count, DigestOf(steady)));
    }

    [Fact]
    public void Rows_of_different_slices_and_kinds_stay_apart_in_the_shared_index()
    {
        // The index combines an id with its slice and kind, so many of these rows have the same tag and expiry.
        var memory = new MemoryKeyRows();
        List<KeyRow> rows =
        [
            .. from slice in Enumerable.Range(0, 4)
               from kind in Enum.GetValues<KeyRowKind>()
               from number in Enumerable.Range(0, 16)
               select new KeyRow(slice, kind, expiresAt: number % 3, new UInt128((uint)number / 4, (uint)number % 4), [(byte)number]),
        ];
        var stored = rows.FindAll(static row => row.Body.Span[0] % 5 != 0);
        stored.ForEach(row => memory.Put(row, isNew: true));

        memory.Drop(1);
        stored.RemoveAll(static row => row.Slice == 1);

        Assert.All(rows, row => Assert.Equal(stored.Contains(row) ? row.Bytes : null, memory.Find(row.Slice, row.Kind, row.Id)?.Bytes));
        Assert.Equal(stored.Count, memory.Count);
        Assert.Equal(stored.Sum(static row => row.Bytes.Length), memory.Bytes);
    }

    [Fact]
    public void Index_on_disk_does_not_grow_while_keys_expire_as_fast_as_they_arrive()
    {
        var rows = new TableRows();
        var keys = new ShardKeys(Open(rows));
        keys.MoveToDisk();

        for (var now = 1U; now <= 10_000; now++)
            keys.Apply(new KeyRow(Slice, KeyRowKind.Key, now + 1000, now * 2654435761U, []), now, isNew: true);

        Assert.InRange(rows.Scan([], toExclusive: null, int.MaxValue).Count, 1000, 1050);
        Assert.All(Enumerable.Range(9001, 1000), now => Assert.NotNull(keys.Find(Slice, (uint)now * 2654435761U)));
    }

    [Fact]
    public void Pinned_key_on_disk_is_found_after_a_restart_and_later_keys_are_still_indexed_in_batches()
    {
        var rows = new TableRows();
        var table = new KeyTable(() => rows);
        Open(rows).Put(new KeyRow(Slice, KeyRowKind.Key, ShardKeys.Pinned, id: 1000, []), isNew: true);
        var keys = Open(rows);
        Assert.NotNull(keys.Find(Slice, KeyRowKind.Key, id: 1000));

        for (var now = 1U; now <= 300; now++)
            keys.Put(new KeyRow(Slice, KeyRowKind.Key, now, id: now, []), isNew: true);

        Assert.InRange(table.FindNumber(KeyTable.KeyOf(KeyArea.RecentFrom, Slice))!.Value, 2, 300);
    }

    private static DiskKeyRows Open(TableRows rows) => new(new KeyTable(() => rows));

    private static string Text(IEnumerable<KeyRow> rows) => string.Join(' ', rows.Select(static row => Convert.ToHexString(row.Bytes)));

    private static string DigestOf(TableRows rows)
    {
        var digest = new ArrayBufferWriter<byte>();
        rows.WriteDigest(digest);
        return Convert.ToHexString(digest.WrittenSpan);
    }
}
