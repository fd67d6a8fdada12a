using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Aggregates.Migration.Tests;

/// <summary>Events are replayed by the journal plugin, and the region restricts payload types.</summary>
public sealed class WithEventAdaptersTests() : ActorMigrationTests($$"""
    event-adapters.legacy = "{{typeof(LegacyAmounts).FullName}}, {{typeof(LegacyAmounts).Assembly.GetName().Name}}"
    event-adapter-bindings { "{{typeof(WasPutIn).FullName}}, {{typeof(WasPutIn).Assembly.GetName().Name}}" = legacy }
    """, "akka.smr.restrict-payload-types = on")
{
    [Fact]
    public async Task Converted_split_and_dropped_events_give_the_state_that_the_actor_recovers()
    {
        var ann = Start("ann");
        foreach (var cents in new[] { LegacyAmounts.Dropped, LegacyAmounts.Converted, LegacyAmounts.Split, LegacyAmounts.Dropped })
            await Ask(ann, new PutIn(cents));
        await Migration.Copy("account-ann").WaitAsync(Patience);
        foreach (var cents in new[] { 5, LegacyAmounts.Dropped, LegacyAmounts.Split })
            await Ask(ann, new PutIn(cents));
        await ann.GracefulStop(Patience);

        Assert.Equal(7, await Migration.Finish("account-ann"));

        Assert.Equal((70_465, 704.65m), (await Ask(Start("ann"), new PutIn(0)), await Balance("ann")));
        var published = await Smr.Get(RegionNode).AggregateEvents("accounts").Take(6)
            .RunWith(Sink.Seq<RegionEvent>(), RegionNode.Materializer()).WaitAsync(Patience);
        Assert.Equal([2, 3, 3, 5, 7, 7], published.Select(read => read.Happened.Sequence));
        Assert.All(published, read => Assert.NotEqual(DateTimeOffset.UnixEpoch, read.Happened.At));
    }

    [Fact]
    public async Task A_read_journal_of_an_unknown_plugin_fails_on_split_events_until_the_plugin_is_named()
    {
        await Ask(Start("ann"), new PutIn(LegacyAmounts.Split));
        var journal = new Wrapped(PersistenceQuery.Get(RegionNode).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier));
        const string Snapshots = "akka.persistence.snapshot-store.sql";

        var unknown = new ActorMigration(RegionNode, Accounts, new AccountsPast(), journal, Snapshots);
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => unknown.Finish("account-ann"));
        Assert.Contains("journalPlugin", failure.Message, StringComparison.Ordinal);

        var named = new ActorMigration(RegionNode, Accounts, new AccountsPast(), journal, Snapshots, "akka.persistence.journal.sql");
        await named.Finish("account-ann");
        Assert.Equal(2.30m, await Balance("ann"));
    }
}
