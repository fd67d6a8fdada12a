using System.Data.Common;
using Akka.Configuration;
using Akka.Shared;

namespace Akka.Smr.Node;

/// <summary>
/// Checks that a SQLite file has a write-ahead log. Without one, a power failure may lose the last commit, which was already acknowledged.
/// </summary>
/// <remarks>
/// It never opens the file, because closing it would release SQLite's locks (<c>tests/HAZARDS.md</c>, 109). It looks for the log instead,
/// which exists while a connection is open. The pool keeps the connections of a replica's recovery open for minutes.
/// </remarks>
internal static class SqliteLogCheck
{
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

    /// <summary>Returns the file of a plugin that uses SQLite and keeps its connections open.</summary>
    private static string? FileOf(Config config, string plugin)
    {
        if (!config.GetString($"{plugin}.provider-name", "").StartsWith("SQLite", StringComparison.OrdinalIgnoreCase))
            return null;
        try
        {
            var connection = new DbConnectionStringBuilder { ConnectionString = config.GetString($"{plugin}.connection-string", "") };
            if (connection.TryGetValue("Pooling", out var pooling) && bool.TryParse(pooling.ToString(), out var isPooled) && !isPooled)
                return null;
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
            // SQLite keeps the log next to the target of a link.
            var target = File.ResolveLinkTarget(Path.GetFullPath(file), returnFinalTarget: true)?.FullName ?? file;
            return Paths.HasBytes(target) && !Paths.Exists($"{target}-wal");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            return false;
        }
    }
}
