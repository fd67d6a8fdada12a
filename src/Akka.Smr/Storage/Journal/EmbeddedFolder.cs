using Akka.Actor;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Calls the <c>FolderMaintenance</c> of Akka.Persistence.Log, which is bound by name. Tasks complete on the folder's threads, so their
/// continuations must be short and must not dispose this object.
/// </summary>
internal sealed class EmbeddedFolder : IDisposable
{
    private const string TypeName = "Akka.Persistence.Log.FolderMaintenance, Akka.Persistence.Log";

    private readonly IDisposable _folder;

    private EmbeddedFolder(IDisposable folder) => _folder = folder;

    /// <summary>The folder's path, which is the same for all plugins that share the folder.</summary>
    public string Path => Bind<Func<string>>("get_Path")();

    /// <summary>Opens the folder of a journal or snapshot store. Returns null for another plugin.</summary>
    public static EmbeddedFolder? TryOpen(ExtendedActorSystem system, string pluginId)
    {
        var config = system.Settings.Config;
        return pluginId.Length > 0
            && config.GetString($"{pluginId}.class") is PluginInstances.EmbeddedJournal or PluginInstances.EmbeddedSnapshotStore
            && Type.GetType(TypeName) is { } type
                ? new EmbeddedFolder((IDisposable)Activator.CreateInstance(type, system, config.GetConfig(pluginId))!)
                : null;
    }

    /// <summary>Returns the newest intact event, even if later ones may be lost; (0, null) if there is none.</summary>
    public Task<(long SequenceNr, object? Payload)> ReadLastIntact(string persistenceId) =>
        Bind<Func<string, Task<(long, object?)>>>(nameof(ReadLastIntact))(persistenceId);

    /// <summary>
    /// Atomically deletes all events of a persistence id, makes it usable after a loss, and appends an event if one is given. Returns the
    /// highest sequence number. The numbers of lost events may be used again.
    /// </summary>
    public Task<long> StartAfresh(string persistenceId, byte[]? first) =>
        Bind<Func<string, object?, Task<long>>>(nameof(StartAfresh))(persistenceId, first);

    /// <summary>Returns the ids with a prefix that have snapshots; null if corruption hides one.</summary>
    public Task<string[]?> ListSnapshotIds(string prefix) => Bind<Func<string, Task<string[]?>>>(nameof(ListSnapshotIds))(prefix);

    /// <summary>
    /// Runs a job on the thread of the snapshots. Its argument opens the snapshot with the highest number up to a given one, and returns
    /// that number and a function that reads unchecked bytes of the payload at an offset.
    /// </summary>
    public Task ReadSnapshotParts(string persistenceId, Action<Func<long, (long, Func<long, Memory<byte>, int>)?>> job) =>
        Bind<Func<string, Action<Func<long, (long, Func<long, Memory<byte>, int>)?>>, Task>>(nameof(ReadSnapshotParts))(persistenceId, job);

    /// <summary>Checks about this many further bytes on the disk. Calls must not overlap. A new pass follows a complete one.</summary>
    public async Task<FolderScrubStep> Verify(int maxBytes)
    {
        var findings = new List<FolderFinding>();
        var verify = Bind<Func<int, Action<string, string, long, long, bool>, Task<(long, double, bool)>>>(nameof(Verify));
        var (bytes, progress, isComplete) = await verify(
            maxBytes, (file, id, from, to, isSnapshot) => findings.Add(new(file, id, from, to, isSnapshot))).ConfigureAwait(false);
        return new FolderScrubStep(bytes, progress, isComplete, findings);
    }

    /// <summary>Returns the disk's space (-1 if unknown), and its faults since the folder was opened. A full disk is no fault.</summary>
    public (long FreeBytes, long TotalBytes, long FailedWrites, long CorruptFiles) ReadDisk() =>
        Bind<Func<(long, long, long, long)>>(nameof(ReadDisk))();

    public void Dispose() => _folder.Dispose();

    private T Bind<T>(string method)
        where T : Delegate => (T)Delegate.CreateDelegate(typeof(T), _folder, method);
}

/// <summary>The bytes that one step has read, the completed share of its pass, and the corruption that it has found.</summary>
internal sealed record FolderScrubStep(long Bytes, double Progress, bool IsComplete, IReadOnlyList<FolderFinding> Findings);

/// <summary>Corruption in a file of an embedded folder.</summary>
/// <param name="File">The file's path.</param>
/// <param name="PersistenceId">The affected id. Empty if the journal repairs the file itself, or if a snapshot's id is unknown.</param>
/// <param name="From">The first corrupt sequence number.</param>
/// <param name="To">The last corrupt sequence number.</param>
/// <param name="IsSnapshot">True for a file of the snapshot store.</param>
internal sealed record FolderFinding(string File, string PersistenceId, long From, long To, bool IsSnapshot);
