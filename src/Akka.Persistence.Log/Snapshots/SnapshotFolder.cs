using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Snapshots;

/// <summary>
/// The snapshots of one folder. Each persistence id that has snapshots has a subfolder with one file per snapshot, named by its sequence
/// number. A single thread runs all requests in order.
/// </summary>
internal sealed class SnapshotFolder
{
    private const int MaxReadableLength = 60;

    // What a verification counts for each file and folder besides its content, so that many small ones also end a step.
    private const int BytesPerAccess = 4096;

    // Small snapshots, such as high-water marks, replace each other. The reserve lets that continue on a full disk.
    private const int MaxSmallBytes = 64 << 10;
    private const int ReserveBytes = 448 << 10;

    private readonly string _path;
    private readonly IDisk _disk;
    private readonly Action _open;
    private readonly DiskFaults _faults;
    private readonly SnapshotListings _listings;
    private readonly SpaceReserve? _reserve;
    private readonly StorageThread<Action> _thread;

    // The folders whose visible entries are known to be durable.
    private readonly HashSet<string> _flushed = new(StringComparer.Ordinal);

    // The persistence ids of the folders that this run has used. A corrupt file cannot tell its id.
    private readonly Dictionary<string, string> _ids = new(StringComparer.Ordinal);
    private bool _hasSaved;

    /// <summary>Starts the folder's thread.</summary>
    /// <param name="path">The path of the folder.</param>
    /// <param name="disk">The file system.</param>
    /// <param name="open">Called before each request. Throws if the folder cannot be locked.</param>
    /// <param name="faults">Counts failed saves and corrupt files.</param>
    /// <param name="reserve">The file that reserves space for small snapshots; null for none.</param>
    public SnapshotFolder(string path, IDisk disk, Action open, DiskFaults? faults = null, string? reserve = null)
    {
        (_path, _disk, _open, _faults) = (path, disk, open, faults ?? new DiskFaults());
        _listings = new SnapshotListings(disk);
        _reserve = reserve is null ? null : new SpaceReserve(disk, reserve, ReserveBytes);
        _thread = new StorageThread<Action>(
            "akka-persistence-snapshots", static requests => requests.ForEach(static request => request()), static () => { });
    }

    // There is one thread, so there is at most one unfinished file.
    private string Unfinished => Path.Combine(_path, "unfinished");

    /// <summary>Saves a snapshot, replacing any with the same sequence number.</summary>
    public Task<bool> Save(StoredSnapshot snapshot) => Enqueue(() =>
    {
        var folder = FolderOf(snapshot.Id);
        _ids[folder] = snapshot.Id;
        try
        {
            if (!_hasSaved)
                _reserve?.Reclaim();
            _hasSaved = true;
            if (_reserve is not null && snapshot.Payload.Bytes.Length <= MaxSmallBytes)
                _reserve.Run(Write);
            else
                Write();
            _listings.OnSaved(folder, snapshot.SequenceNr);
            Flush(folder);
            return true;
        }
        catch (IOException failure)
        {
            _faults.OnWriteFailed(failure);

            // The partial file must not keep the disk full.
            if (DiskErrors.IsFull(failure) && !_disk.IsEmpty(Unfinished))
                _disk.Delete(Unfinished);
            throw;
        }

        void Write()
        {
            _disk.CreateFolder(folder);
            _disk.Write(Unfinished, snapshot.Head(), snapshot.Payload.Bytes);
            _flushed.Remove(folder);
            _disk.Move(Unfinished, FileOf(folder, snapshot.SequenceNr));
        }
    });

    /// <summary>
    /// Loads the matching snapshot with the highest sequence number, or returns null. Fails if that snapshot is corrupt, because the events
    /// since an older one may have been deleted.
    /// </summary>
    public Task<StoredSnapshot?> Load(string id, SnapshotSelectionCriteria criteria) => Enqueue(() => Find(id, criteria).FirstOrDefault());

    /// <summary>Runs a job that reads parts of snapshots whose payloads are byte arrays. The job must verify the bytes itself.</summary>
    /// <param name="id">The persistence id.</param>
    /// <param name="job">
    /// Its argument opens the snapshot with the highest sequence number up to a given one, and closes the previous one. That returns the
    /// number and a function that reads at an offset of the payload; null if there is no such snapshot.
    /// </param>
    public Task<bool> ReadParts(string id, Action<Func<long, (long, Func<long, Memory<byte>, int>)?>> job) => Enqueue(() =>
    {
        var (folder, payloadAt) = (FolderOf(id), new StoredSnapshot(id, 0, 0, new StoredPayload(0, "", [])).Head().Length);
        (long Number, IDiskFile File)? opened = null;
        try
        {
            job(Open);
            return true;
        }
        finally
        {
            opened?.File.Dispose();
        }

        (long, Func<long, Memory<byte>, int>)? Open(long upTo)
        {
            if (_listings.Highest(folder, upTo) is not { } number)
                return null;
            if (opened?.Number != number)
            {
                opened?.File.Dispose();
                opened = (number, _disk.Open(FileOf(folder, number), FileAccess.Read));
            }

            return (number, (offset, buffer) => opened!.Value.File.Read(buffer.Span, payloadAt + offset));
        }
    });

    /// <summary>Deletes the snapshot with a sequence number. If a timestamp is given, it must match too.</summary>
    public Task<bool> Delete(string id, long sequenceNr, DateTime time) => Enqueue(() =>
    {
        var folder = FolderOf(id);
        if (time == DateTime.MinValue || Read(id, folder, sequenceNr)?.Time == time.Ticks)
            Delete(folder, [sequenceNr]);
        return true;
    });

    /// <summary>Deletes all matching snapshots.</summary>
    public Task<bool> Delete(string id, SnapshotSelectionCriteria criteria) => Enqueue(() =>
    {
        var folder = FolderOf(id);
        var numbers = HasTimes(criteria)
            ? Find(id, criteria).Select(static found => found.SequenceNr)
            : _listings.Descending(folder, criteria);
        Delete(folder, [.. numbers]);
        return true;
    });

    /// <summary>Returns the persistence ids with a prefix; null if corruption hides the id of a folder that may be one of them.</summary>
    public Task<string[]?> ListIds(string prefix) => Enqueue<string[]?>(() =>
    {
        var ids = _disk.Folders(_path)
            .Where(folder => Path.GetFileName(folder).StartsWith(ReadablePartOf(prefix), StringComparison.Ordinal))
            .Where(_listings.HasFiles).Select(folder => IdOf(folder, prefix)).ToList();
        return ids.Contains(null) ? null : [.. ids.OfType<string>().Where(id => id.StartsWith(prefix, StringComparison.Ordinal))];
    });

    /// <summary>Returns a function that checks further whole files on the disk, until it has read the given number of bytes.</summary>
    public Func<int, Task<VerifiedStep>> StartVerification()
    {
        IReadOnlyList<string>? folders = null;
        var (listed, numbers) = (0, new Queue<long>());
        return maxBytes => Enqueue(() =>
        {
            folders ??= _disk.Folders(_path);
            var (bytes, findings) = (0L, new List<Finding>());
            do
            {
                if (numbers.TryDequeue(out var number))
                    bytes += Verify(folders[listed - 1], number, findings);
                else if (listed < folders.Count)
                    numbers = new Queue<long>(_listings.Read(folders[listed++]));
                else
                    return new VerifiedStep(bytes, 1, findings);
                bytes += BytesPerAccess;
            }
            while (bytes < maxBytes);
            return new VerifiedStep(bytes, (listed - 1.0) / folders.Count, findings);
        });
    }

    /// <summary>Finishes the queued requests and stops. Returns false if that exceeds the timeout.</summary>
    public bool Stop(TimeSpan timeout) => _thread.Stop(timeout);

    private static string FileOf(string folder, long sequenceNr) =>
        Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"{sequenceNr}{SnapshotListings.Extension}"));

    private static string ReadablePartOf(string id) => string.Concat(
        id.Take(MaxReadableLength).Select(static one => char.IsAsciiLetterOrDigit(one) ? char.ToLowerInvariant(one) : '-'));

    private static bool HasTimes(SnapshotSelectionCriteria criteria) =>
        criteria.MaxTimeStamp != DateTime.MaxValue || criteria.MinTimestamp is not (null or { Ticks: 0 });

    private Task<T> Enqueue<T>(Func<T> run)
    {
        var answer = new TaskCompletionSource<T>();
        if (!_thread.Post(Run))
            answer.SetException(new ObjectDisposedException(nameof(SnapshotFolder), "The snapshot store is closed."));
        return answer.Task;

        void Run()
        {
            try
            {
                _open();
                answer.TrySetResult(run());
            }
            catch (Exception failure)
            {
                // A failed change may or may not have taken effect.
                _listings.Forget();
                answer.TrySetException(failure);
            }
        }
    }

    /// <summary>
    /// Returns the folder of a persistence id. Ids can have any length and characters, but file names cannot, and may be case-insensitive.
    /// The hash makes the name unique.
    /// </summary>
    private string FolderOf(string id)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(id)).AsSpan(0, 16);
        return Path.Combine(_path, $"{ReadablePartOf(id)}-{Convert.ToHexStringLower(hash)}");
    }

    /// <summary>Finds the id of a folder in its name, or else in an intact file.</summary>
    private string? IdOf(string folder, string prefix)
    {
        var name = Path.GetFileName(folder);
        var named = prefix + string.Concat(name.Take(name.LastIndexOf('-')).Skip(prefix.Length));
        if (FolderOf(named) == folder)
            return named;
        foreach (var number in _listings.Read(folder).TakeWhile(_ => !_ids.ContainsKey(folder)))
            Verify(folder, number, []);
        return _ids.GetValueOrDefault(folder);
    }

    /// <summary>Lazily reads the matching snapshots, in descending order of sequence number.</summary>
    private IEnumerable<StoredSnapshot> Find(string id, SnapshotSelectionCriteria criteria)
    {
        var folder = FolderOf(id);
        IEnumerable<long> numbers = criteria.MinSequenceNr == criteria.MaxSequenceNr
            ? [criteria.MaxSequenceNr]
            : _listings.Descending(folder, criteria);
        return numbers.Select(number => Read(id, folder, number)).OfType<StoredSnapshot>().Where(
            found => found.Time <= criteria.MaxTimeStamp.Ticks && found.Time >= (criteria.MinTimestamp ?? DateTime.MinValue).Ticks);
    }

    /// <summary>Returns the number of bytes read.</summary>
    private int Verify(string folder, long sequenceNr, List<Finding> findings)
    {
        var path = FileOf(folder, sequenceNr);

        // It may have been deleted since the folder was listed.
        if (_disk.IsEmpty(path) && _disk.Read(path) is null)
            return 0;
        var file = _disk.TryRead(path, dropsCache: true) ?? [];
        if (IsCorrupt())
        {
            _faults.OnCorrupt(path, "it has a wrong checksum, or holds another snapshot");
            findings.Add(new Finding(path, _ids.GetValueOrDefault(folder, ""), sequenceNr, sequenceNr, IsSnapshot: true));
        }

        return file.Length;

        bool IsCorrupt()
        {
            try
            {
                var read = StoredSnapshot.Read(path, file);
                if (FolderOf(read.Id) != folder)
                    return true;
                _ids[folder] = read.Id;
                return read.SequenceNr != sequenceNr;
            }
            catch (Exception failure) when (failure is InvalidDataException or IOException)
            {
                // The other failure is a newer format.
                return failure is InvalidDataException;
            }
        }
    }

    private StoredSnapshot? Read(string id, string folder, long sequenceNr)
    {
        var path = FileOf(folder, sequenceNr);
        if (_disk.Read(path) is not { } file)
            return null;
        _ids[folder] = id;

        // A previous run may have ended before the file's name was durable, and the caller may now delete the events before the snapshot.
        if (!_flushed.Contains(folder))
            Flush(folder);
        var read = StoredSnapshot.Read(path, file);
        return read.Id == id && read.SequenceNr == sequenceNr
            ? read
            : throw new InvalidDataException(
                $"{path} holds snapshot {read.SequenceNr} of {read.Id}, so it was renamed or copied there. "
                + $"Restore the correct file, or delete this one.");
    }

    private void Delete(string folder, List<long> numbers)
    {
        if (numbers.Count == 0 || !_listings.HasFiles(folder))
            return;
        // Delete the newest snapshot only after the others are durably deleted. Otherwise a crash could leave an older one as the latest,
        // although the events after it may have been deleted.
        numbers.Sort();
        if (numbers.Count > 1)
            DeleteDurably(folder, numbers[..^1]);
        DeleteDurably(folder, numbers[^1..]);
        if (_listings.HasFiles(folder))
            return;
        _flushed.Remove(folder);
        _ids.Remove(folder);
        _disk.DeleteFolder(folder);
    }

    private void DeleteDurably(string folder, List<long> numbers)
    {
        _flushed.Remove(folder);
        foreach (var number in numbers)
        {
            _disk.Delete(FileOf(folder, number));
            _listings.OnDeleted(folder, number);
        }

        if (_reserve is { IsDepleted: true })
            _reserve.Reclaim();
        Flush(folder);
    }

    private void Flush(string folder)
    {
        _disk.FlushFolder(folder);
        _flushed.Add(folder);
    }
}
