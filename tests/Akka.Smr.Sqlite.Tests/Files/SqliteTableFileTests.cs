using System.Text;
using Akka.Persistence.Log.Tests.Disks;
using Akka.Smr.Raft.Log;
using Akka.Smr.Storage.Tables;
using SQLitePCL;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Files;

[Trait("Category", "Slow")]
public sealed class SqliteTableFileTests : TableFileContract, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private protected override ITableStorage Storage => new SqliteTableStorage(Path.Combine(_folder.Path, "tables"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Removed_and_replaced_values_leave_the_files_and_free_their_space()
    {
        var random = new Random(1);
        using (var files = FilesOf(1, kept: 1))
        {
            var numbers = Enumerable.Range(0, 6000).ToArray();
            random.Shuffle(numbers);
            var index = 0;
            foreach (var some in numbers.Chunk(500))
                files.Write(CheckpointOf(files, ++index, Layer(some.Select(static i => Row(i, i % 50 == 0 ? "kept" : "secret")))));
            var full = _folder.Files.Sum(static file => file.Length);

            var changes = Layer(numbers.Where(static i => i % 50 != 0).Select(static i => i % 50 == 1 ? Row(i, "new") : Removal(i)));
            changes.Remove(new KeyRange(KeyOf(3001), KeyOf(6000)));
            files.Write(CheckpointOf(files, ++index, changes));

            Assert.InRange(_folder.Files.Sum(static file => file.Length), 1, full / 10);
            Assert.All(_folder.Files.Where(static file => file.Name.EndsWith("-wal", StringComparison.Ordinal)), IsEmpty);
        }

        var bytes = File.ReadAllBytes(Assert.Single(_folder.Files).FullName);
        Assert.True(bytes.AsSpan().IndexOf("kept"u8) >= 0);
        Assert.Equal(0, bytes.AsSpan().Count("secret"u8));
    }

    /// <summary>Rows of mixed sizes make SQLite move them between pages, which must leave no copy behind.</summary>
    [Fact]
    public void No_replaced_value_stays_in_the_file_after_many_random_checkpoints()
    {
        var (random, live) = (new Random(1), new Dictionary<int, int>());
        using (var files = FilesOf(1, kept: 1, cacheBytes: 8 << 20))
        {
            for (var (index, stamp) = (1, 0); index <= 60; index++)
            {
                var changes = new TableLayer();
                foreach (var number in Enumerable.Range(0, 1000).Select(_ => random.Next(10_000)))
                {
                    var value = string.Concat(Enumerable.Repeat($"<{live[number] = ++stamp:000000}>", random.Next(1, number % 9 * 20 + 3)));
                    var isRemoved = random.Next(4) == 0 && live.Remove(number);
                    var row = TableRow.Create(KeySpace.Rows, KeyOf(number), Encoding.ASCII.GetBytes(value));
                    changes.Apply(isRemoved ? Removal(number) : row);
                }

                files.Write(CheckpointOf(files, index, changes));
            }

            files.Open(minIndex: 0);
            Assert.Equal(live.Count, PageSource.All(files.File).Last().Summary!.Sum.Count);
        }

        var text = File.ReadAllText(Assert.Single(_folder.Files).FullName, Encoding.Latin1);
        var found = text.Split('<').Where(static part => part.Length > 6 && part[6] == '>' && part[..6].All(char.IsAsciiDigit));
        Assert.Empty(found.Select(static part => int.Parse(part[..6], provider: null)).Except(live.Values));
    }

    [Fact]
    public void Flipped_byte_in_a_key_or_value_is_never_read_as_a_wrong_or_missing_row()
    {
        using (var files = FilesOf(1, kept: 1))
            files.Write(CheckpointOf(files, 1, Layer(Enumerable.Range(0, 200).Select(static i => Row(i, "value")))));
        var path = Assert.Single(_folder.Files).FullName;
        var intact = File.ReadAllBytes(path);
        (int, int, int)[] flips = [(7, 8, 0x40), (7, 8, 0x10), (100, 4, 0x10), (100, 0, 0x80), (198, 30, 1), (0, 12, 2)];
        foreach (var (number, offset, bit) in flips)
        {
            var bytes = (byte[])intact.Clone();
            bytes[bytes.AsSpan().IndexOf((byte[])[.. KeyOf(number), .. Row(number, "value").Stored]) + offset] ^= (byte)bit;
            File.WriteAllBytes(path, bytes);
            using var file = new SqliteTableFile(path, CacheBytes);

            Assert.Throws<InvalidDataException>(() => file.Find(KeySpace.Rows, KeyOf(number)));
            Assert.Throws<InvalidDataException>(() => file.Scan(KeySpace.Rows, new KeyRange(KeyOf(number), KeyOf(number + 1))).ToList());
        }
    }

    [Fact]
    public void Power_cut_at_each_disk_operation_leaves_the_old_or_the_new_checkpoint_and_a_sound_file()
    {
        var (random, outcomes) = (new Random(1), new HashSet<long>());
        var before = new SimulatedDisk();
        using (var file = Open(before))
            Write(file, 1, Layer(Enumerable.Range(0, 60).Select(static i => Row(i, "old"))));
        var changes = Layer(Enumerable.Range(40, 40).Select(static i => Row(i, "new")));
        changes.Remove(new KeyRange(KeyOf(0), KeyOf(30)));

        for (var (step, isDone) = (1, false); !isDone; step++)
        {
            var disk = before.AfterPowerCut(null, faultAt: step);
            var isAcknowledged = false;
            try
            {
                using var file = Open(disk);
                Write(file, 2, changes);
                isAcknowledged = true;
            }
            catch (IOException)
            {
                // The power has failed.
            }

            isDone = !disk.IsDead;
            var after = disk.AfterPowerCut(random);
            using (var file = Open(after))
            {
                var summary = PageSource.All(file).Last().Summary!;
                Assert.Equal(summary.Index == 2 || isAcknowledged ? (2, 50) : (1, 60), (summary.Index, summary.Sum.Count));
                outcomes.Add(summary.Index);
            }

            Assert.Equal("ok", CheckIntegrity(after));
        }

        Assert.Equal(2, outcomes.Count);
    }

    [Fact]
    public void Power_cut_does_not_bring_back_an_emptied_write_ahead_log()
    {
        var disk = new SimulatedDisk();
        using var file = Open(disk);
        Write(file, 1, Layer([Row(1, "secret")]));
        Write(file, 2, Layer([Removal(1)]));

        Assert.False(file.HasRemovedValues);
        Assert.True(disk.AfterPowerCut(null).IsEmpty($"{disk.Folder}/store.db-wal"));
    }

    /// <summary>A copy in progress holds no transaction open, so each checkpoint can empty the write-ahead log.</summary>
    private protected override void AfterCheckpoints() =>
        Assert.All(_folder.Files.Where(static file => file.Name.EndsWith("-wal", StringComparison.Ordinal)), IsEmpty);

    private static void IsEmpty(FileInfo file) => Assert.Equal(0, file.Length);

    private static SqliteTableFile Open(SimulatedDisk disk)
    {
        SqliteFiles.Mount(disk);
        return new SqliteTableFile($"{disk.Folder}/store.db", CacheBytes, SqliteFiles.Name);
    }

    private static void Write(SqliteTableFile file, long index, TableLayer layer) => file.Write(writer => Checkpoints.Write(
        writer, layer.Ranges.Select(TableChange.Of).Concat(layer.Rows.Select(static row => new TableChange(row))),
        new EntryId(new LogIndex(index), new Term(1)), [1], keptLists: 2));

    private static string CheckIntegrity(SimulatedDisk disk)
    {
        raw.sqlite3_open_v2($"{disk.Folder}/store.db", out var database, raw.SQLITE_OPEN_READWRITE, SqliteFiles.Name);
        using (database)
        {
            raw.sqlite3_exec(database, "PRAGMA locking_mode = EXCLUSIVE");
            raw.sqlite3_prepare_v2(database, "PRAGMA integrity_check", out var check);
            using (check)
                return raw.sqlite3_step(check) == raw.SQLITE_ROW ? raw.sqlite3_column_text(check, 0).utf8_to_string() : "failed";
        }
    }

    private static byte[] KeyOf(int number) => Encoding.ASCII.GetBytes(FormattableString.Invariant($"key-{number:00000}"));

    private static TableRow Removal(int number) => TableRow.Removal(KeyOf(number));

    /// <summary>Every seventh row is too large to be stored with its key.</summary>
    private static TableRow Row(int number, string word) => TableRow.Create(
        KeySpace.Rows, KeyOf(number), Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(word, number % 7 == 3 ? 1000 : 20))));

    private static TableLayer Layer(IEnumerable<TableRow> rows)
    {
        var layer = new TableLayer();
        foreach (var row in rows)
            layer.Apply(row);
        return layer;
    }
}
