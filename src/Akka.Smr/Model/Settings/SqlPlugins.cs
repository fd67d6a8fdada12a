using Akka.Configuration;

namespace Akka.Smr.Model.Settings;

/// <summary>The classes of Akka.Persistence.Sql, and those that replace them in a group's plugin instances.</summary>
internal static class SqlPlugins
{
    public const string StockJournal = "Akka.Persistence.Sql.Journal.SqlWriteJournal";
    public const string StockSnapshotStore = "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore";
    public const string PostgreSqlJournal = "Akka.Smr.Storage.PostgreSql.PostgreSqlJournal, Akka.Smr";
    public const string PostgreSqlSnapshotStore = "Akka.Smr.Storage.PostgreSql.PostgreSqlSnapshotStore, Akka.Smr";
    public const string SqliteJournal = "Akka.Smr.Storage.Sqlite.SqliteJournalRouter, Akka.Smr";

    /// <summary>Returns true for a plugin of Akka.Persistence.Sql, or an instance of one.</summary>
    public static bool Includes(Config config, string plugin) => config.GetString($"{plugin}.class", "") is { } type
        && (type.StartsWith("Akka.Persistence.Sql.", StringComparison.Ordinal)
            || type is PostgreSqlJournal or PostgreSqlSnapshotStore or SqliteJournal);
}
