using System.Globalization;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Writing;

namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>Reads and tests the timeline of a PostgreSQL server, with functions that an ordinary role may call.</summary>
internal sealed class PostgreSqlTimeline(PostgreSqlDatabase database)
{
    // The name of every file of the write-ahead log begins with the current timeline.
    private const string Timeline = "left(pg_walfile_name('0/1000001'), 8)";
    private const string SystemId = "(SELECT system_identifier FROM pg_control_system())";
    private const string HasStandby =
        "EXISTS (SELECT FROM pg_stat_replication) OR EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = 'physical')";

    // A managed service may refuse some of the functions. Each query does without one more.
    private static readonly string[] Queries =
    [
        $"SELECT {SystemId}, {Timeline}, {HasStandby}",
        $"SELECT 0::bigint, {Timeline}, {HasStandby}",
        $"SELECT 0::bigint, {Timeline}, true",
    ];

    // An ordinary role cannot read the positions in pg_stat_replication.
    private static readonly SqlStatement Replication = new("""
        SELECT (pg_current_wal_lsn() - '0/0')::bigint, max(restart_lsn - '0/0')::bigint
        FROM pg_replication_slots WHERE slot_type = 'physical' AND active
        """);

    private volatile int _refused;

    /// <summary>Returns a condition that holds only on a timeline, or always if that is zero.</summary>
    public static string ConditionOf(long timeline) =>
        timeline == 0 ? "true" : string.Create(CultureInfo.InvariantCulture, $"{Timeline} = '{timeline:X8}'");

    public static SqlStatement? GuardOf(long timeline) =>
        timeline == 0 ? null : SqlStatement.Guard($"SELECT 1 WHERE {ConditionOf(timeline)}") with { IsFrequent = true };

    public async Task<ReplicationState> ReadReplication()
    {
        if (_refused == Queries.Length)
            return default;
        var rows = database.Read(
            Replication, static row => new ReplicationState(row.GetInt64(0), row.IsDBNull(1) ? null : row.GetInt64(1)));
        return (await rows.ConfigureAwait(false))[0];
    }

    public async Task<ServerState> Read()
    {
        for (var refused = _refused; refused < Queries.Length; _refused = ++refused)
        {
            try
            {
                var rows = await database.Read(new SqlStatement(Queries[refused]), static row => new ServerState(
                    row.GetInt64(0), Convert.ToInt64(row.GetString(1), 16), row.GetBoolean(2))).ConfigureAwait(false);
                return rows[0];
            }
            catch (DatabaseException failure) when (failure.SqlState is DatabaseException.NotPermitted or "0A000" or "42883")
            {
                // The function is forbidden, unsupported or missing.
            }
        }

        return default;
    }
}
