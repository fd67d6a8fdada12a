using System.Data.Common;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Writing;
using static System.FormattableString;

namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>Reads and tests the timeline of a PostgreSQL server, with functions that an ordinary role may call.</summary>
internal sealed class PostgreSqlTimeline(PostgreSqlDatabase database)
{
    // The name of every file of the write-ahead log begins with the current timeline.
    private const string Timeline = "left(pg_walfile_name('0/1000001'), 8)";
    private const string Milliseconds = "(extract(epoch FROM now()) * 1000)::bigint";
    private const string SystemId = "(SELECT system_identifier FROM pg_control_system())";
    private const string HasStandby =
        "EXISTS (SELECT FROM pg_stat_replication) OR EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = 'physical')";

    // A managed service may refuse some of the functions. Each query does without one more.
    private static readonly string[] Queries =
    [
        $"SELECT {SystemId}, {Timeline}, {HasStandby}, {Milliseconds}",
        $"SELECT 0::bigint, {Timeline}, {HasStandby}, {Milliseconds}",
        $"SELECT 0::bigint, {Timeline}, true, {Milliseconds}",
    ];

    // An ordinary role cannot read the positions in pg_stat_replication.
    private static readonly SqlStatement Replication = new("""
        SELECT (pg_current_wal_lsn() - '0/0')::bigint, max(restart_lsn - '0/0')::bigint
        FROM pg_replication_slots WHERE slot_type = 'physical' AND active
        """);

    private volatile int _refused;

    /// <summary>Returns a condition that holds only on one of the <see cref="Timelines"/>.</summary>
    /// <param name="timeline">The id.</param>
    /// <param name="snapshots">The table with the stamps; null only for an id without one.</param>
    public static string ConditionOf(long timeline, SnapshotTable? snapshots)
    {
        var hasNumber = Invariant($"{Timeline} = '{Timelines.NumberOf(timeline):X8}'");
        if (!Timelines.HasStamp(timeline))
            return hasNumber;
        var row = Invariant($"{snapshots!.Id} = '{Timelines.RowIdOf(timeline)}' AND {snapshots.Bytes} = int8send({timeline})");
        return $"{hasNumber} AND EXISTS (SELECT FROM {snapshots.Name} WHERE {row})";
    }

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
                var rows = await database.Read(new SqlStatement(Queries[refused]), ReadState).ConfigureAwait(false);
                return rows[0];
            }
            catch (DatabaseException failure) when (failure.SqlState is DatabaseException.NotPermitted or "0A000" or "42883")
            {
                // The function is forbidden, unsupported or missing.
            }
        }

        return default;
    }

    private static ServerState ReadState(DbDataReader row) =>
        new(row.GetInt64(0), Timelines.Of(Convert.ToInt64(row.GetString(1), 16)), row.GetBoolean(2))
        {
            Time = DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(3)),
        };
}
