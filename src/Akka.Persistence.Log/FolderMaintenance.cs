using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log;

/// <summary>Verifies a folder, reports the state of its disk, and lets a persistence id whose data has other copies start afresh.</summary>
/// <remarks>Akka.Smr binds the constructor and the public members by name, as it does those of <see cref="DirectAppender"/>.</remarks>
/// <param name="system">The actor system.</param>
/// <param name="section">The section of a journal or snapshot store.</param>
internal sealed class FolderMaintenance(ExtendedActorSystem system, Config section) : IDisposable
{
    private readonly LogFolder _folder = LogFolders.Of(system).Open(LogFolders.PathOf(system, section));
    private FolderVerifier? _pass;
    private bool _isDisposed;

    public string Path => _folder.Path;

    /// <inheritdoc cref="IJournalStore.ReadLastIntact"/>
    public async Task<(long SequenceNr, object? Payload)> ReadLastIntact(string id) =>
        await _folder.Events.Inspect(store => store.ReadLastIntact(id)).ConfigureAwait(false) is { } last
            ? (last.SequenceNr, last.Payload.Read(system))
            : (0, null);

    /// <inheritdoc cref="IJournalStore.StartAfresh"/>
    public Task<long> StartAfresh(string id, object? first) => _folder.Events.StartAfresh(
        StoredPayload.Storable(id),
        first is null ? null : new StoredEvent(0, DateTime.UtcNow.Ticks, Guid.NewGuid().ToString(), "", StoredPayload.Of(system, first)));

    /// <inheritdoc cref="Snapshots.SnapshotFolder.ListIds"/>
    public Task<string[]?> ListSnapshotIds(string prefix) => _folder.Snapshots.ListIds(prefix);

    /// <inheritdoc cref="Snapshots.SnapshotFolder.ReadParts"/>
    public Task ReadSnapshotParts(string id, Action<Func<long, (long, Func<long, Memory<byte>, int>)?>> job) =>
        _folder.Snapshots.ReadParts(id, job);

    /// <summary>Takes the next step of a <see cref="FolderVerifier"/>, and reports the fields of each <see cref="Finding"/>.</summary>
    public async Task<(long Bytes, double Progress, bool IsComplete)> Verify(int maxBytes, Action<string, string, long, long, bool> found)
    {
        var step = await (_pass ??= new FolderVerifier(_folder)).Step(maxBytes).ConfigureAwait(false);
        if (step.IsComplete)
            _pass = null;
        foreach (var finding in step.Findings)
            found(finding.File, finding.Id, finding.From, finding.To, finding.IsSnapshot);
        return (step.Bytes, step.Progress, step.IsComplete);
    }

    /// <summary>Returns the disk's space (-1 if unknown), and its faults since the folder was opened.</summary>
    public (long FreeBytes, long TotalBytes, long FailedWrites, long CorruptFiles) ReadDisk()
    {
        var (free, total) = PhysicalDisk.Instance.SpaceOf(Path);
        return (free, total, _folder.Faults.FailedWrites, _folder.Faults.Corruptions.Count);
    }

    public void Dispose()
    {
        if (!Interlocked.Exchange(ref _isDisposed, true))
            LogFolders.Of(system).Close(_folder);
    }
}
