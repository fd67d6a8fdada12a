using System.Data.Common;
using Akka.Configuration;

namespace Akka.Smr.Storage.Sql;

/// <summary>The table that the settings of a journal or read journal name. Two values are equal if they name the same table.</summary>
/// <param name="Database">The server and the database, without credentials. Empty if the application sets them in code.</param>
/// <param name="Name">The table, with its schema unless that is the default one.</param>
internal sealed record JournalTable(string Database, string Name)
{
    private static readonly string[] DatabaseKeys =
        ["Host", "Server", "Data Source", "DataSource", "Filename", "Port", "Database", "Initial Catalog", "Search Path"];

    /// <summary>Returns the table of a plugin; null if the plugin does not use a database, or its connection string is invalid.</summary>
    public static JournalTable? Of(Config config, string plugin)
    {
        var isInDatabase = config.HasPath($"{plugin}.connection-string") || IsOfSqlPackage(config, plugin);
        if (!isInDatabase || DatabaseIn(Text("connection-string") ?? "") is not { } database)
            return null;

        // Akka.Persistence.Sql has a section for each mapping, and adds its defaults itself. Earlier plugins have the keys at the top.
        var mapping = Text("table-compatibility-mode") ?? Text("table-mapping") ?? "default";
        var table = Text($"{mapping}.journal.table-name") ?? Text("table-name") ?? mapping switch
        {
            "default" => "journal",
            "sql-server" or "sqlserver" => "EventJournal",
            _ => "event_journal",
        };
        var schema = Text($"{mapping}.schema-name") ?? Text("schema-name");
        return new JournalTable(database, schema is null or "public" or "dbo" ? table : $"{schema}.{table}");

        string? Text(string key) => config.GetString($"{plugin}.{key}", null) is { Length: > 0 } text ? text : null;
    }

    /// <summary>Returns true for a plugin of Akka.Persistence.Sql.</summary>
    public static bool IsOfSqlPackage(Config config, string plugin) =>
        config.GetString($"{plugin}.class", "")?.StartsWith("Akka.Persistence.Sql.", StringComparison.Ordinal) == true;

    private static string? DatabaseIn(string connectionString)
    {
        try
        {
            var parts = new DbConnectionStringBuilder { ConnectionString = connectionString };
            return string.Join(';', DatabaseKeys.Where(parts.ContainsKey).Select(key => parts[key]));
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
