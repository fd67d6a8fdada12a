using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Segments;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Folders;

/// <summary>
/// Determines the format of a folder's journal, and opens, creates or migrates it. The caller holds the folder's lock.
/// <para>A segment journal is first built under a pending manifest, which counts for nothing. Replacing <c>events.db</c> with the
/// <see cref="FormatMarker"/> commits it for all versions at once. Only then is the real manifest written.</para>
/// </summary>
/// <param name="path">The path of the folder.</param>
/// <param name="disk">The file system.</param>
/// <param name="vfsName">The name of the SQLite VFS; null for the default.</param>
internal sealed class JournalFolder(string path, IDisk disk, string? vfsName = null)
{
    /// <summary>The name of the SQLite journal, and of the marker of a segment journal.</summary>
    public const string DatabaseName = SegmentFolder.MarkerName;

    private readonly SegmentFolder _segments = new(path, disk);
    private readonly string _database = Path.Combine(path, DatabaseName);

    /// <inheritdoc cref="SegmentFolder.Schedule"/>
    public Action<Action> Schedule
    {
        get => _segments.Schedule;
        init => _segments = _segments with { Schedule = value };
    }

    /// <summary>Receives the faults that a segment journal finds.</summary>
    public DiskFaults Faults
    {
        get => _segments.Faults;
        init => _segments = _segments with { Faults = value };
    }

    private bool HasMarker => FormatMarker.FormatOf(_database, disk) == FormatMarker.Format;

    /// <summary>Returns the journal's format, or null if the folder has no journal. Changes no file.</summary>
    public JournalFormat? FindFormat()
    {
        var files = disk.Files(path);
        var format = FormatMarker.FormatOf(_database, disk);
        var hasManifest = files.Contains(Path.GetFileName(_segments.Manifest));
        if (format == FormatMarker.Format
            || (hasManifest && disk.IsEmpty(_database + "-wal") && FormatMarker.IsReplaceable(_database, disk)))
            return JournalFormat.Segments;

        // Opening the database reports a newer format.
        if (format > FormatMarker.Format)
            return JournalFormat.Sqlite;
        if (hasManifest)
        {
            throw new IOException(
                $"{path} has a journal in segments, but its file {DatabaseName} is not the marker of such a journal. The marker was "
                + "damaged, or was replaced by another journal. Nothing was changed. To continue with the segments, move "
                + $"{DatabaseName} and {DatabaseName}-wal out of the folder.");
        }

        if (!disk.IsEmpty(_database) || !disk.IsEmpty(_database + "-wal"))
            return JournalFormat.Sqlite;

        // A new journal has no segment before its manifest exists, so loading reports the manifest as missing.
        if (_segments.SegmentNumbers().Count > 0)
            return JournalFormat.Segments;
        return files.Contains(DatabaseName) ? JournalFormat.Sqlite : null;
    }

    /// <summary>
    /// Opens or creates the journal. Throws <see cref="InvalidDataException"/> if it is corrupt, and <see cref="IOException"/> if it cannot
    /// be used.
    /// </summary>
    /// <param name="options">The settings.</param>
    /// <param name="log">Receives a message at the start and at the end of a migration.</param>
    /// <param name="warn">Receives a message if the last write to a segment is discarded.</param>
    public IJournalStore Open(JournalOptions options, Action<string>? log = null, Action<string>? warn = null)
    {
        try
        {
            return OpenInItsFormat(options, log, warn);
        }
        catch (InvalidDataException corrupt)
        {
            Database.MarkMalformed(corrupt);
            throw;
        }
    }

    /// <summary>Opens a journal of the format <see cref="JournalFormat.Segments"/> for reading. Changes no file.</summary>
    public SegmentJournal ReadSegments() => SegmentJournal.OpenReadOnly(_segments, ReadManifest());

    /// <summary>
    /// Converts a journal of the format <see cref="JournalFormat.Sqlite"/> to segments. After a failure or a crash at any point, the folder
    /// has all events in one of the two formats. The next <see cref="Open"/> completes or removes what is left.
    /// </summary>
    /// <param name="segmentBytes">The size of the segments.</param>
    /// <param name="report">Receives the completed and the total number of steps. It may throw to cancel the migration.</param>
    public void Migrate(int segmentBytes, Action<long, long> report)
    {
        using (var source = OpenSqlite(isChecked: true))
        {
            try
            {
                SegmentMigration.CopyAndCompare(source, _segments, segmentBytes, report);
            }
            catch (Exception failure)
            {
                // The usual cause is a full disk, which the partial copy must not keep full.
                _segments.DeleteLeftovers(_segments.SegmentNumbers());
                if (failure is IOException)
                    throw MigrationFailure(failure.Message, failure);
                throw;
            }
        }

        // SQLite would apply a remaining write-ahead log to the marker. Closing deletes the log, but does not report a failure.
        if (!disk.IsEmpty(_database + "-wal"))
        {
            _segments.DeleteLeftovers(_segments.SegmentNumbers());
            throw MigrationFailure("SQLite could not move its write-ahead log into the database", null);
        }

        disk.FlushFolder(path);
        WriteMarker();
    }

    private IJournalStore OpenInItsFormat(JournalOptions options, Action<string>? log, Action<string>? warn)
    {
        var format = FindFormat();
        if ((format ?? options.Format) == JournalFormat.Sqlite)
        {
            if (!options.Migrates)
                return OpenSqlite(options.IsChecked);
            log?.Invoke($"Migrating the journal in {path} from SQLite to segments. Requests wait until that is complete.");
            Migrate(options.SegmentBytes, static (_, _) => { });
            log?.Invoke($"The journal in {path} is migrated to segments.");
        }
        else if (format is null)
        {
            _segments.Replace(_segments.PendingManifest, new Manifest(Guid.NewGuid(), []).ToBytes());
            WriteMarker();
        }

        return OpenSegments(options.SegmentBytes, mayLackDurableMarker: format == JournalFormat.Segments, warn);
    }

    private JournalFile OpenSqlite(bool isChecked)
    {
        var file = JournalFile.Open(_database, isChecked, disk, vfsName);
        try
        {
            // Any segments are from a migration that was not committed.
            _segments.DeleteLeftovers(_segments.SegmentNumbers());
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private SegmentJournal OpenSegments(int segmentBytes, bool mayLackDurableMarker, Action<string>? warn)
    {
        var manifest = ReadManifest();

        // The run that wrote the marker may have ended before the marker was durable. The manifest must not become durable first.
        if (mayLackDurableMarker && (disk.IsEmpty(_segments.Manifest) || !HasMarker))
            WriteMarker();
        return SegmentJournal.Open(_segments, manifest, _segments.Manifest, segmentBytes, warn);
    }

    private Manifest ReadManifest()
    {
        if (!HasMarker)
            Faults.OnCorrupt(_database, "it is missing or is not the marker of a journal in segments");
        var pending = Manifest.Find(_segments.PendingManifest, disk);
        if (Manifest.Find(_segments.Manifest, disk) is { } manifest)
            return manifest with { IsFinal = pending?.Journal == manifest.Journal && pending.Segments.SequenceEqual(manifest.Segments) };

        // A journal that has just been committed has only the pending manifest.
        var (copy, isMissing) = (Manifest.Find(_segments.ManifestCopy, disk), disk.IsEmpty(_segments.Manifest));
        var what = isMissing ? "it is missing or empty, but other files of the journal exist" : "its header or checksum is wrong";
        if (!isMissing || pending is null || pending.Journal == copy?.Journal)
            Faults.OnCorrupt(_segments.Manifest, what);
        return pending is not null && HasMarker ? pending with { IsFinal = true }
            : copy is not null ? copy with { IsCopy = true }
            : throw Database.CorruptionError(_segments.Manifest, what);
    }

    private void WriteMarker() => _segments.Replace(_database, FormatMarker.ToBytes());

    private IOException MigrationFailure(string why, Exception? cause) => new(
        $"The journal in {path} cannot be migrated to segments: {why.TrimEnd('.')}. It still has all events in SQLite. A migration needs "
        + $"free space for a copy of them. To continue with SQLite, leave {JournalOptions.Section}.migrate off.",
        cause);
}
