using System.Data.Common;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Writing;
using static System.FormattableString;

namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>Reads and tests the timeline of a PostgreSQL server, with functions that an ordinary role may call.</summary>
internal sealed class PostgreSqlTimeline(PostgreSqlDatabase database)
{
    private const string WrongState = "55000";
    private const string InvalidTime = "22007";
    private const string TimeOutOfRange = "22008";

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

    private static readonly SqlStatement IsAurora = new("SELECT true WHERE to_regprocedure('aurora_version()') IS NOT NULL");

    // The timeline's history file has the reason for a promotion, but an ordinary role cannot read files. The settings of the recovery
    // stay visible. A standby may have inherited them from a restored primary, so only targets count that no standby could have passed.
    // It passes the name of an old restore point, and an old transaction id. A server that has streamed since its start was a standby.
    private static readonly SqlStatement RestoreTarget = new("""
        SELECT CASE
          WHEN pg_last_wal_receive_lsn() IS NOT NULL THEN NULL
          WHEN nullif(moment, '')::timestamptz <= pg_postmaster_start_time() THEN moment
          WHEN nullif(lsn, '')::pg_lsn <= coalesce(pg_last_wal_replay_lsn(), pg_current_wal_lsn()) THEN 'the position ' || lsn
          WHEN current_setting('recovery_target', true) = 'immediate' THEN 'the end of a backup'
        END
        FROM current_setting('recovery_target_time', true) AS moment, current_setting('recovery_target_lsn', true) AS lsn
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
            catch (DatabaseException failure) when (IsRefusal(failure))
            {
                // The next query does without that function.
            }
            catch (DatabaseException failure) when (failure is { SqlState: WrongState, IsFromStandby: false })
            {
                // Aurora refuses functions of the log with this code. Its failover keeps the storage, so the slots need no timeline.
                if (await database.Read(IsAurora, static _ => true).ConfigureAwait(false) is [])
                    throw;
            }
        }

        return default;
    }

    /// <inheritdoc cref="ISlotDatabase.ReadRestoreTarget" />
    public async Task<string?> ReadRestoreTarget(SqlStatement? guard = null)
    {
        try
        {
            return (await database.Read(RestoreTarget, static row => row.GetValue(0) as string, guard).ConfigureAwait(false))[0];
        }
        catch (DatabaseException failure)
            when (!failure.IsFromStandby && (IsRefusal(failure) || failure.SqlState is WrongState or InvalidTime or TimeOutOfRange))
        {
            // A server that does not tell must not hold up a failover.
            return null;
        }
    }

    /// <summary>Returns true if a function is forbidden, unsupported or missing.</summary>
    private static bool IsRefusal(DatabaseException failure) => failure.SqlState is DatabaseException.NotPermitted or "0A000" or "42883";

    private static ServerState ReadState(DbDataReader row) =>
        new(row.GetInt64(0), Timelines.Of(Convert.ToInt64(row.GetString(1), 16)), row.GetBoolean(2))
        {
            Time = DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(3)),
        };
}
