using System.Globalization;
using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Backups.Stores;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Node;

/// <summary>
/// The scheduled backups of one group or region in a directory, which other nodes and other schedules may share. A file is named after its
/// time, as in <c>orders-20261226T030000Z.backup</c>. Files with other names are never touched.
/// </summary>
/// <remarks>
/// A group and a region of one name share their file names and their lock. So do names that differ only by case, on some file systems. The
/// manifest therefore decides to which schedule a file belongs.
/// </remarks>
internal sealed class BackupDirectory(string name, bool isRegion, BackupSettings settings, IScheduler clock)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const string Suffix = ".backup";

    private readonly IBackupStore _store = BackupStores.OfFolder(settings.Directory);
    private readonly OwnGroupIds _own = new();

    /// <summary>
    /// Takes a backup if one is due and no other node is taking it, verifies it, and deletes the oldest ones. Returns the number of files
    /// that are exempt from deletion, or null if it took no backup.
    /// </summary>
    public async Task<int?> BackUpIfDue(DateTimeOffset now, Func<string, Task> backUp)
    {
        var exclusive = _store is FolderStore ? TryLock() : await new ScheduleLease(_store, name, clock).TryAcquire().ConfigureAwait(false);
        if (exclusive is null)
            return null;
        await using var held = exclusive.ConfigureAwait(false);
        if (now - Newest(now) < settings.Interval)
            return null;
        _store.DeleteUnfinished($"{name}-", unfinished => TimeOf(unfinished) is not null);

        // Only these may be deleted, so two nodes that both hold the lease cannot delete each other's new backup.
        var earlier = List().ConvertAll(static backup => backup.File);
        var file = $"{name}-{now.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}{Suffix}";
        if (ManifestOf(file) is { } taken && GroupIdsIn(taken).Count > 0 && !IsOwn(taken))
            return null;
        await backUp(_store.LocationOf(file)).ConfigureAwait(false);
        try
        {
            SmrBackups.Verify(_store.LocationOf(file));
        }
        catch
        {
            _store.Delete(file);
            throw;
        }

        var written = ManifestOf(file);
        _own.Learn(written);

        // After a loss of all storage, a new and empty group of the same name must not displace the backups that could restore the old one.
        var own = GroupIdsIn(written);
        var others = earlier.Where(other => other != file).Select(other => (File: other, Manifest: ManifestOf(other)))
            .Where(other => !IsOfOtherSchedule(other.Manifest))
            .ToLookup(other => Continues(own, GroupIdsIn(other.Manifest)), static other => other.File);
        foreach (var old in others[true].Skip(settings.Keep - 1))
            _store.Delete(old);
        return others[false].Count();
    }

    /// <summary>Returns the time of the newest readable backup that is not known to be another cluster's; null if there is none.</summary>
    public DateTimeOffset? Newest(DateTimeOffset now) => FindNewest(now)?.Time;

    /// <summary>Finds out whether this cluster has written the backup that makes a new one unnecessary.</summary>
    public Task IdentifyNewest(DateTimeOffset now, Smr smr, CancellationToken stopped) =>
        FindNewest(now) is var (time, manifest) && now - time < settings.Interval
            ? _own.AskAbout(manifest, smr, stopped)
            : Task.CompletedTask;

    /// <summary>Returns true if a new backup has a later state of every region and group in an old one.</summary>
    private static bool Continues(ILookup<string, Guid> later, ILookup<string, Guid> old) =>
        old.Count > 0 && old.All(owner => owner.Intersect(later[owner.Key]).Any());

    /// <summary>
    /// Returns the ids of a backup's groups, by region or group; none if it is unreadable. A restore changes them; a recovery does not.
    /// </summary>
    private static ILookup<string, Guid> GroupIdsIn(BackupManifest? manifest)
    {
        try
        {
            return (manifest?.Groups ?? []).ToLookup(
                each => manifest!.RegionOf(each.Name) is { } region ? $"region {region}" : each.Name,
                static each => BackupHeader.Read(each.Header, out _).Snapshot.Group.Id);
        }
        catch (InvalidDataException)
        {
            return GroupIdsIn(null);
        }
    }

    /// <summary>Returns null if the file is corrupt or does not exist.</summary>
    private BackupManifest? ManifestOf(string file)
    {
        try
        {
            return BackupArchive.Open(_store.LocationOf(file)).Manifest;
        }
        catch (Exception unreadable) when (unreadable is InvalidDataException or FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>A time far in the future comes from a wrong clock, and must not suspend the schedule.</summary>
    private (DateTimeOffset Time, BackupManifest Manifest)? FindNewest(DateTimeOffset now)
    {
        foreach (var (file, time) in List())
        {
            if (time - now <= settings.Interval && ManifestOf(file) is { } manifest && GroupIdsIn(manifest).Count > 0 && IsOwn(manifest))
                return (time, manifest);
        }

        return null;
    }

    private bool IsOwn(BackupManifest manifest) => !IsOfOtherSchedule(manifest) && !_own.IsOfOtherCluster(manifest);

    private bool IsOfOtherSchedule(BackupManifest? manifest) =>
        manifest is not null && (manifest.Region ?? manifest.Groups[0].Name) is var subject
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
        Directory.CreateDirectory(ValueText.ExpandHome(settings.Directory));

        // EWOULDBLOCK on Linux, the same on macOS and FreeBSD, and ERROR_SHARING_VIOLATION.
        var isHeld = OperatingSystem.IsLinux() ? 11 : OperatingSystem.IsWindows() ? unchecked((int)0x80070020) : 35;
        try
        {
            return new FileStream(_store.LocationOf($"{name}.lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException failure) when (failure.HResult == isHeld)
        {
            return null;
        }
    }
}
