using Akka.Persistence;
using Akka.Smr.Storage.PostgreSql;
using Xunit;
using static Akka.Smr.TestSupport.Processes.PostgreSqlRoute;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>
/// The contract of Akka.Persistence for the journal and the snapshot store on PostgreSQL. The cases are those of its conformance suite,
/// whose package is not a dependency of these tests.
/// </summary>
public sealed class PluginContractTests
{
    private const string Id = "smr:accounts:a";

    private static readonly DateTime Noon = new(2026, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Journal_replays_ranges_and_keeps_the_highest_number_after_deletions(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        await using var node = new PluginNode(database.Plugins, "akka.persistence.journal.sql.replay-batch-size = 2");
        var journal = node.Group;
        await journal.Append(Id, 1, 2, 3, 4, 5);

        Assert.Equal("1 2 3 4 5 of 5", await journal.Numbers(Id));
        Assert.Equal("3 4 5 of 5", await journal.Numbers(Id, from: 3));
        Assert.Equal("1 2 3 of 5", await journal.Numbers(Id, to: 3));
        Assert.Equal("1 2 3 of 5", await journal.Numbers(Id, max: 3));
        Assert.Equal("2 3 of 5", await journal.Numbers(Id, from: 2, to: 3));
        Assert.Equal("2 3 of 5", await journal.Numbers(Id, from: 2, to: 5, max: 2));
        Assert.Equal("2 of 5", await journal.Numbers(Id, from: 2, to: 2));
        Assert.Equal("2 of 5", await journal.Numbers(Id, from: 2, to: 4, max: 1));
        Assert.Equal(" of 5", await journal.Numbers(Id, from: 2, to: 4, max: 0));
        Assert.Equal(" of 5", await journal.Numbers(Id, from: 3, to: 2));
        Assert.Equal(" of 0", await journal.Numbers("smr:accounts:'; unknown"));
        Assert.All((await journal.Replay(Id)).Events, static one => Assert.Equal((Id, "writer"), (one.PersistenceId, one.WriterGuid)));

        await journal.Delete(Id, 3);
        Assert.Equal("4 5 of 5", await journal.Numbers(Id));
        await journal.Delete(Id, 2);
        await journal.Delete(Id, long.MaxValue);
        Assert.Equal(" of 5", await journal.Numbers(Id));
        Assert.Equal(1, database.Count("smr_journal"));
    }

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Write_is_atomic_and_its_failure_spares_the_others_in_its_batch(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        await using var node = new PluginNode(database.Plugins, "akka.persistence.journal.sql.circuit-breaker.call-timeout = 60 s");
        var journal = node.Group;
        await journal.Append(Id, 2);
        var many = Enumerable.Range(1, PostgreSqlTable.RowsPerInsert + 1).ToArray();

        // The last three arrive during the first one's batch.
        var first = journal.Append($"{Id}1", many);
        Task[] writes = [first, journal.Append($"{Id}2", 1), journal.Append(Id, 1, 2), journal.Append($"{Id}3", 1)];
        var highest = journal.Numbers($"{Id}3");

        var failure = await Assert.ThrowsAsync<DatabaseException>(() => writes[2]);
        await Task.WhenAll(writes[0], writes[1], writes[3]);
        Assert.Equal(DatabaseException.DuplicateKey, failure.SqlState);
        Assert.Contains("has refused a statement", failure.Message, StringComparison.Ordinal);
        Assert.Equal("1 of 1", await highest);
        Assert.Equal("2 of 2", await journal.Numbers(Id));
        Assert.Equal(many.Length, (await journal.Replay($"{Id}1")).Events.Count);

        await Assert.ThrowsAnyAsync<Exception>(() => journal.Append(Id, [(3, "fine"), (4, new Unserializable())]));
        Assert.Equal("2 of 2", await journal.Numbers(Id));
    }

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Snapshot_store_selects_replaces_and_deletes_by_number_and_time(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        await using var node = new PluginNode(database.Plugins);
        var store = node.Group;
        await Task.WhenAll(Enumerable.Range(1, 5).Select(number => store.Save(Id, number, $"s-{number}", At(number))));

        Assert.Null(await store.Load("unknown"));
        Assert.Null(await store.Load(Id, new SnapshotSelectionCriteria(long.MaxValue, At(0))));
        Assert.Null(await store.Load(Id, new SnapshotSelectionCriteria(0)));
        Assert.Equal("s-5", await Load(long.MaxValue));
        Assert.Equal("s-3", await Load(3));
        Assert.Equal("s-3", (await store.Load(Id, upTo: 3))!.Snapshot);
        Assert.Equal(new SnapshotMetadata(Id, 2, At(2)), (await store.Load(Id, new SnapshotSelectionCriteria(3, At(2))))!.Metadata);

        await store.DeleteSnapshot(new SnapshotMetadata(Id, 5, At(4)));
        Assert.Equal("s-5", await Load(5));
        await store.DeleteSnapshot(new SnapshotMetadata(Id, 5, At(5)));
        await store.DeleteSnapshot(new SnapshotMetadata(Id, 4, DateTime.MinValue));
        Assert.Equal("s-3", await Load(5));
        await store.DeleteSnapshots(Id, new SnapshotSelectionCriteria(3, At(2)));
        Assert.Equal(("s-3", null), (await Load(3), await Load(2)));

        // Changes of one snapshot keep their order within a batch.
        var large = new byte[5 << 20];
        new Random(1).NextBytes(large);
        await Task.WhenAll(
            store.Save(Id, 9, "first"), store.Save(Id, 3, "a"), store.DeleteSnapshots(Id, SnapshotSelectionCriteria.Latest),
            store.Save(Id, 3, "b"), store.Save(Id, 3, large));
        var loaded = Assert.IsType<byte[]>(await Load(9));
        Assert.True(large.SequenceEqual(loaded));

        static DateTime At(int minutes) => Noon.AddMinutes(minutes);
        async Task<object?> Load(long upTo) => (await store.Load(Id, new SnapshotSelectionCriteria(upTo)))?.Snapshot;
    }

    [PostgreSqlFact]
    public async Task Batch_with_a_failed_guard_has_no_effect()
    {
        using var database = await TestDatabase.Create();
        await using var node = new PluginNode(database.Plugins);
        var storage = PostgreSqlStorage.Of(node.System);
        var events = storage.Journal(node.Settings.JournalPluginId)!;
        var snapshots = storage.SnapshotStore(node.Settings.SnapshotPluginId)!;
        var payload = new RowPayload(4, "", [1]);
        RowChange[] changes = [new EventRow(Id, 1, 0, payload), new SnapshotRow(Id, 1, 0, payload)];
        await snapshots.Ensure();
        SqlStatement[] statements = [.. await events.StatementsOf(changes), .. snapshots.StatementsOf(changes)];

        var failure = await Assert.ThrowsAsync<DatabaseException>(() => events.Database.Commit([.. statements, Guard(false)]));
        Assert.True(failure.HasGuardFailed);
        Assert.Equal((0, 0), (database.Count("smr_journal"), database.Count("snapshot")));

        await events.Database.Commit([Guard(true), .. statements]);
        Assert.Equal(1, await events.ReadHighest(Id, Guard(true)));
        Assert.True((await Assert.ThrowsAsync<DatabaseException>(() => events.ReadHighest(Id, Guard(false)))).HasGuardFailed);

        static SqlStatement Guard(bool passes) => SqlStatement.Guard("SELECT 1 WHERE $1", passes);
    }

    private sealed class Unserializable
    {
        public int Value => throw new NotSupportedException();
    }
}
