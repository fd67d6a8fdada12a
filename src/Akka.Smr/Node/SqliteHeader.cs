using System.Data.Common;
using Akka.Configuration;

namespace Akka.Smr.Node;

/// <summary>
/// Checks a SQLite file without using SQLite. Two bytes of its header show whether it uses a write-ahead log. Without one, a power failure
/// may lose the last commit, which was already acknowledged.
/// </summary>
internal static class SqliteHeader
{
    private const int VersionsAt = 18;
    private const byte WriteAheadLog = 2;

    /// <summary>
    /// Checks the files of a group's journal and snapshot store. Returns a warning for each file that may lose a commit, and none if that
    /// cannot be determined.
    /// </summary>
    public static IEnumerable<string> Warnings(Config config, GroupSettings settings)
    {
        var plugins = new[]
        {
            settings.JournalPluginId.Length > 0 ? settings.JournalPluginId : config.GetString("akka.persistence.journal.plugin", ""),
            settings.SnapshotPluginId.Length > 0
                ? settings.SnapshotPluginId
                : config.GetString("akka.persistence.snapshot-store.plugin", ""),
        };
        foreach (var plugin in plugins)
        {
            if (plugin.Length > 0 && FileOf(config, plugin) is { } file && HasNoLog(file))
                yield return $"{plugin}: {file} has no write-ahead log, so a power cut may lose SQLite's last commit, which was already "
                    + $"acknowledged. Create the actor system with DurableSqlite.Setup from the project's hocon folder, or set PRAGMA "
                    + $"journal_mode = WAL once.";
        }
    }

    private static string? FileOf(Config config, string plugin)
    {
        if (!config.GetString($"{plugin}.provider-name", "").StartsWith("SQLite", StringComparison.OrdinalIgnoreCase))
            return null;
        try
        {
            var connection = new DbConnectionStringBuilder { ConnectionString = config.GetString($"{plugin}.connection-string", "") };
            foreach (var key in new[] { "Data Source", "DataSource", "Filename" })
            {
                if (connection.TryGetValue(key, out var file))
                    return file.ToString();
            }
        }
        catch (ArgumentException)
        {
            // The journal itself reports an invalid connection string.
        }

        return null;
    }

    private static bool HasNoLog(string file)
    {
        try
        {
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            Span<byte> header = stackalloc byte[VersionsAt + 2];
            return stream.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) == header.Length
                && header[VersionsAt] != WriteAheadLog;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            return false;
        }
    }
}
