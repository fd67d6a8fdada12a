using Akka.Configuration;

namespace Akka.Smr.Persistence.Transfer.Sql;

/// <summary>A table of Akka.Persistence.Sql as it exists in the database. It formats as its quoted name.</summary>
/// <param name="name">The table's name, without a schema.</param>
/// <param name="quoted">The name for statements.</param>
/// <param name="mapping">The configured column names.</param>
/// <param name="columns">The columns that exist.</param>
internal sealed class SqlTable(string name, string quoted, Config mapping, IReadOnlyList<string> columns)
{
    private const string Remedy = "Pass SqlTables.FromConfig with the configuration of the SQL plugins.";

    public string Name => name;

    public bool Exists => columns.Count > 0;

    /// <summary>The quoted name of a configured column. Throws if it is missing, because SQLite would read the name as a text.</summary>
    public string this[string key] => Has(key)
        ? SqlDatabase.Quote(ColumnName(key))
        : throw new JournalTransferException($"The table {quoted} has no column \"{ColumnName(key)}\". {Remedy}");

    public string ColumnName(string key) => mapping.GetString(key);

    public bool Has(string key) => columns.Contains(ColumnName(key), StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns this table, or throws if it does not exist.</summary>
    public SqlTable Required() => Exists
        ? this
        : throw new JournalTransferException(
            $"The database has no table {quoted}. Check the connection. {Remedy} Before an export, start those plugins once, so that they "
            + "create their tables.");

    public override string ToString() => quoted;
}
