using System.Globalization;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Node;

/// <summary>
/// The scheduled backups of one group or region in a directory, which other nodes and other schedules may share. A file is named after its
/// time, as in <c>orders-20261226T030000Z.backup</c>. Files with other names are never touched.
/// </summary>
internal sealed class BackupDirectory(string name, BackupSettings settings)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const string Suffix = ".backup";

    private readonly string _path = ValueText.ExpandHome(settings.Directory);

    /// <summary>
    /// Takes a backup if one is due and no other node is taking it, verifies it, and deletes the oldest ones. Returns its time, or null if
    /// it took none.
    /// </summary>
    public async Task<DateTimeOffset?> BackUpIfDue(DateTimeOffset now, Func<string, Task> backUp)
    {
        Directory.CreateDirectory(_path);
        using var exclusive = TryLock();
        if (exclusive is null || now - Newest(now) < settings.Interval)
            return null;
        foreach (var (unfinished, _) in List(Suffix + ".part"))
            File.Delete(unfinished);

        var file = Path.Combine(_path, $"{name}-{now.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}{Suffix}");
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

        foreach (var (old, _) in List(Suffix).Where(other => other.File != file).Skip(settings.Keep - 1))
            File.Delete(old);
        return now;
    }

    /// <summary>
    /// Returns the time of the newest readable backup; null if there is none. A time far in the future comes from a wrong clock, and must
    /// not suspend the schedule.
    /// </summary>
    public DateTimeOffset? Newest(DateTimeOffset now) => List(Suffix)
        .Where(backup => backup.Time - now <= settings.Interval && IsReadable(backup.File))
        .Select(static backup => (DateTimeOffset?)backup.Time)
        .FirstOrDefault();

    private static bool IsReadable(string file)
    {
        try
        {
            SmrBackups.Describe(file);
            return true;
        }
        catch (Exception unreadable) when (unreadable is InvalidDataException or FileNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Lists this schedule's files with a suffix, newest first.</summary>
    private List<(string File, DateTimeOffset Time)> List(string suffix)
    {
        var found = new List<(string File, DateTimeOffset Time)>();
        foreach (var file in Directory.Exists(_path) ? Directory.GetFiles(_path, $"{name}-*{suffix}") : [])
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
