using System.Data.Common;
using Akka.Configuration;

namespace Akka.Smr.Storage.Sqlite;

/// <summary>
/// Checks that a SQLite file has a write-ahead log. On Windows, <see cref="FlushingPlugin"/> depends on the file system, and is untested.
/// </summary>
/// <remarks>
/// It never opens the file, because closing it would release SQLite's locks (<c>tests/HAZARDS.md</c>, 109). It looks for the log instead,
/// which exists while a connection is open. The pool keeps the connections of a replica's recovery open for minutes. Without a pool,
/// it asks the plugin's own SQLite library, which keeps the locks of its other connections.
/// </remarks>
internal static class SqliteLogCheck
{
    private const string MicrosoftProvider = "SQLite.MS";
    private const string MicrosoftConnection = "Microsoft.Data.Sqlite.SqliteConnection, Microsoft.Data.Sqlite";

    /// <summary>Checks the files of a group's journal and snapshot store. Returns a warning for each file that may lose a commit.</summary>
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
            if (plugin.Length == 0 || SqliteDatabase.Of(config, plugin) is not (var file, var isPooled) database || !HasNoLog(database))
                continue;
            var usesLog = isPooled ? false : UsesLog(config.GetConfig(plugin));
            if (usesLog == true)
                continue;
            var finding = usesLog is null ? "may have no write-ahead log (its mode could not be read)" : "has no write-ahead log";
            yield return $"{plugin}: {file} {finding}, so its folder is flushed after each commit. If the file system ignores that, a "
                + "power cut may lose the last commit, which was already acknowledged. "
                + "Create the actor system with DurableSqlite.Setup from the project's hocon folder, or set PRAGMA journal_mode = WAL "
                + "once.";
        }
    }

    /// <summary>Asks SQLite for the journal mode. Returns null if the database is busy, or the plugin uses another library.</summary>
    private static bool? UsesLog(Config plugin)
    {
        if (plugin.GetString("provider-name") != MicrosoftProvider || Type.GetType(MicrosoftConnection) is not { } type)
            return null;
        try
        {
            using var connection = (DbConnection)Activator.CreateInstance(type)!;
            connection.ConnectionString = $"{plugin.GetString("connection-string")};Mode=ReadWrite;Default Timeout=1";
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = "PRAGMA journal_mode";
            return command.ExecuteScalar() is "wal";
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static bool HasNoLog(SqliteDatabase database)
    {
        try
        {
            return database.FindRollbackFolder() is not null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            return false;
        }
    }
}
