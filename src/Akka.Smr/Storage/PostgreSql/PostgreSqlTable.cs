using System.Data.Common;
using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>A table of a plugin. It is created only if it is missing, because any DDL would wait for a dump or a frozen node.</summary>
/// <param name="database">The database.</param>
/// <param name="settings">The plugin's settings.</param>
/// <param name="name">The table's name.</param>
/// <param name="configured">The name of the table in the settings. Both are in one schema.</param>
internal abstract class PostgreSqlTable(PostgreSqlDatabase database, SqlPluginSettings settings, string name, string configured)
{
    /// <summary>A statement with this many rows stays far below the limit of 65,535 arguments.</summary>
    public const int RowsPerInsert = 500;

    private volatile bool _exists;

    /// <summary>The quoted name, with its schema if the mapping has one.</summary>
    public string Name { get; } = Qualify(settings, name);

    public PostgreSqlDatabase Database => database;

    /// <summary>The statement that creates the table.</summary>
    public abstract string Definition { get; }

    public async ValueTask<bool> Exists()
    {
        if (_exists)
            return true;

        // A later schema of the search path may be another application's. Like Akka.Persistence.Sql, this looks there only if it cannot
        // create a table in the first.
        var query = new SqlStatement(
            """
            SELECT true FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
            WHERE pg_class.oid = to_regclass($1) AND ($2 OR nspname = current_schema()
              OR (NOT ($3 AND has_schema_privilege(current_schema(), 'CREATE'))
                AND relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = to_regclass($4))))
            """,
            Name, settings.Schema is not null, settings.MayCreateTables, Qualify(settings, configured));
        if (await database.Read(query, static _ => true).ConfigureAwait(false) is [_])
            _exists = true;
        return _exists;
    }

    /// <summary>Creates the table if it is missing. If that is not permitted, the exception has the statement.</summary>
    public async ValueTask Ensure()
    {
        if (await TryEnsure().ConfigureAwait(false))
            return;
        var reason = settings.MayCreateTables ? "the role may not create it" : "auto-initialize is off";
        throw new DatabaseException($"The table {Name} does not exist, and {reason}. Create it, and let the role use it: {Definition};");
    }

    /// <summary>Creates the table if it is missing. Returns false if the settings or the role's rights do not permit that.</summary>
    public async ValueTask<bool> TryEnsure()
    {
        if (await Exists().ConfigureAwait(false))
            return true;
        if (!settings.MayCreateTables)
            return false;
        try
        {
            await database.Commit([new SqlStatement(Definition)]).ConfigureAwait(false);
            return _exists = true;
        }
        catch (DatabaseException failure)
        {
            // Another node, or the application's plugin, may have been faster.
            if (await Exists().ConfigureAwait(false))
                return true;

            // Without a usable schema in its search path, a role gets the second code.
            if (failure.SqlState is DatabaseException.NotPermitted or "3F000")
                return false;
            throw;
        }
    }

    /// <summary>Reads the columns of the serializer, the manifest and the bytes, which follow each other.</summary>
    protected static RowPayload PayloadAt(DbDataReader row, int first) => new(
        row.IsDBNull(first) ? null : row.GetInt32(first), row.IsDBNull(first + 1) ? "" : row.GetString(first + 1),
        row.IsDBNull(first + 2) ? [] : row.GetFieldValue<byte[]>(first + 2));

    private static string Qualify(SqlPluginSettings settings, string table) =>
        settings.Schema is { } schema ? $"{SqlNames.Quote(schema)}.{SqlNames.Quote(table)}" : SqlNames.Quote(table);
}
