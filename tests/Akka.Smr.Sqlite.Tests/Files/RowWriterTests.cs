using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Files;

public sealed class RowWriterTests
{
    [Fact]
    public void Appended_rows_need_two_searches_in_all()
    {
        var file = FileWith(1, 200);

        Assert.Equal(100, Write(file, Enumerable.Range(50, 100)).Count);

        Assert.Equal(2, file.Searches);
    }

    [Fact]
    public void Repeated_and_unordered_keys_are_counted_once() => Assert.Equal(3, Write(FileWith(1, 5), [3, 3, 4, 5, 6, 1, 4]).Count);

    [Theory]
    [InlineData(15)]
    [InlineData(25)]
    public void Row_whose_key_is_corrupt_is_not_taken_for_a_new_one(byte corrupt)
    {
        var file = FileWith(10, 20, 30);
        file.Entries[1].Key[1] = corrupt;

        Assert.Throws<InvalidDataException>(() => Write(file, [19, 20, 21]));
    }

    [Fact]
    public void Corrupt_key_elsewhere_never_misplaces_a_row_of_a_run_unnoticed()
    {
        var failures = 0;
        for (var corrupt = 0; corrupt < 20; corrupt++)
        {
            var file = FileWith([.. Enumerable.Range(1, 20)]);
            file.Entries[corrupt].Key[1] = 255;
            if (Record.Exception(() => Write(file, Enumerable.Range(100, 5))) is InvalidDataException)
                failures++;
            else
                Assert.Equal(Enumerable.Range(100, 5), file.Entries[20..].Select(static entry => (int)entry.Key[1]));
        }

        Assert.InRange(failures, 1, 19);
    }

    private static TableRow Row(int key) => TableRow.Create(KeySpace.Rows, [(byte)key], [1]);

    private static ListFile FileWith(params int[] keys)
    {
        var file = new ListFile();
        Array.ForEach(keys, key => file.Apply(KeySpace.Rows, Row(key)));
        return file;
    }

    private static RowSum Write(ListFile file, IEnumerable<int> keys)
    {
        var writer = new RowWriter(file, default);
        foreach (var key in keys)
            writer.Apply(new TableChange(Row(key)));
        return writer.Finish();
    }

    /// <summary>Like a page of the engine, it uses a binary search, which a corrupt key misleads.</summary>
    private sealed class ListFile : ITableWriter
    {
        public List<(byte[] Key, byte[] Value)> Entries { get; } = [];

        public int Searches { get; private set; }

        public void Visit(ReadOnlySpan<byte> start, bool descending, EntryVisitor visit)
        {
            Searches++;
            var found = Search(start);
            var at = (found >= 0 ? found : ~found) - (descending ? 1 : 0);
            while (at >= 0 && at < Entries.Count && visit(Entries[at].Key, Entries[at].Value))
                at += descending ? -1 : 1;
        }

        public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            var found = Search(key);
            if (found >= 0)
                Entries.RemoveAt(found);
            Entries.Insert(found >= 0 ? found : ~found, (key.ToArray(), value.ToArray()));
        }

        public void RemoveRange(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive) => throw new NotSupportedException();

        private int Search(ReadOnlySpan<byte> key) =>
            Entries.ConvertAll(static entry => entry.Key).BinarySearch(key.ToArray(), Runtime.BytesComparer.Instance);
    }
}
