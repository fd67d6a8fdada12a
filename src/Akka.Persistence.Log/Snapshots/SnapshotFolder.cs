using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Snapshots;

/// <summary>
/// The snapshots of a folder: a folder for each persistence id that has any, and in it a file a snapshot, named by its sequence number. One
/// thread does everything, in the order in which it is asked.
/// </summary>
internal sealed class SnapshotFolder
{
    private const string Extension = ".snapshot";

    private readonly string _path;
    private readonly IDisk _disk;
    private readonly Action _open;
    private readonly StorageThread<Action> _thread;

    // Folders whose names are on the disk, as far as they are seen.
    private readonly HashSet<string> _flushed = new(StringComparer.Ordinal);

    /// <summary>Starts its thread.</summary>
    /// <param name="path">Where it is.</param>
    /// <param name="disk">The file system.</param>
    /// <param name="open">Is called before each request, and throws if the folder is not ours.</param>
    public SnapshotFolder(string path, IDisk disk, Action open)
    {
        (_path, _disk, _open) = (path, disk, open);
        _thread = new StorageThread<Action>("akka-persistence-snapshots", static requests => requests.ForEach(static request => request()), static () => { });
    }

    // There is one thread, so there is at most one unfinished file.
    private string Unfinished => Path.Combine(_path, "unfinished");

    /// <summary>Saves a snapshot, in place of one with the same number.</summary>
    public Task<bool> Save(StoredSnapshot snapshot) => Ask(() =>
    {
        var folder = FolderOf(snapshot.Id);
        _disk.CreateFolder(folder);
        _disk.Write(Unfinished, snapshot.Head(), snapshot.Payload.Bytes);
        _flushed.Remove(folder);
        _disk.Move(Unfinished, FileOf(folder, snapshot.SequenceNr));
        Flush(folder);
        return true;
    });

    /// <summary>
    /// Finds the snapshot with the highest number that fits, or null. It fails if that one is damaged: an older one may lack what events no
    /// longer tell.
    /// </summary>
    public Task<StoredSnapshot?> Load(string id, SnapshotSelectionCriteria criteria) => Ask(() => Find(id, criteria).FirstOrDefault());

    /// <summary>Deletes the snapshot with a number; with a time, only if it is of that time.</summary>
    public Task<bool> Delete(string id, long sequenceNr, DateTime time) => Ask(() =>
    {
        var folder = FolderOf(id);
        if (time == DateTime.MinValue || Read(id, folder, sequenceNr)?.Time == time.Ticks)
            Delete(folder, [sequenceNr]);
        return true;
    });

    /// <summary>Deletes all snapshots that fit.</summary>
    public Task<bool> Delete(string id, SnapshotSelectionCriteria criteria) => Ask(() =>
    {
        var folder = FolderOf(id);
        Delete(folder, HasTimes(criteria) ? [.. Find(id, criteria).Select(static found => found.SequenceNr)] : NumbersIn(folder, criteria));
        return true;
    });

    /// <summary>Does what was asked for. Returns false if that was not done in that time.</summary>
    public bool End(TimeSpan patience) => _thread.End(patience);

    private static string FileOf(string folder, long sequenceNr) => Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"{sequenceNr}{Extension}"));

    private static bool HasTimes(SnapshotSelectionCriteria criteria) =>
        criteria.MaxTimeStamp != DateTime.MaxValue || criteria.MinTimestamp is not (null or { Ticks: 0 });

    private Task<T> Ask<T>(Func<T> run)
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
                answer.TrySetException(failure);
            }
        }
    }

    /// <summary>Ids have any length and any characters, and file systems take neither, nor do all tell A from a: the hash makes it one's own.</summary>
    private string FolderOf(string id)
    {
        const int MostReadable = 60;
        var readable = string.Concat(id.Take(MostReadable).Select(static letter => char.IsAsciiLetterOrDigit(letter) ? char.ToLowerInvariant(letter) : '-'));
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(id)).AsSpan(0, 16);
        return Path.Combine(_path, $"{readable}-{Convert.ToHexStringLower(hash)}");
    }

    private List<long> NumbersIn(string folder, SnapshotSelectionCriteria criteria)
    {
        var numbers = new List<long>();
        foreach (var name in _disk.Files(folder))
        {
            if (name.EndsWith(Extension, StringComparison.Ordinal)
                && long.TryParse(name.AsSpan(0, name.Length - Extension.Length), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
                && number >= criteria.MinSequenceNr && number <= criteria.MaxSequenceNr)
                numbers.Add(number);
        }

        return numbers;
    }

    /// <summary>The snapshots that fit, from the highest number down. They are read as they are asked for.</summary>
    private IEnumerable<StoredSnapshot> Find(string id, SnapshotSelectionCriteria criteria)
    {
        var folder = FolderOf(id);
        // A replica asks for pieces by their numbers, and there may be thousands beside them.
        IEnumerable<long> numbers = criteria.MinSequenceNr == criteria.MaxSequenceNr ? [criteria.MaxSequenceNr] : NumbersIn(folder, criteria).OrderDescending();
        return numbers.Select(number => Read(id, folder, number)).OfType<StoredSnapshot>().Where(
            found => found.Time <= criteria.MaxTimeStamp.Ticks && found.Time >= (criteria.MinTimestamp ?? DateTime.MinValue).Ticks);
    }

    private StoredSnapshot? Read(string id, string folder, long sequenceNr)
    {
        var path = FileOf(folder, sequenceNr);
        if (_disk.Read(path) is not { } file)
            return null;
        // An earlier life may have ended before its name was on the disk. Whoever is given it may delete the events before it.
        if (!_flushed.Contains(folder))
            Flush(folder);
        var read = StoredSnapshot.Read(path, file);
        return read.Id == id && read.SequenceNr == sequenceNr
            ? read
            : throw new InvalidDataException($"{path} holds snapshot {read.SequenceNr} of {read.Id}, and was renamed or copied there. Put back the right file, or delete this one.");
    }

    private void Delete(string folder, List<long> numbers)
    {
        if (numbers.Count == 0 || _disk.Files(folder).Count == 0)
            return;
        // The highest goes when the others are gone for good. Else a crash makes an older one the latest, whose events may be deleted.
        numbers.Sort();
        if (numbers.Count > 1)
            DeleteForGood(folder, numbers[..^1]);
        DeleteForGood(folder, numbers[^1..]);
        if (_disk.Files(folder).Count > 0)
            return;
        _flushed.Remove(folder);
        _disk.DeleteFolder(folder);
    }

    private void DeleteForGood(string folder, List<long> numbers)
    {
        _flushed.Remove(folder);
        foreach (var number in numbers)
            _disk.Delete(FileOf(folder, number));
        Flush(folder);
    }

    private void Flush(string folder)
    {
        _disk.FlushFolder(folder);
        _flushed.Add(folder);
    }
}
