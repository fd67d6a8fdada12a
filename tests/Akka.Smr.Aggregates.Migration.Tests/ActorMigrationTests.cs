using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Smr.Aggregates.Migration.Tests;

/// <summary>Persistent actors on SQLite, and a region to which they are moved.</summary>
public abstract class ActorMigrationTests : IAsyncLifetime
{
    protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-migration-");
    private readonly ActorSystem _old;

    protected ActorMigrationTests(string journalSettings, string regionNodeSettings = "")
    {
        var sqlite = ConfigurationFactory.ParseString($$"""
            akka.persistence {
              journal.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{_folder.FullName.Replace('\\', '/')}}/old.db" }
              journal.sql { {{journalSettings}} }
              query.journal.sql { write-plugin = akka.persistence.journal.sql, provider-name = "SQLite.MS", connection-string = "Data Source={{_folder.FullName.Replace('\\', '/')}}/old.db" }
              snapshot-store.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{_folder.FullName.Replace('\\', '/')}}/old-snapshots.db" }
            }
            """).WithFallback(SqlPersistence.DefaultConfiguration);
        _old = ActorSystem.Create("old", ConfigurationFactory.ParseString("""
            akka { loglevel = ERROR, persistence { journal.plugin = akka.persistence.journal.sql, snapshot-store.plugin = akka.persistence.snapshot-store.sql } }
            """).WithFallback(sqlite));

        var port = FreePorts.Take(1)[0];
        RegionNode = ActorSystem.Create("new", ConfigurationFactory.ParseString($$"""
            {{regionNodeSettings}}
            akka {
              loglevel = ERROR
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
              persistence { journal.plugin = akka.persistence.journal.inmem, snapshot-store.plugin = akka.persistence.snapshot-store.inmem }
              smr.group { allow-volatile-journal = on, request-timeout = 20 s }
              smr.regions.accounts { shards = 2, members = ["n1=akka.tcp://new@127.0.0.1:{{port}}"] }
            }
            """).WithFallback(sqlite).WithFallback(SmrDefaults.Config));
        Accounts = Smr.Get(RegionNode).StartAggregates("accounts", Props.Create<Account>());
        SqlJournal.AwaitStart(RegionNode);
        Migration = Moving.Of(RegionNode, Accounts);
    }

    protected ActorSystem RegionNode { get; }

    protected IActorRef Accounts { get; }

    protected ActorMigration Migration { get; }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _old.Terminate();
        await RegionNode.Terminate();
        SqliteConnection.ClearAllPools();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Actor_that_has_returned_to_a_node_keeps_all_its_events()
    {
        await WriteOnTwoNodesInTurn();

        Assert.Equal(4, await Migration.Finish("account-ann"));

        Assert.Equal(0.04m, await Balance("ann"));
    }

    [Fact]
    public async Task Actor_that_has_returned_to_a_node_keeps_all_its_events_in_the_default_journal()
    {
        await WriteOnTwoNodesInTurn();
        var journal = PersistenceQuery.Get(_old).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);
        var migration = new ActorMigration(_old, Accounts, new AccountsPast(), journal, snapshotPlugin: "", journalPlugin: "");

        Assert.Equal(4, await migration.Finish("account-ann"));
    }

    [Fact]
    public async Task Actors_are_moved_while_they_go_on_and_nothing_is_lost()
    {
        string[] ids = ["account-ann", "account-bob", "account-eve", "other-1"];
        var (ann, bob, eve) = (Start("ann"), Start("bob"), Start("eve"));
        await PutIn(ann, times: 120);
        await PutIn(bob, times: 3);
        await Ask(bob, new CleanUp());
        await PutIn(bob, times: 2);
        Assert.Equal(125, await Migration.Copy(ids));
        Assert.Equal([1.20m, 0.05m, 0m], await Balances());

        // The old system goes on, and forgets what the new one has not seen.
        var refused = await Assert.ThrowsAsync<SmrCommandFailedException>(() => Ask<decimal>("ann", new Deposit(1)));
        Assert.Contains("still being imported", refused.Message, StringComparison.Ordinal);
        await PutIn(ann, times: 5);
        await PutIn(bob, times: 4);
        await Ask(bob, new CleanUp());
        await PutIn(eve, times: 1);
        await Ask(eve, new CleanUp());
        Migration.FailOnFeedGap = true;
        var gap = await Assert.ThrowsAsync<MissingPastException>(() => Migration.Copy("account-bob"));
        Assert.Contains("events 6 to 9", gap.Message, StringComparison.Ordinal);
        Migration.FailOnFeedGap = false;
        Assert.Equal(10, await Migration.Copy(ids));

        await PutIn(ann, times: 1);
        await Task.WhenAll(new[] { ann, bob, eve }.Select(actor => actor.GracefulStop(Patience)));
        Assert.Equal(1, await Migration.Finish(ids));
        Assert.Equal([1.26m, 0.09m, 0.01m], await Balances());
        Assert.Equal(2.26m, await Ask<decimal>("ann", new Deposit(1)));

        // Whoever was interrupted does it again, on another node or on this one.
        Assert.Equal(126, await Moving.Of(RegionNode, Accounts).Finish("account-ann"));
        Assert.Equal(0, await Moving.Of(RegionNode, Accounts).Finish(ids));
        Assert.Equal(2.26m, await Balance("ann"));

        // The event after each snapshot tells readers how many the feed lacks.
        await Smr.Get(RegionNode).Transaction().Execute("accounts", "bob", new Deposit(1))
            .Execute("accounts", "bob", new Deposit(1)).Commit();
        var published = await Smr.Get(RegionNode).AggregateEvents("accounts").Select(static read => read.Happened)
            .Where(static happened => happened.AggregateId == "bob").Take(4)
            .RunWith(Sink.Seq<AggregateEvent>(), RegionNode.Materializer()).WaitAsync(Patience);
        Assert.Equal([(4L, 3L), (5, 0), (10, 4), (11, 0)], published.Select(static one => (one.Sequence, one.MissingBefore)));
    }

    [Fact]
    public async Task Snapshot_is_reported_or_replaced_by_its_events_and_is_never_dropped()
    {
        await Task.WhenAll(PutIn(Start("ann"), times: 2), PutIn(Start("bob"), times: 2));
        var store = Akka.Persistence.Persistence.Instance.Apply(_old).SnapshotStoreFor("");
        foreach (var (id, number, cents) in new[] { ("ann", 2, 2), ("bob", 2, 2), ("eve", 3, 3), ("empty", 0, 0), ("opened", 0, 5) })
        {
            var save = new SaveSnapshot(new SnapshotMetadata($"account-{id}", number, DateTime.UnixEpoch), new SavedBalance(cents));
            await store.Ask<SaveSnapshotSuccess>(save, Patience);
        }

        Migration.ImportAllEvents = false;
        Assert.Equal(2, await Migration.Finish(["account-ann", "account-empty"]));
        var withoutEvents = await Assert.ThrowsAsync<MissingPastException>(() => Migration.Finish("account-opened"));
        Assert.Contains("sequence number 0", withoutEvents.Message, StringComparison.Ordinal);

        Migration.ImportAllEvents = Migration.FailOnFeedGap = true;
        Assert.Equal(2, await Migration.Finish("account-bob"));
        var deleted = await Assert.ThrowsAsync<MissingPastException>(() => Migration.Finish("account-eve"));
        Assert.Contains("events 1 to 3", deleted.Message, StringComparison.Ordinal);
        Assert.Equal(KeyValuePair.Create("account-ann", 2L), Assert.Single(Migration.ImportedSnapshots));
        Assert.Equal([0.02m, 0.02m, 0m], await Balances());
    }

    [Fact]
    public async Task Events_before_a_snapshot_are_imported_by_default_and_left_out_only_on_request()
    {
        var store = Akka.Persistence.Persistence.Instance.Apply(_old).SnapshotStoreFor("");
        foreach (var id in new[] { "ann", "bob" })
        {
            var actor = Start(id);
            await PutIn(actor, times: 2);
            var save = new SaveSnapshot(new SnapshotMetadata($"account-{id}", 2, DateTime.UnixEpoch), new SavedBalance(90));
            await store.Ask<SaveSnapshotSuccess>(save, Patience);
        }

        Assert.Equal(2, await Migration.Finish("account-ann"));
        Assert.Empty(Migration.ImportedSnapshots);

        // This job can convert no event.
        var journal = PersistenceQuery.Get(RegionNode).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);
        var forgetful = new ActorMigration(RegionNode, Accounts, new SnapshotsOnly(), journal, "akka.persistence.snapshot-store.sql");
        var refused = await Assert.ThrowsAsync<MissingPastException>(() => forgetful.Finish("account-bob"));
        Assert.Matches("up to its snapshot 2 cannot be imported: Unknown event.*ImportAllEvents to false", refused.Message);
        forgetful.ImportAllEvents = false;
        Assert.Equal(2, await forgetful.Finish("account-bob"));
        Assert.Equal([0.90m, 0.90m, 0m], await Balances());
    }

    [Fact]
    public async Task State_that_only_a_later_snapshot_has_is_imported_unless_events_are_preferred()
    {
        var store = Akka.Persistence.Persistence.Instance.Apply(_old).SnapshotStoreFor("");
        foreach (var (id, copied, number, cents) in new[] { ("ann", 1, 2, 91), ("bob", 3, 1, 92), ("eve", 0, 0, 93), ("joe", 1, 2, 3) })
        {
            var actor = Start(id);
            await PutIn(actor, times: copied);
            await Migration.Copy($"account-{id}");
            await PutIn(actor, times: 3 - copied);
            var save = new SaveSnapshot(new SnapshotMetadata($"account-{id}", number, DateTime.UnixEpoch), new SavedBalance(90));
            await store.Ask<SaveSnapshotSuccess>(save, Patience);
            Migration.PreferEvents = id == "joe";
            await Migration.Copy($"account-{id}");

            // This job could send no snapshot, and needs none.
            var other = Wordy(letters: 200_000);
            other.PreferEvents = Migration.PreferEvents;
            Assert.Equal((3, cents / 100m), (await other.Finish($"account-{id}"), await Balance(id)));
        }

        Assert.Empty(Migration.ImportedSnapshots);
    }

    [Fact]
    [Trait("Category", "Quick")]
    public async Task Skipped_timer_is_listed_or_fails_the_import_on_request()
    {
        Migration.FailOnSkippedTimers = true;
        await Ask(Start("ann"), new PutIn(-5));
        Assert.Equal(1, await Migration.Copy("account-ann"));

        var refused = await Assert.ThrowsAsync<SmrCommandFailedException>(() => Migration.Finish("account-ann"));

        Assert.Contains("of ann start the timer \"fee\"", refused.Message, StringComparison.Ordinal);
        Migration.FailOnSkippedTimers = false;
        Assert.Equal((1, -0.05m), (await Migration.Finish("account-ann"), await Balance("ann")));
        Assert.Equal(["ann"], Migration.AggregatesWithSkippedTimers);
    }

    [Fact]
    public async Task What_is_persisted_after_the_cut_is_found_out()
    {
        var ann = Start("ann");
        await PutIn(ann, times: 1);
        Assert.Equal(1, await Migration.Finish("account-ann"));
        await PutIn(ann, times: 1);
        var late = await Assert.ThrowsAsync<SmrCommandFailedException>(() => Migration.Finish("account-ann"));
        Assert.Contains("elsewhere since", late.Message, StringComparison.Ordinal);

        await Ask<decimal>("bob", new Deposit(1));
        await PutIn(Start("bob"), times: 1);
        var begun = await Assert.ThrowsAsync<SmrCommandFailedException>(() => Migration.Copy("account-bob"));
        Assert.Contains("already created in this region", begun.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repeated_migration_does_not_revive_an_ended_aggregate()
    {
        var (ann, bob) = (Start("ann"), Start("bob"));
        await PutIn(ann, times: 2);
        await PutIn(bob, times: 2);
        await Ask(bob, new CleanUp());
        foreach (var id in new[] { "ann", "bob" })
        {
            await Migration.Finish($"account-{id}");
            Assert.Equal(0.02m, await Ask<decimal>(id, new Close()));

            Assert.Equal(2, await Moving.Of(RegionNode, Accounts).Copy($"account-{id}"));
            Assert.Equal(2, await Migration.Finish($"account-{id}"));
            Assert.Equal(0m, await Ask<decimal>(id, new Close()));
        }

        await PutIn(ann, times: 1);
        var late = await Assert.ThrowsAsync<SmrCommandFailedException>(() => Migration.Finish("account-ann"));
        Assert.Contains("elsewhere since", late.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Events_that_are_missing_are_named()
    {
        var ann = Start("ann");
        await PutIn(ann, times: 4);
        await Ask(ann, new LoseEvents());
        var missing = await Assert.ThrowsAsync<MissingPastException>(() => Migration.Copy("account-ann"));
        Assert.StartsWith("Events 1 to 3 of account-ann", missing.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Actor_that_deletes_all_its_events_after_a_copy_is_finished_only_on_request()
    {
        var ann = Start("ann");
        await PutIn(ann, times: 2);
        await Migration.Copy("account-ann");
        await PutIn(ann, times: 1);
        await Ask(ann, new LoseEvents(Kept: 0));

        await Assert.ThrowsAsync<MissingPastException>(() => Migration.Finish("account-ann"));

        Migration.KeepDeletedActors = true;
        Assert.Equal(2, await Migration.Finish("account-ann"));
        Assert.Equal(2, await Moving.Of(RegionNode, Accounts).Finish("account-ann"));
    }

    protected ActorMigration Wordy(int letters) => new(
        RegionNode,
        Accounts,
        new WordyPast(new string('x', letters)),
        PersistenceQuery.Get(RegionNode).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier),
        "akka.persistence.snapshot-store.sql");

    protected IActorRef Start(string id) => _old.ActorOf(Props.Create(() => new OldAccount(id)));

    protected static async Task PutIn(IActorRef account, int times)
    {
        for (var i = 0; i < times; i++)
            await Ask(account, new PutIn(1));
    }

    protected static Task<int> Ask(IActorRef account, object message) => account.Ask<int>(message, Patience);

    private async Task WriteOnTwoNodesInTurn()
    {
        const string Sql = "akka.persistence.journal.sql";
        foreach (var (node, number) in new[] { (_old, 1), (RegionNode, 2), (_old, 3), (_old, 4) })
        {
            var write = new AtomicWrite(new Persistent(new WasPutIn(1), number, "account-ann", writerGuid: $"incarnation {number}"));
            await Akka.Persistence.Persistence.Instance.Apply(node).JournalFor(Sql)
                .Ask<WriteMessagesSuccessful>(replyTo => new WriteMessages([write], replyTo, 0), Patience, default);
        }
    }

    private async Task<IEnumerable<decimal>> Balances()
    {
        var balances = new List<decimal>();
        foreach (var id in new[] { "ann", "bob", "eve" })
            balances.Add(await Balance(id));
        return balances;
    }

    protected Task<decimal> Balance(string id) => Ask<decimal>(id, new GetBalance());

    protected Task<T> Ask<T>(string id, object message) => Accounts.Ask<T>(new ShardingEnvelope(id, message), Patience);

    private sealed class SnapshotsOnly : IPastAdapter
    {
        private readonly AccountsPast _past = new();

        public string? AggregateIdOf(string persistenceId) => _past.AggregateIdOf(persistenceId);

        public object Event(object persisted) => throw new NotSupportedException("Unknown event.");

        public object State(object snapshot) => _past.State(snapshot);
    }
}
