using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Segments;
using Akka.Persistence.Log.Snapshots;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Folders;

/// <summary>
/// A folder with its journal and snapshots. Files are opened lazily, so any problem with the folder is reported to each persistent actor
/// that needs it.
/// </summary>
internal sealed class LogFolder : IDisposable
{
    // Disposal waits this long for a hung disk. After that the folder stays locked.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly IDisk _disk;
    private readonly StorageThread<Action> _background = new(
        "akka-persistence-segments", static jobs => jobs.ForEach(static job => job()), static () => { });

    private IDisposable? _lock;
    private volatile bool _hasOpenedSegments;

    /// <summary>Starts the folder's threads.</summary>
    public LogFolder(string path, JournalOptions options, IDisk disk, Action<string>? log = null, Action<string>? warn = null)
    {
        (Path, _disk, Faults) = (path, disk, new DiskFaults(warn));
        Events = new EventLog(OpenJournal, Faults);
        Snapshots = new SnapshotFolder(
            System.IO.Path.Combine(path, "snapshots"), disk, LockFolder, Faults, System.IO.Path.Combine(path, "snapshots.reserve"));

        IJournalStore OpenJournal()
        {
            LockFolder();
            var store = new JournalFolder(path, disk) { Schedule = job => _background.Post(job), Faults = Faults }.Open(options, log, warn);
            _hasOpenedSegments = store is SegmentJournal;
            return store;
        }
    }

    /// <summary>The faults of the folder's disk.</summary>
    public DiskFaults Faults { get; }

    /// <summary>True if the folder has a journal in segments. A snapshot store's folder may have no journal at all.</summary>
    public bool HasSegments => _hasOpenedSegments || !_disk.IsEmpty(new SegmentFolder(Path, _disk).Manifest);

    /// <summary>The path of the folder.</summary>
    public string Path { get; }

    /// <summary>The number of plugins that use the folder.</summary>
    public int Users { get; set; }

    /// <summary>The folder's journal.</summary>
    public EventLog Events { get; }

    /// <summary>The folder's snapshots.</summary>
    public SnapshotFolder Snapshots { get; }

    public void Dispose()
    {
        if (Events.Stop(StopTimeout) & Snapshots.Stop(StopTimeout) & _background.Stop(StopTimeout))
            _lock?.Dispose();
    }

    private void LockFolder()
    {
        lock (_gate)
        {
            if (_lock is not null)
                return;
            _lock = TryLockFolder()
                ?? throw new IOException(
                    $"{Path} is in use by another process, or by another actor system in this process. "
                    + $"Check whether this node is running twice. Stop the other instance, or give each node " +
                    "a folder of its own: akka.persistence.log.folder.");
        }
    }

    private IDisposable? TryLockFolder()
    {
        try
        {
            _disk.CreateFolder(Path);
            return _disk.LockFolder(Path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"Cannot use the folder {Path}: {failure.Message.TrimEnd('.')}. It must be on a writable disk with free space, " +
                "and this process needs permission to write to it. See akka.persistence.log.folder.",
                failure);
        }
    }
}
