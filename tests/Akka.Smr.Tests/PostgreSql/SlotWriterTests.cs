using Akka.Actor;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;
using Akka.Smr.Storage.Slots.Writing;
using Xunit;
using static Akka.Smr.TestSupport.Processes.PostgreSqlRoute;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>Tests the claims and the writer of a slot on PostgreSQL.</summary>
public sealed class SlotWriterTests
{
    private const string Id = "smr:accounts:member";

    private static readonly RowPayload Payload = new(4, "", [1]);

    [Theory]
    [PostgreSqlRoute(Direct, BatchFault.FreezeBeforeBatch)]
    [PostgreSqlRoute(Direct, BatchFault.FreezeBeforeCommit)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, BatchFault.FreezeBeforeBatch)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, BatchFault.FreezeBeforeCommit)]
    public async Task Successor_replaces_a_frozen_writer_whose_late_write_save_and_deletions_do_not_land(
        PostgreSqlRoute route, BatchFault fault)
    {
        using var database = await TestDatabase.Create(route);
        using var relay = new BatchRelay(database.ConnectionString);
        await using Holder former = new(relay.ConnectionString), successor = new(database.ConnectionString);
        await former.Claim(slot: 1, surveyed: [0]);
        await former.Write(Event(1), Snapshot(1));
        var hasFrozen = relay.Inject(fault);
        var late = former.Write(Event(2), Snapshot(2), new EventDeletion(Id, 1), new SnapshotDeletion(Id, new SnapshotRange(1, 1)));
        await hasFrozen;
        if (fault == BatchFault.FreezeBeforeCommit)
        {
            await Polling.Until("the batch holds its locks", () =>
                database.Count($"pg_stat_activity WHERE usename = '{database.Name}' AND backend_xid IS NOT NULL") == 1);
        }

        await successor.Claim(slot: 1, surveyed: [1]);
        relay.Thaw();

        await Assert.ThrowsAnyAsync<IOException>(() => late);
        await Assert.ThrowsAnyAsync<IOException>(former.Numbers);
        Assert.Equal("1 and 1", await successor.Numbers());
        var newest = await former.Database.ReadNewestClaims([former.IdOf(2), former.IdOf(1)]);
        Assert.Equal([(0L, false), (2L, true)], newest.Select(static claim => (claim.Number, claim.Bytes.Length > 0)));
        await successor.Write(Event(2), Snapshot(2));
        Assert.Equal("1 2 and 2", await successor.Numbers());
    }

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Claims_are_read_only_on_the_expected_timeline(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        await using var holder = new Holder(database.ConnectionString);
        await holder.Claim(slot: 1, surveyed: [0]);
        var timeline = (await holder.Database.ReadServer()).Timeline;
        var later = holder.Database.On(Timelines.Of(Timelines.NumberOf(timeline) + 1));

        Assert.Equal(1, (await holder.Database.On(timeline).ReadNewestClaims([holder.IdOf(1)]))[0].Number);
        await Assert.ThrowsAsync<OtherTimelineException>(() => later.ReadNewestClaims([holder.IdOf(1)]));
        await Assert.ThrowsAsync<OtherTimelineException>(() => later.ReadNewestClaims([holder.IdOf(2)]));
    }

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Write_whose_reply_is_lost_succeeds_and_is_stored_once(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        using var relay = new BatchRelay(database.ConnectionString);
        await using var holder = new Holder(relay.ConnectionString);
        await holder.Claim(slot: 1, surveyed: [0]);
        await holder.Write(Event(1));
        var hasBroken = relay.Inject(BatchFault.LoseReply);

        await holder.Write(Event(2), Snapshot(2));

        await hasBroken;
        Assert.Equal("1 2 and 2", await holder.Numbers());
    }

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Load_of_a_former_holder_fails_before_it_has_written_again(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        await using Holder former = new(database.ConnectionString), successor = new(database.ConnectionString);
        await former.Claim(slot: 1, surveyed: [0]);
        await former.Write(Event(1));

        await successor.Claim(slot: 1, surveyed: [1]);

        await Assert.ThrowsAnyAsync<IOException>(() => former.Load(new SlotQuery.Events(Id, 1, 0, 0)));
        await Assert.ThrowsAnyAsync<IOException>(() => former.Load(new SlotQuery.Snapshot(Id, new SnapshotRange(0, 9))));
        Assert.Equal(0, database.Count($"snapshot WHERE sequence_number < {2 * StoredClaim.Positions}"));
    }

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Claim_waits_for_one_of_another_slot_and_then_fails(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        using var relay = new BatchRelay(database.ConnectionString);
        await using Holder first = new(relay.ConnectionString), second = new(database.ConnectionString);
        await first.Claim(slot: 1, surveyed: [0, 0]);
        var hasFrozen = relay.Inject(BatchFault.FreezeBeforeCommit);
        var slow = first.Claim(slot: 1, surveyed: [1, 0]);
        await hasFrozen;
        await Polling.Until("the first claim has its lock", () => CountLocks("granted") == 1);

        var racing = second.Claim(slot: 2, surveyed: [1, 0]);
        await Polling.Until("the second claim waits", () => racing.IsCompleted || CountLocks("NOT granted") == 1);
        relay.Thaw();

        // On a slow machine, the second claim ends the first one instead.
        await Assert.ThrowsAnyAsync<IOException>(() => Task.WhenAll(slow, racing));
        Assert.Equal(2, database.Count(SlotJournal.Table));

        long CountLocks(string state) =>
            database.Count($"pg_locks JOIN pg_stat_activity USING (pid) WHERE usename = '{database.Name}' AND objsubid = 1 AND {state}");
    }

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Writer_stores_snapshots_if_the_connection_strings_are_spelled_differently(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        await using var holder = new Holder(
            database.ConnectionString,
            $"akka.persistence.snapshot-store.sql.connection-string = \"{database.DirectConnectionString};Options=-c jit=off\"");

        await holder.Claim(slot: 1, surveyed: [0]);
        await holder.Write(Event(1), Snapshot(1));

        Assert.Equal("1 and 1", await holder.Numbers());
    }

    [Theory]
    [PostgreSqlRoute(Direct, "snapshot-store.sql", "snapshot")]
    [PostgreSqlRoute(Direct, "smr.accounts.slots", SlotJournal.Table)]
    public async Task Table_of_another_role_and_schema_is_refused_until_the_printed_statement_has_run(
        PostgreSqlRoute route, string plugin, string table)
    {
        using var database = await TestDatabase.Create(route);
        using var other = await TestDatabase.Create(route);
        await using var holder = new Holder(
            database.ConnectionString, $"akka.persistence.{plugin}.connection-string = \"{other.ConnectionString}\"");
        await Assert.ThrowsAsync<DatabaseException>(holder.Database.Connect);
        other.Execute($"GRANT USAGE ON SCHEMA {other.Name} TO {database.Name}; GRANT SELECT ON {table} TO {database.Name}");

        var refusal = (await Assert.ThrowsAsync<DatabaseException>(holder.Database.Connect)).Message;
        other.Execute(refusal[refusal.IndexOf("GRANT", StringComparison.Ordinal)..]);
        await holder.Claim(slot: 1, surveyed: [0]);
        await holder.Write(Event(1), Snapshot(1));

        Assert.Equal("1 and 1", await holder.Numbers());
        Assert.NotEqual(0, other.Count(table));
        Assert.Equal(0, database.Count($"pg_tables WHERE schemaname = '{database.Name}' AND tablename = '{table}'"));
    }

    private static EventRow Event(long number) => new(Id, number, Time: 0, Payload);

    private static SnapshotRow Snapshot(long number) => new(Id, number, Time: 0, Payload);

    private sealed class Holder : IAsyncDisposable
    {
        private readonly PluginNode _node;
        private IActorRef _writer = ActorRefs.Nobody;

        // The timeouts allow for a busy machine.
        public Holder(string connectionString, string settings = "")
        {
            _node = new PluginNode(
                TestDatabase.PluginsAt(connectionString), $"akka.persistence.journal.sql.circuit-breaker.call-timeout = 60 s\n{settings}");
            Database = _node.OpenSlotDatabase();
        }

        public ISlotDatabase Database { get; }

        public string IdOf(int slot) => SlotRecords.IdOf(_node.Settings, slot);

        public async Task Claim(int slot, long[] surveyed)
        {
            var number = surveyed[slot - 1] + 1;
            var claim = StoredClaim.Of(_node.Settings, slot, new SlotClaim(number, "member", "address", number) { HasWriter = true });
            await Database.Connect();
            await Database.Claim(claim, [.. surveyed.Select((newest, index) => (IdOf(index + 1), newest))]);
            _writer = _node.System.ActorOf(SlotWriter.Props(Database, claim, Polling.DefaultTimeout));
        }

        public Task Write(params RowChange[] changes)
        {
            var reply = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _writer.Tell(new SlotRequest.Write(changes, reply.SetResult, reply.SetException), ActorRefs.NoSender);
            return reply.Task.WaitAsync(Polling.DefaultTimeout);
        }

        public Task<Loaded> Load(SlotQuery query)
        {
            var reply = new TaskCompletionSource<Loaded>(TaskCreationOptions.RunContinuationsAsynchronously);
            _writer.Tell(new SlotRequest.Load(query, reply.SetResult, reply.SetException), ActorRefs.NoSender);
            return reply.Task.WaitAsync(Polling.DefaultTimeout);
        }

        /// <summary>Returns the numbers of all events and of the last snapshot.</summary>
        public async Task<string> Numbers()
        {
            var events = (await Load(new SlotQuery.Events(Id, 1, long.MaxValue, long.MaxValue))).Events;
            var snapshot = (await Load(new SlotQuery.Snapshot(Id, new SnapshotRange(0, long.MaxValue)))).Snapshot;
            return $"{string.Join(' ', events.Select(static row => row.SequenceNr))} and {snapshot?.SequenceNr}";
        }

        public ValueTask DisposeAsync() => _node.DisposeAsync();
    }
}
