using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Snapshots;

namespace Akka.Persistence.Log.Storage;

/// <summary>
/// A folder with its journal and its snapshots. Nothing is opened before it is asked for, so whatever is wrong with the folder is told to
/// each persistent actor that needs it.
/// </summary>
internal sealed class LogFolder : IDisposable
{
    // A disk that hangs longer than this is left to itself, and the folder stays locked until it answers or the process ends.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly IDisk _disk;
    private IDisposable? _lock;

    /// <summary>Starts its threads.</summary>
    public LogFolder(string path, bool isChecked, IDisk disk)
    {
        (Path, _disk) = (path, disk);
        Events = new EventLog(() =>
        {
            LockFolder();
            return JournalFile.Open(System.IO.Path.Combine(path, "events.db"), isChecked, disk);
        });
        Snapshots = new SnapshotFolder(System.IO.Path.Combine(path, "snapshots"), disk, LockFolder);
    }

    /// <summary>Where it is.</summary>
    public string Path { get; }

    /// <summary>How many plugins use it.</summary>
    public int Users { get; set; }

    /// <summary>Its journal.</summary>
    public EventLog Events { get; }

    /// <summary>Its snapshots.</summary>
    public SnapshotFolder Snapshots { get; }

    public void Dispose()
    {
        if (Events.End(Patience) & Snapshots.End(Patience))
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
                    $"{Path} is in use by another process, or by another actor system of this one. Does this node run twice? End the other one, or give each node " +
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
