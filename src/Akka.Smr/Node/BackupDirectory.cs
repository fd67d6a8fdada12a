using System.Globalization;
using Akka.Shared;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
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
internal sealed class BackupDirectory(string name, bool isRegion, BackupSettings settings)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const string Suffix = ".backup";

    private readonly string _path = ValueText.ExpandHome(settings.Directory);

    /// <summary>
    /// Takes a backup if one is due and no other node is taking it, verifies it, and deletes the oldest ones. Returns the number of files
    /// that are exempt from deletion, or null if it took no backup.
    /// </summary>
    public async Task<int?> BackUpIfDue(DateTimeOffset now, Func<string, Task> backUp)
    {
        Directory.CreateDirectory(_path);
        using var exclusive = TryLock();
        if (exclusive is null || now - Newest(now) < settings.Interval)
            return null;
        foreach (var (unfinished, _) in List(Suffix + ".part"))
            File.Delete(unfinished);

        var file = Path.Combine(_path, $"{name}-{now.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}{Suffix}");
        if (Paths.Exists(file) && IsOfOtherSchedule(file))
            return null;
        await backUp(file).ConfigureAwait(false);
        try
        {
            SmrBackups.Verify(file);
        }
        catch
        {
            File.Delete(file);
            throw;
        }

        // After a loss of all storage, a new and empty group of the same name must not displace the backups that could restore the old one.
        var own = GroupIdsIn(file);
        var others = List(Suffix).Where(other => other.File != file && !IsOfOtherSchedule(other.File))
            .ToLookup(other => Continues(own, GroupIdsIn(other.File)));
        foreach (var (old, _) in others[true].Skip(settings.Keep - 1))
            File.Delete(old);
        return others[false].Count();
    }

    /// <summary>
    /// Returns the time of the newest readable backup; null if there is none. A time far in the future comes from a wrong clock, and must
    /// not suspend the schedule.
    /// </summary>
    public DateTimeOffset? Newest(DateTimeOffset now) => List(Suffix)
        .Where(backup => backup.Time - now <= settings.Interval && GroupIdsIn(backup.File).Count > 0 && !IsOfOtherSchedule(backup.File))
        .Select(static backup => (DateTimeOffset?)backup.Time)
        .FirstOrDefault();

    /// <summary>Returns true if a new backup has a later state of every region and group in an old one.</summary>
    private static bool Continues(ILookup<string, Guid> later, ILookup<string, Guid> old) =>
        old.Count > 0 && old.All(owner => owner.Intersect(later[owner.Key]).Any());

    /// <summary>
    /// Returns the ids of a backup's groups, by region or group; none if it is unreadable. A restore changes them; a recovery does not.
    /// </summary>
    private static ILookup<string, Guid> GroupIdsIn(string file)
    {
        try
        {
            var manifest = BackupArchive.Open(file).Manifest;
            return manifest.Groups.ToLookup(
                each => manifest.RegionOf(each.Name) is { } region ? $"region {region}" : each.Name,
                static each => BackupHeader.Read(each.Header, out _).Snapshot.Group.Id);
        }
        catch (Exception unreadable) when (unreadable is InvalidDataException or FileNotFoundException)
        {
            return Array.Empty<Guid>().ToLookup(static _ => "");
        }
    }

    private bool IsOfOtherSchedule(string file)
    {
        try
        {
            var manifest = BackupArchive.Open(file).Manifest;
            var subject = manifest.Region ?? manifest.Groups[0].Name;
            return subject.Equals(name, StringComparison.OrdinalIgnoreCase) && (subject, manifest.Region is not null) != (name, isRegion);
        }
        catch (Exception unreadable) when (unreadable is InvalidDataException or FileNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Lists the files with this schedule's name and a suffix, newest first.</summary>
    private List<(string File, DateTimeOffset Time)> List(string suffix)
    {
        var found = new List<(string File, DateTimeOffset Time)>();
        foreach (var file in Paths.Exists(_path) ? Directory.GetFiles(_path, $"{name}-*{suffix}") : [])
        {
            var time = Path.GetFileName(file)[(name.Length + 1)..^suffix.Length];
            if (DateTimeOffset.TryParseExact(time, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at))
                found.Add((file, at));
        }

        return [.. found.OrderByDescending(static backup => backup.Time)];
    }

    /// <summary>Returns null if another node holds the lock. The operating system releases the lock of a process that dies.</summary>
    private FileStream? TryLock()
    {
        // EWOULDBLOCK on Linux, the same on macOS and FreeBSD, and ERROR_SHARING_VIOLATION.
        var isHeld = OperatingSystem.IsLinux() ? 11 : OperatingSystem.IsWindows() ? unchecked((int)0x80070020) : 35;
        try
        {
            return new FileStream(Path.Combine(_path, $"{name}.lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException failure) when (failure.HResult == isHeld)
        {
            return null;
        }
    }
}
