namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>The configurations of the journals and snapshot stores that the contract tests run against.</summary>
internal static class Configurations
{
    public const string InMemory = """
        akka.persistence.journal.plugin = "akka.persistence.journal.inmem"
        akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
        """;

    /// <summary>Akka.Persistence.Log.</summary>
    public static string Log(string folder) => $$"""
        akka.persistence {
          log.folder = "{{folder.Replace('\\', '/')}}"
          journal.plugin = "akka.persistence.journal.log"
          snapshot-store.plugin = "akka.persistence.snapshot-store.files"
        }
        """;

    /// <summary>Akka.Persistence.Sql.</summary>
    public static string Sqlite(string folder) => $$"""
        akka.persistence {
          journal.plugin = "akka.persistence.journal.sql"
          journal.sql {
            class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
            connection-string = "Data Source={{folder.Replace('\\', '/')}}/journal.db;Pooling=False"
            provider-name = "SQLite.MS"
            auto-initialize = true
          }
          snapshot-store.plugin = "akka.persistence.snapshot-store.sql"
          snapshot-store.sql {
            class = "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore, Akka.Persistence.Sql"
            connection-string = "Data Source={{folder.Replace('\\', '/')}}/snapshots.db;Pooling=False"
            provider-name = "SQLite.MS"
            auto-initialize = true
          }
        }
        """;
}
