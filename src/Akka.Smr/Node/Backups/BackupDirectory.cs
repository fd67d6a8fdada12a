using System.Globalization;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Shared;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Backups.Stores;

namespace Akka.Smr.Node.Backups;

/// <summary>
/// The scheduled backups of one group or region in a directory, which other nodes and other schedules may share. A file is named after its
/// time, as in <c>orders-20261226T030000Z.backup</c>. Files with other names are never touched.
/// </summary>
/// <remarks>
/// A group and a region of one name share their file names and their lock. So do names that differ only by case, on some file systems. The
/// manifest therefore decides to which schedule a file belongs.
/// </remarks>
internal sealed class BackupDirectory(string name, bool isRegion, BackupSettings settings, IScheduler clock, BackupWriters writers)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const string Suffix = ".backup";

    private readonly IBackupStore _store = BackupStores.OfFolder(settings.Directory);

    // The last backup that the store has accepted, and then refused to return.
    private string? _unverified;

    private string LockFile => _store.LocationOf($"{name}.lock");

    /// <summary>
    /// Takes a backup if one is due and no other node is taking it, verifies it, and deletes the oldest ones. Returns the number of files
    /// that are exempt from deletion and the error of a failed deletion, or null if it took no backup.
    /// </summary>
    public async Task<(int Exempt, string? Failure)?> BackUpIfDue(
        DateTimeOffset now, Func<string, IReadOnlyList<string>, Task> backUp)
    {
        var exclusive = _store is FolderStore ? TryLock() : await new ScheduleLease(_store, name, clock).TryAcquire().ConfigureAwait(false);
        if (exclusive is null)
            return null;
        await using var held = exclusive.ConfigureAwait(false);

        // Only these may be deleted, so two nodes that both hold the lease cannot delete each other's new backup.
        var earlier = List();
        if (now - await NewestOf(earlier, now, asksLeaders: true).ConfigureAwait(false) < settings.Interval)
            return null;

        // Throws while the store refuses reads. If it refuses deletions too, each retry would leave another whole backup.
        if (earlier is [var last, ..] && last.File == _unverified && now - last.Time < settings.Interval)
            await _store.OpenRead(last.File).DisposeAsync().ConfigureAwait(false);
        _store.DeleteUnfinished($"{name}-", unfinished => TimeOf(unfinished) is not null);

        var file = $"{name}-{now.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}{Suffix}";
        if (StateOf(file) is { } taken && (IsOfOtherSchedule(taken) || writers.IsForeign(file)))
            return null;
        await backUp(_store.LocationOf(file), name == ArchiveFolder.Cluster.Name ? PreviousParts(earlier) : []).ConfigureAwait(false);
        try
        {
            SmrBackups.Verify(_store.LocationOf(file));
        }
        catch (Exception failure) when (failure is not ObjectChangedException)
        {
            _unverified = failure is RequestRefusedException ? file : null;

            // An object that has changed stays, because it is the backup of another node that had the lease too.
            _store.Delete(file);
            throw;
        }

        writers.OnWritten(file);
        return Rotate(StateOf(file), earlier.Select(static backup => backup.File).Except([file]));
    }

    /// <summary>Returns the time of the newest readable backup that is not known to be another cluster's; null if there is none.</summary>
    public Task<DateTimeOffset?> Newest(DateTimeOffset now, bool asksLeaders) => NewestOf(List(), now, asksLeaders);

    /// <summary>Returns the error if the store lists backups, and refuses to return the newest one; otherwise null.</summary>
    public Exception? FindRefusal()
    {
        try
        {
            if (List() is [var newest, ..])
                _store.OpenRead(newest.File).Dispose();
            return null;
        }
        catch (Exception failure) when (BackupStores.IsUnusableFile(failure))
        {
            return failure is FileNotFoundException ? null : failure;
        }
    }

    /// <summary>Throws if no backup can be written. It leaves nothing behind, and creates no folder.</summary>
    /// <param name="isPrimary">False while the site may be a standby, which need not have the right to write objects.</param>
    public async Task CheckWritable(bool isPrimary)
    {
        if (_store is not FolderStore)
        {
            if (isPrimary && await new ScheduleLease(_store, name, clock).TryAcquire().ConfigureAwait(false) is { } lease)
                await lease.DisposeAsync().ConfigureAwait(false);
            return;
        }

        if (Paths.Exists(LockFile) && TryLock() is { } held)
            await held.DisposeAsync().ConfigureAwait(false);
        var folder = Path.GetFullPath(ValueText.ExpandHome(settings.Directory));
        while (!Paths.Exists(folder) && Path.GetDirectoryName(folder) is { } parent)
            folder = parent;
        if (!Paths.IsFolder(folder))
            throw new IOException($"\"{folder}\" is not a folder.");
        WriteProbe(Path.Combine(folder, $".{name}.probe-{RandomNumberGenerator.GetHexString(16)}"));

        static void WriteProbe(string path)
        {
            using var file = PrivateFiles.Open(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, FileOptions.DeleteOnClose);
            RandomAccess.Write(file.SafeFileHandle, [0], 0);
        }
    }

    /// <inheritdoc cref="BackupOptions.PreviousParts" />
    private List<string> PreviousParts(List<(string File, DateTimeOffset Time)> backups) =>
    [
        .. backups.Where(backup => !writers.IsForeign(backup.File)).Select(backup => StateOf(backup.File)).OfType<SavedState>().Take(1)
            .SelectMany(static state => state.Manifest.Groups.Select(group => state.Manifest.RegionOf(group.Name) ?? group.Name)),
    ];

    private (int Exempt, string? Failure) Rotate(SavedState? written, IEnumerable<string> earlier)
    {
        string? failure = null;
        List<(string File, SavedState? State)> others = [];
        Try(() => others = [.. earlier.Select(file => (file, StateOf(file)))]);
        others.RemoveAll(other => IsOfOtherSchedule(other.State));
        if (written is null)
            return (others.Count, failure);
        var replaceable = BackupRetention.ReplaceableBy(written, [.. others.Select(static other => other.State).OfType<SavedState>()]);

        // A retention lock on one file must not keep the older ones.
        foreach (var surplus in BackupRetention.Surplus([written, .. replaceable], settings.Keep))
            Try(() => _store.Delete(others.Find(other => other.State == surplus).File));
        return (others.Count - replaceable.Count, failure);

        void Try(Action step)
        {
            try
            {
                step();
            }
            catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
            {
                failure = failed.Message;
            }
        }
    }

    /// <summary>Returns null if the file is corrupt, gone, or refused by the store.</summary>
    private SavedState? StateOf(string file)
    {
        try
        {
            return new SavedState(BackupArchive.Open(_store.LocationOf(file)).Manifest);
        }
        catch (Exception unreadable) when (BackupStores.IsUnusableFile(unreadable))
        {
            return null;
        }
    }

    /// <summary>A time far in the future comes from a wrong clock, and must not suspend the schedule.</summary>
    private async Task<DateTimeOffset?> NewestOf(List<(string File, DateTimeOffset Time)> backups, DateTimeOffset now, bool asksLeaders)
    {
        writers.ForgetAllBut(backups.Select(static backup => backup.File));
        foreach (var (file, time) in backups.Where(backup => backup.Time - now <= settings.Interval && !writers.IsForeign(backup.File)))
        {
            if (StateOf(file) is not { } state || IsOfOtherSchedule(state))
                continue;
            if (asksLeaders && now - time < settings.Interval)
                await writers.Identify(file, state.Manifest).ConfigureAwait(false);
            if (!writers.IsForeign(file))
                return time;
        }

        return null;
    }

    private bool IsOfOtherSchedule(SavedState? state) =>
        state is { Manifest: var manifest } && (manifest.Region ?? manifest.Groups[0].Name) is var subject
        && subject.Equals(name, StringComparison.OrdinalIgnoreCase) && (subject, manifest.Region is not null) != (name, isRegion);

    /// <summary>Lists the backups with this schedule's name, newest first.</summary>
    private List<(string File, DateTimeOffset Time)> List() =>
    [
        .. from file in _store.List($"{name}-")
           let time = TimeOf(file)
           where time is not null
           orderby time descending
           select (file, time.Value),
    ];

    private DateTimeOffset? TimeOf(string file) => DateTimeOffset.TryParseExact(
        file[(name.Length + 1)..], $"{TimeFormat}'{Suffix}'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time
        : null;

    /// <summary>Returns null if another node holds the lock. The operating system releases the lock of a process that dies.</summary>
    private FileStream? TryLock()
    {
        PrivateFiles.CreateFolder(ValueText.ExpandHome(settings.Directory));

        // EWOULDBLOCK on Linux, the same on macOS and FreeBSD, and ERROR_SHARING_VIOLATION.
        var isHeld = OperatingSystem.IsLinux() ? 11 : OperatingSystem.IsWindows() ? unchecked((int)0x80070020) : 35;
        try
        {
            return PrivateFiles.Open(LockFile, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException failure) when (failure.HResult == isHeld)
        {
            return null;
        }
    }
}
