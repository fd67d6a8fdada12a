using Akka.Shared;
using Akka.Smr.Storage.Tables;
using SQLitePCL;

namespace Akka.Smr.Sqlite;

/// <summary>
/// A connection to a table file, which one thread uses at a time. A search reads the whole row of each key that it compares, so large
/// values are kept in a second table, and their row in the first has an empty value.
/// </summary>
internal sealed class Connection : ITableWriter, IDisposable
{
    // With its key, such a value usually fits into the part of a 4 KiB page that SQLite allows for a row.
    private const int MaxInlineBytes = 880;

    // A checkpoint waits this long for a view that keeps it from emptying the write-ahead log.
    private const int BusyMilliseconds = 250;

    // The statements for 1, 2, 4 and more rows. One that could abort would need a statement journal.
    private static readonly string[] Inserts =
    [
        .. Enumerable.Range(0, 6)
            .Select(static power => $"INSERT OR IGNORE INTO rows VALUES {string.Join(", ", Enumerable.Repeat("(?, ?)", 1 << power))}"),
    ];

    private readonly string _path;
    private readonly sqlite3 _database;
    private readonly Dictionary<string, sqlite3_stmt> _statements = new(ReferenceEqualityComparer.Instance);
    private long? _cacheBytes;

    static Connection() => Batteries_V2.Init();

    public Connection(string path, long cacheBytes, string? vfs, bool mayCreate)
    {
        _path = path;
        if (mayCreate && vfs is null)
            PrivateFiles.CreateDatabase(path);
        var flags = raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_NOMUTEX | (mayCreate ? raw.SQLITE_OPEN_CREATE : 0);
        var code = raw.sqlite3_open_v2(path, out _database, flags, vfs!);
        try
        {
            Check(code);
            raw.sqlite3_extended_result_codes(_database, 1);
            raw.sqlite3_busy_timeout(_database, BusyMilliseconds);
            if (vfs is not null)
                Execute("PRAGMA locking_mode = EXCLUSIVE");
            LimitCache(cacheBytes);
            Execute("PRAGMA cell_size_check = ON");
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The name of the native library, which the application can replace.</summary>
    public static string LibraryName => raw.GetNativeLibraryName();

    public bool IsInTransaction => raw.sqlite3_get_autocommit(_database) == 0;

    /// <summary>False if a view has kept the last <see cref="EmptyLog"/> from completing.</summary>
    public bool IsLogEmpty { get; private set; }

    public void LimitCache(long bytes)
    {
        if (bytes != _cacheBytes)
            Execute(FormattableString.Invariant($"PRAGMA cache_size = -{bytes >> 10}"));
        _cacheBytes = bytes;
    }

    /// <summary>Runs statements once.</summary>
    public void Execute(string statements) => Check(raw.sqlite3_exec(_database, statements));

    /// <summary>Runs a constant statement, which stays prepared.</summary>
    public void Run(string text, ReadOnlySpan<byte> first = default, ReadOnlySpan<byte> second = default)
    {
        var statement = Bind(text, first, second);
        try
        {
            Step(statement);
        }
        finally
        {
            Reset(statement);
        }
    }

    public void Visit(ReadOnlySpan<byte> start, bool descending, EntryVisitor visit)
    {
        var rows = Bind(
            descending ? "SELECT k, v FROM rows WHERE k < ?1 ORDER BY k DESC" : "SELECT k, v FROM rows WHERE k >= ?1 ORDER BY k", start);
        try
        {
            for (var wantsMore = true; wantsMore && Step(rows);)
            {
                var key = raw.sqlite3_column_blob(rows, 0);
                var value = raw.sqlite3_column_blob(rows, 1);
                wantsMore = value.IsEmpty ? VisitLarge(key, visit) : visit(key, value);
            }
        }
        finally
        {
            Reset(rows);
        }
    }

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var isLarge = value.Length > MaxInlineBytes;
        Run("INSERT OR REPLACE INTO rows VALUES (?1, ?2)", key, isLarge ? [] : value);
        Run(isLarge ? "INSERT OR REPLACE INTO large VALUES (?1, ?2)" : "DELETE FROM large WHERE k = ?1", key, value);
    }

    public void Add(ReadOnlySpan<(byte[] Key, byte[] Value)> entries)
    {
        while (!entries.IsEmpty)
        {
            var power = Math.Min(int.Log2(entries.Length), Inserts.Length - 1);
            Insert(Prepare(Inserts[power]), entries[..(1 << power)]);
            entries = entries[(1 << power)..];
        }
    }

    public void RemoveRange(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive)
    {
        Run("DELETE FROM rows WHERE k >= ?1 AND k < ?2", from, toExclusive);
        Run("DELETE FROM large WHERE k >= ?1 AND k < ?2", from, toExclusive);
    }

    /// <summary>Moves the write-ahead log into the database and empties it, as far as the open views allow.</summary>
    public void EmptyLog()
    {
        IsLogEmpty = false;
        if (!TryCheckpoint(raw.SQLITE_CHECKPOINT_FULL, out var frames))
            return;

        // The log tells which pages to scrub, so it is kept until that is done. The count is negative if the file has no log.
        if (frames > 0)
            PageScrubber.Run(_database, _path);
        if (!TryCheckpoint(raw.SQLITE_CHECKPOINT_TRUNCATE, out _))
            return;
        PageScrubber.FlushLog(_database, _path);
        IsLogEmpty = true;
    }

    /// <summary>Like <see cref="EmptyLog"/>, but waits for no view.</summary>
    public void EmptyLogWithoutWaiting()
    {
        raw.sqlite3_busy_timeout(_database, 0);
        try
        {
            EmptyLog();
        }
        finally
        {
            raw.sqlite3_busy_timeout(_database, BusyMilliseconds);
        }
    }

    public void Dispose()
    {
        foreach (var statement in _statements.Values)
            statement.Dispose();
        _database.Dispose();
    }

    // The bindings are cleared so that a statement does not retain a copy of a large value.
    private static void Reset(sqlite3_stmt statement)
    {
        raw.sqlite3_reset(statement);
        raw.sqlite3_clear_bindings(statement);
    }

    private bool TryCheckpoint(int mode, out int frames)
    {
        var code = raw.sqlite3_wal_checkpoint_v2(_database, "main", mode, out frames, out _);
        if ((code & 0xff) == raw.SQLITE_BUSY)
            return false;
        Check(code);
        return true;
    }

    private bool VisitLarge(ReadOnlySpan<byte> key, EntryVisitor visit)
    {
        var large = Bind("SELECT v FROM large WHERE k = ?1", key);
        try
        {
            return Step(large)
                ? visit(key, raw.sqlite3_column_blob(large, 0))
                : throw new InvalidDataException($"{_path} lacks the value of a row.");
        }
        finally
        {
            Reset(large);
        }
    }

    private void Insert(sqlite3_stmt statement, ReadOnlySpan<(byte[] Key, byte[] Value)> entries)
    {
        try
        {
            var position = 0;
            foreach (var (key, value) in entries)
            {
                var isLarge = value.Length > MaxInlineBytes;
                Bind(statement, ++position, key);
                Bind(statement, ++position, isLarge ? [] : value);
                if (isLarge)
                    Run("INSERT OR REPLACE INTO large VALUES (?1, ?2)", key, value);
            }

            Step(statement);
        }
        finally
        {
            Reset(statement);
        }
    }

    private sqlite3_stmt Prepare(string text)
    {
        if (!_statements.TryGetValue(text, out var statement))
        {
            Check(raw.sqlite3_prepare_v3(_database, text, raw.SQLITE_PREPARE_PERSISTENT, out statement));
            _statements.Add(text, statement);
        }

        return statement;
    }

    private sqlite3_stmt Bind(string text, ReadOnlySpan<byte> first, ReadOnlySpan<byte> second = default)
    {
        var statement = Prepare(text);
        var count = raw.sqlite3_bind_parameter_count(statement);
        for (var i = 1; i <= count; i++)
            Bind(statement, i, i == 1 ? first : second);
        return statement;
    }

    private void Bind(sqlite3_stmt statement, int position, ReadOnlySpan<byte> bytes) =>
        Check(bytes.IsEmpty ? raw.sqlite3_bind_zeroblob(statement, position, 0) : raw.sqlite3_bind_blob(statement, position, bytes));

    private bool Step(sqlite3_stmt statement)
    {
        var code = raw.sqlite3_step(statement);
        if (code is not (raw.SQLITE_ROW or raw.SQLITE_DONE))
            Check(code);
        return code == raw.SQLITE_ROW;
    }

    private void Check(int code)
    {
        if (code == raw.SQLITE_OK)
            return;
        var detail = $"{raw.sqlite3_errmsg(_database).utf8_to_string()} (SQLite's code {code})";
        throw (code & 0xff) switch
        {
            // The statements are fixed and valid, so SQLITE_ERROR means that the schema is corrupt.
            raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB or raw.SQLITE_ERROR => new InvalidDataException($"{_path}: {detail}."),
            raw.SQLITE_FULL => new IOException($"{_path} cannot grow: {detail}. Free some space on its disk."),
            raw.SQLITE_BUSY => new IOException($"{_path} is locked by another process, such as a SQLite tool. Stop that process."),
            _ => new IOException($"{_path} cannot be used: {detail}. Check the disk, and the permissions of tables.folder."),
        };
    }
}
