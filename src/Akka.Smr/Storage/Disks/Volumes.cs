using Akka.Actor;
using Akka.Configuration;
using Akka.Shared;
using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Disks;

/// <summary>Measures the local folders of one storage, on demand, at most a few times a second for all its groups. Thread-safe.</summary>
internal sealed class Volumes(Config config, GroupSettings settings, ITimeProvider clock)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly string[] _folders =
    [
        .. new[] { FolderOf(config, settings.JournalPluginId), FolderOf(config, settings.SnapshotPluginId), settings.Tables.Folder }
            .Where(static folder => !string.IsNullOrWhiteSpace(folder))
            .Select(static folder => Path.GetFullPath(ValueText.ExpandHome(folder!))).Distinct(),
    ];

    private long _dueTicks;
    private volatile DiskSpace? _fullest;

    /// <summary>Returns the volume with the least free space; null if there is none, as with a database server.</summary>
    public DiskSpace? Measure()
    {
        // No second call starts during the first, so a file system that hangs blocks only one thread.
        var due = Volatile.Read(ref _dueTicks);
        if (clock.MonotonicClock.Ticks >= due && Interlocked.CompareExchange(ref _dueTicks, long.MaxValue, due) == due)
        {
            _fullest = _folders.Select(SpaceOf).OfType<DiskSpace>().MinBy(static space => space.Free);
            Volatile.Write(ref _dueTicks, (clock.MonotonicClock + Interval).Ticks);
        }

        return _fullest;
    }

    private static string? FolderOf(Config config, string plugin)
    {
        var type = plugin.Length > 0 ? config.GetString($"{plugin}.class", "") : "";
        if (type.StartsWith("Akka.Persistence.Log.", StringComparison.Ordinal))
        {
            var own = config.GetString($"{plugin}.folder", "");
            return string.IsNullOrWhiteSpace(own) ? config.GetString("akka.persistence.log.folder", "") : own;
        }

        return type.Length == 0 ? null
            : type.StartsWith("Akka.Persistence.Snapshot.LocalSnapshotStore", StringComparison.Ordinal) ? config.GetString($"{plugin}.dir")
            : Path.GetDirectoryName(SqliteDatabase.Of(config, plugin)?.FilePath);
    }

    private static DiskSpace? SpaceOf(string folder)
    {
        try
        {
            // Some virtual file systems report a size of zero.
            return Paths.IsFolder(folder) && VolumeSpace.Of(folder) is (var free, > 0 and var total)
                ? new DiskSpace(folder, free, total)
                : null;
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
