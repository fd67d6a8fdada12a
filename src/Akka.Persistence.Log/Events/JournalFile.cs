using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Segments;
using Akka.Persistence.Log.Storage;
using static Akka.Persistence.Log.Events.JournalLimits;

namespace Akka.Persistence.Log.Events;

/// <summary>
/// A journal in a SQLite database that one thread owns and flushes at each commit. An event's key combines the number of its
/// persistence id and its sequence number in one integer, so a new event is stored directly after the last one of its id and costs little
/// more than its own bytes. This is stored format 1; see <see cref="RecentEvents"/> for format 2.
/// </summary>
internal sealed class JournalFile : IJournalStore
{
    /// <summary>The format of a file in which all events are in the main table.</summary>
    public const int Format = 1;

    /// <summary>The columns of an event.</summary>
    public const string Columns = "key, time, writer, adapter, serializer, manifest, checksum, payload";

    /// <summary>The declarations of the columns other than the key.</summary>
    public const string NonKeyColumnDefinitions =
        "time INTEGER NOT NULL, writer TEXT NOT NULL, adapter TEXT NOT NULL, serializer INTEGER NOT NULL, manifest TEXT NOT NULL, checksum "
        + "INTEGER NOT NULL, payload BLOB NOT NULL";

    // From this many writes in one flush on, small events go to the staging table.
    private const int StagingThreshold = 4;
    private const int MaxSweptRows = 1000;

    private readonly string _path;
    private readonly Database _database;
    private readonly Dictionary<string, StreamMetadata> _streams = new(StringComparer.Ordinal);
    private readonly Statement _begin;
    private readonly Statement _commit;
    private readonly Statement _addStream;
    private readonly Statement _markDeleted;
    private readonly Statement _add;
    private readonly Statement _highest;
    private readonly Statement _read;
    private readonly Statement _remove;
    private RecentEvents? _recent;
    private int _writesInTransaction;

    // False only while no row has been removed since the file was rebuilt.
    private bool _hasDeletedBytes = true;

    private JournalFile(string path, Database database)
    {
        (_path, _database) = (path, database);
        _begin = database.Prepare("BEGIN IMMEDIATE");
        _commit = database.Prepare("COMMIT");
        _addStream = database.Prepare("INSERT INTO series (number, id, deleted, highest, checksum) VALUES (?, ?, 0, 0, ?)");
        _markDeleted = database.Prepare("UPDATE series SET deleted = ?, highest = ?, checksum = ? WHERE number = ?");
        _add = database.Prepare($"INSERT INTO events ({Columns}) VALUES (?, ?, ?, ?, ?, ?, ?, ?)");
        _highest = database.Prepare("SELECT max(key) FROM events WHERE key BETWEEN ? AND ?");
        _read = database.Prepare($"SELECT {Columns} FROM events WHERE key BETWEEN ? AND ? ORDER BY key LIMIT ?");
        _remove = database.Prepare(
            "DELETE FROM events WHERE key IN (SELECT key FROM events WHERE key BETWEEN ? AND ? ORDER BY key LIMIT ?)");
        LoadStreams();
    }

    /// <summary>
    /// Opens or creates the file. Throws <see cref="InvalidDataException"/> if it is corrupt, and <see cref="IOException"/> if it cannot be
    /// used.
    /// </summary>
    /// <param name="path">The path of the file. Its folder must exist.</param>
    /// <param name="isChecked">If true, the whole file is checked for corruption.</param>
    /// <param name="disk">The file system.</param>
    /// <param name="vfsName">The name of the SQLite VFS; null for the default.</param>
    public static JournalFile Open(string path, bool isChecked, IDisk disk, string? vfsName = null)
    {
        RewriteWriteAheadLog(path, disk);
        var database = Database.Open(path, vfsName);
        try
        {
            Prepare(path, database, isChecked);
            return new JournalFile(path, database);
        }
        catch
        {
            database.Dispose();
            throw;
        }
    }

    /// <summary>All persistence ids that have ever been written.</summary>
    public IReadOnlyCollection<string> Ids => _streams.Keys;

    /// <summary>False: the rows that an earlier run has left are removed after the next deletion for their id.</summary>
    public bool NeedsSweep => false;

    public bool Contains(string id) => _streams.ContainsKey(id);

    /// <summary>Starts a transaction. All changes until <see cref="Commit"/> are atomic.</summary>
    public void Begin() => _begin.Run();

    /// <summary>Commits and flushes the transaction.</summary>
    public void Commit()
    {
        if (_recent is { IsFull: true })
            _recent.Merge();
        _writesInTransaction = 0;
        _commit.Run();
    }

    /// <summary>Converts a healthy file to the format that all versions can read. Call it just before closing.</summary>
    public void PrepareForClose()
    {
        if (_recent is not null)
            RecentEvents.MergeAndDrop(_database);
    }

    /// <summary>
    /// Appends events. Throws <see cref="RefusedException"/> without changing anything if one of them cannot follow the existing events.
    /// </summary>
    public void Append(IReadOnlyList<(string Id, StoredEvent Event)> events)
    {
        CheckAppend(this, events);
        _writesInTransaction++;
        foreach (var (id, added) in events)
            Append(_streams.GetValueOrDefault(id) ?? AddStream(id), added);
    }

    /// <summary>Returns the highest sequence number ever written for a persistence id; 0 for none.</summary>
    public long HighestOf(string id)
    {
        if (!_streams.TryGetValue(id, out var stream))
            return 0;
        if (stream.Highest is { } known)
            return known;

        _highest.Bind(1, KeyOf(stream, 0));
        _highest.Bind(2, KeyOf(stream, MaxSequenceNr));
        _highest.Step();
        var left = _highest.IsNull(0) ? 0 : _highest.Integer(0) & MaxSequenceNr;
        _highest.Reset();
        var highest = Math.Max(left, stream.HighestAtLastDeletion);
        stream.Highest = highest;
        return highest;
    }

    /// <summary>
    /// Reads one batch of events in order, with at least one event if any exists. Throws <see cref="RefusedException"/> if one is corrupt.
    /// </summary>
    public List<StoredEvent> Read(string id, long from, long to, long maxCount)
    {
        var events = new List<StoredEvent>();
        if (!_streams.TryGetValue(id, out var stream))
            return events;

        var rows = _recent?.Has(stream) == true ? _recent.ReadBoth : _read;
        rows.Bind(1, KeyOf(stream, Math.Clamp(from, stream.Deleted + 1, MaxSequenceNr)));
        rows.Bind(2, KeyOf(stream, Math.Clamp(to, 0, MaxSequenceNr)));
        rows.Bind(3, Math.Min(maxCount, MaxReadCount));
        try
        {
            for (var bytes = 0; bytes < MaxReadBytes && rows.Step(); bytes += events[^1].Payload.Bytes.Length)
                events.Add(ReadRow(rows, id));
        }
        finally
        {
            rows.Reset();
        }

        return events;
    }

    /// <summary>
    /// Marks all events up to a sequence number as deleted, which takes effect at the commit. <see cref="Sweep"/> then removes them from
    /// the file.
    /// </summary>
    public void Delete(string id, long to)
    {
        if (!_streams.TryGetValue(id, out var stream))
            return;
        var highest = HighestOf(id);
        stream.Deleted = Math.Max(stream.Deleted, Math.Min(to, highest));
        stream.HighestAtLastDeletion = highest;
        _markDeleted.Bind(1, stream.Deleted);
        _markDeleted.Bind(2, highest);
        _markDeleted.Bind(3, stream.Checksum);
        _markDeleted.Bind(4, stream.Number);
        _markDeleted.Run();
    }

    /// <summary>
    /// Removes up to a thousand deleted events from the file; more at once would delay writers. Returns true if more may remain.
    /// </summary>
    public bool Sweep(string id)
    {
        if (!_streams.TryGetValue(id, out var stream))
            return false;
        if (_recent?.Has(stream) == true)
            _recent.Merge();
        _remove.Bind(1, KeyOf(stream, 0));
        _remove.Bind(2, KeyOf(stream, stream.Deleted));
        _remove.Bind(3, MaxSweptRows);
        _remove.Run();
        _hasDeletedBytes |= _database.Changes > 0;
        return _database.Changes == MaxSweptRows;
    }

    public void BeginScrub()
    {
    }

    /// <summary>Rebuilds the file after the sweep, because even <c>secure_delete</c> misses the copies of rows that have moved.</summary>
    public bool ContinueScrub(string id)
    {
        Begin();
        var hasMore = Sweep(id);
        Commit();
        if (hasMore || !_hasDeletedBytes)
            return hasMore;
        _database.Run("VACUUM");
        if (_database.Run("PRAGMA wal_checkpoint(TRUNCATE)") != "0")
            throw Database.InUse(_path);

        // SQLite does not flush the truncation of its log. This commit does.
        _database.Run($"PRAGMA user_version = {(_recent is null ? Format : RecentEvents.Format)}");
        _hasDeletedBytes = false;
        return false;
    }

    public void Dispose() => _database.Dispose();

    /// <summary>
    /// Checks the write-ahead log of a previous run for corruption, and rewrites it. After a failed flush, the operating system may show
    /// data that is not on the disk, and a later flush may do nothing. SQLite would copy that data into the database. After a power failure
    /// it would then find an older log, and copy that over the database.
    /// </summary>
    private static void RewriteWriteAheadLog(string path, IDisk disk)
    {
        var name = path + "-wal";
        if (disk.IsEmpty(name))
            return;
        if (disk.IsEmpty(path))
            throw Database.Malformed(path, "it is missing or empty, but its write-ahead log exists");

        // A process that has the database open would keep writing to the replaced file, and lose those writes.
        using var locked = disk.LockDatabase(path) ?? throw Database.InUse(path);
        if (disk.Read(name) is not { Length: > 0 } log)
            return;
        if (WriteAheadLog.FindCorruption(log) is { } damage)
            throw Database.Malformed(path, damage);

        var copy = name + ".copy";
        disk.Write(copy, log, []);
        disk.Move(copy, name);
        disk.FlushFolder(Path.GetDirectoryName(path)!);
    }

    private static void Prepare(string path, Database database, bool isChecked)
    {
        // One process, one connection: this keeps the write-ahead log's index in memory and locks out other processes.
        database.Run("PRAGMA locking_mode = EXCLUSIVE");
        if (database.Run("PRAGMA journal_mode = WAL") is not "wal" and var mode)
            throw new IOException(
                $"{path} cannot be used safely: SQLite's journal_mode is {mode} instead of wal. The file must be on a local disk.");
        database.Run("PRAGMA synchronous = FULL");
        database.Run("PRAGMA fullfsync = ON");

        // Otherwise the undo data of a statement that changes many rows would go to a file outside the folder.
        database.Run("PRAGMA temp_store = MEMORY");

        var format = database.Run("PRAGMA user_version");
        if (format == "0" && database.Run("SELECT count(*) FROM sqlite_schema") is not "0")
            throw new IOException($"{path} belongs to another program. Give this node a folder of its own: akka.persistence.log.folder.");
        if (format == "0")
            Create(database);
        else if (format != $"{Format}" && format != $"{RecentEvents.Format}")
            throw new IOException(
                $"{path} has format {format}, which a newer version has written; this version reads formats up to {FormatMarker.Format}. "
                + $"Reinstall the newer version.");
        else if (isChecked && database.Run("PRAGMA quick_check(1)") is not "ok" and var problem)
            throw Database.Malformed(path, problem ?? "it cannot be read");
        if (format == $"{RecentEvents.Format}")
            RecentEvents.MergeAndDrop(database);
    }

    private static void Create(Database database)
    {
        database.Run("BEGIN IMMEDIATE");
        database.Run(
            "CREATE TABLE series (number INTEGER PRIMARY KEY, id TEXT NOT NULL, deleted INTEGER NOT NULL, highest INTEGER NOT NULL, "
            + "checksum INTEGER NOT NULL) STRICT");
        database.Run($"CREATE TABLE events (key INTEGER PRIMARY KEY, {NonKeyColumnDefinitions}) STRICT");
        database.Run($"PRAGMA user_version = {Format}");
        database.Run("COMMIT");
    }

    private static long KeyOf(StreamMetadata stream, long sequenceNr) => (stream.Number << SequenceBits) | sequenceNr;

    private void LoadStreams()
    {
        using var all = _database.Prepare("SELECT number, id, deleted, highest, checksum FROM series ORDER BY number");
        while (all.Step())
        {
            var id = all.Text(1);
            var stream = new StreamMetadata(id, all.Integer(0)) { Deleted = all.Integer(2), HighestAtLastDeletion = all.Integer(3) };
            if (all.Integer(4) != stream.Checksum || stream.Number != _streams.Count + 1 || !_streams.TryAdd(id, stream))
                throw Database.Malformed(_path, $"its list of persistence ids is wrong at number {_streams.Count + 1}");
        }
    }

    private StreamMetadata AddStream(string id)
    {
        var number = _streams.Count + 1L;
        var added = new StreamMetadata(id, number) { Highest = 0 };
        _addStream.Bind(1, number);
        _addStream.Bind(2, id);
        _addStream.Bind(3, added.Checksum);
        _addStream.Run();
        _streams.Add(id, added);
        return added;
    }

    private void Append(StreamMetadata stream, StoredEvent added)
    {
        var key = KeyOf(stream, added.SequenceNr);
        var bytes = added.Payload.Bytes.Length;
        var useStaging = _writesInTransaction >= StagingThreshold || _recent is { IsEmpty: false };
        var add = useStaging && bytes <= RecentEvents.MaxEventBytes
            ? (_recent ??= new RecentEvents(_database)).PrepareInsert(stream, bytes)
            : _add;
        add.Bind(1, key);
        add.Bind(2, added.Time);
        add.Bind(3, added.Writer);
        add.Bind(4, added.Adapter);
        add.Bind(5, added.Payload.Serializer);
        add.Bind(6, added.Payload.Manifest);
        add.Bind(7, added.ChecksumAt(key));
        add.Bind(8, added.Payload.Bytes);
        add.Run();
        stream.Highest = added.SequenceNr;
    }

    private StoredEvent ReadRow(Statement rows, string id)
    {
        var key = rows.Integer(0);
        var payload = new StoredPayload((int)rows.Integer(4), rows.Text(5), rows.Bytes(7).ToArray());
        var read = new StoredEvent(key & MaxSequenceNr, rows.Integer(1), rows.Text(2), rows.Text(3), payload);
        return read.ChecksumAt(key) == rows.Integer(6)
            ? read
            : throw new RefusedException(Database.CorruptionError(_path, $"event {read.SequenceNr} of {id} has a wrong checksum"));
    }
}
