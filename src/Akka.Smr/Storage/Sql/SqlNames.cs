namespace Akka.Smr.Storage.Sql;

/// <summary>Names from the settings, as they appear in statements for PostgreSQL and SQLite.</summary>
internal static class SqlNames
{
    /// <summary>Quotes the name of a schema, table or column.</summary>
    public static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
