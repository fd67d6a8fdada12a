using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.Slots;

/// <summary>
/// Asks the server whether the connections of a group's journal can use the table of another plugin. Connection strings cannot show that:
/// different ones may name one database, and a search path or a role may give one name to two tables.
/// </summary>
internal static class TableAccess
{
    // A copy of a server has the same system id and object ids, but its own start time.
    private const string Server = "(extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint, current_database()::text";

    private const string Locate = $"""
        SELECT {Server}, pg_class.oid::bigint, nspname::text, relname::text
        FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace WHERE pg_class.oid = to_regclass($1)
        """;

    // With a list of rights, has_table_privilege would accept any one of them.
    private const string Reach = $"""
        SELECT {Server}, current_user::text, (
          SELECT bool_and(has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(pg_class.oid, wanted))
          FROM pg_class, unnest(string_to_array($2, ', ')) AS wanted WHERE pg_class.oid = $1::bigint::oid) IS TRUE
        """;

    /// <summary>
    /// Returns the schema in which the journal's connections find a table; null if the table uses those connections already. Throws a
    /// <see cref="DatabaseException"/> with the remedy if they cannot use it.
    /// </summary>
    /// <param name="table">The table, on the connections of its own plugin. It is created if it is missing.</param>
    /// <param name="rights">The rights that the journal's role needs, as GRANT lists them.</param>
    /// <param name="journal">The journal's database.</param>
    public static async Task<string?> FindSchema(PostgreSqlTable table, string rights, PostgreSqlDatabase journal)
    {
        if (table.Database.Connector == journal.Connector)
            return null;
        await table.Ensure().ConfigureAwait(false);
        var places = table.Database.Read(
            new SqlStatement(Locate, table.Name),
            static row => new Place(row.GetInt64(0), row.GetString(1), row.GetInt64(2), row.GetString(3), row.GetString(4)));
        if (await places.ConfigureAwait(false) is not [var place])
            throw new DatabaseException($"The table {table.Name} no longer exists.");
        var sessions = journal.Read(
            new SqlStatement(Reach, place.Id, rights),
            static row => new Session(row.GetInt64(0), row.GetString(1), row.GetString(2), row.GetBoolean(3)));
        var session = (await sessions.ConfigureAwait(false))[0];
        if (session.Server != place.Server || session.Database != place.Database)
            throw new DatabaseException(DescribeOtherDatabase(place, session));
        return session.HasRights ? place.Schema : throw new DatabaseException(DescribeMissingRights(place, session, rights));
    }

    private static string DescribeOtherDatabase(Place place, Session session) =>
        $"The table {place.Name} is in the database {place.Database}, but the journal is in {session.Database}"
        + $"{(session.Server == place.Server ? "" : " on another server")}. A slot changes both in one transaction. Stop all nodes, copy "
        + "that table into the journal's database, and give its plugin the journal's connection string";

    private static string DescribeMissingRights(Place place, Session session, string rights)
    {
        var role = SqlNames.Quote(session.Role);
        return $"The journal's role {role} may not use the table {place.Name}, and a slot changes both in one transaction. Run this as the "
            + $"table's owner: GRANT USAGE ON SCHEMA {SqlNames.Quote(place.Schema)} TO {role}; GRANT {rights} ON {place.Name} TO {role}";
    }

    private sealed record Place(long Server, string Database, long Id, string Schema, string Table)
    {
        public string Name => $"{SqlNames.Quote(Schema)}.{SqlNames.Quote(Table)}";
    }

    private sealed record Session(long Server, string Database, string Role, bool HasRights);
}
