using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Plugins;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>The journal at a standby site, and after a promotion or a switch-over.</summary>
[Trait("Category", "Slow")]
public sealed class StandbyTests
{
    private const string Plugins = """
        akka.persistence.journal.plugin = "akka.persistence.journal.smr"
        akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.smr"
        akka.smr.site.snapshot-plugin-id = "akka.persistence.snapshot-store.simulated"
        akka.smr.groups.journal {
          journal-plugin-id = "akka.persistence.journal.simulated"
          snapshot-plugin-id = "akka.persistence.snapshot-store.simulated"
        }
        """;

    [Fact]
    public void Standby_serves_queries_and_is_healthy_but_recovers_no_actor() => Run(static (sites, journal) =>
    {
        var actor = journal.Start("e1", "a");
        sites.Await(actor.Persist("1", new string('x', 300_000)));
        sites.RunFor(2);

        // So far nothing at the standby has used a plugin.
        Assert.Equal(actor.Events, journal.All("w2", static q => q.CurrentEventsByPersistenceId("a", 0, long.MaxValue)).Select(Event));
        Assert.Equal(["a"], journal.All("w3", static q => q.CurrentPersistenceIds()));
        var live = journal.Follow("w1", static q => q.AllEvents(Offset.Sequence(2))).Elements;
        sites.Await(actor.Persist("3"));
        sites.Until(() => live.Count > 0);
        Assert.Equal(["3"], live.Select(Event));

        var health = sites.Await(PluginHealth.Check(JournalGroups.Of(sites.World["w1"].System).Client("journal"), CancellationToken.None));
        Assert.Equal(PersistenceHealthStatus.Healthy, health.Status);
        Assert.Equal("", sites.WarningsOf(West));
        var failure = Assert.Throws<SmrRejectedException>(() => journal.Start("w1", "a"));
        Assert.Equal(SmrRejection.NotPrimary, failure.Reason);
        Assert.Contains("The replicated journal \"journal\"", failure.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Switch_over_and_back_keeps_events_offsets_queries_and_fences() => Run(static (sites, journal) =>
    {
        var (overtaken, idle) = (journal.Start("e1", "a"), journal.Start("e2", "b"));
        sites.Await(overtaken.Persist("a1"));
        sites.Await(overtaken.SaveSnapshot("state"));
        sites.Await(idle.Persist("b1"));
        idle = journal.Start("e2", "b");
        List<EventEnvelope>[] queries =
            [.. East[2..].Concat(West[2..]).Select(node => journal.Follow(node, static q => q.AllEvents(Offset.NoOffset())).Elements)];

        sites.Await(sites.Site("w1").SwitchOver());
        var successor = journal.Start("w2", "a");
        Assert.Equal("state", successor.Snapshot);
        sites.Await(successor.Persist("a2"));
        sites.Await(sites.Site("e1").SwitchOver());

        Assert.Throws<WriterFencedException>(() => sites.Await(overtaken.Persist("stale")));
        sites.Await(idle.Persist("b2"));
        sites.Until(() => queries.All(static query => query.Count >= 4));
        Assert.All(queries, static query => Assert.Equal(["a1", "b1", "a2", "b2"], query.Select(Event)));
        Assert.All(queries, static query => Assert.Equal([1, 2, 3, 4], query.Select(static read => ((Sequence)read.Offset).Value)));
    });

    [Fact]
    public void Promotion_tells_readers_of_lost_events_and_fences_actors_that_knew_them() => Run(static (sites, journal) =>
    {
        var writer = journal.Start("e1", "a");
        sites.Await(writer.Persist("kept"));
        var atStandby = journal.Follow("w3", static q => q.AllEvents(Offset.NoOffset())).Elements;
        sites.RunFor(2);
        sites.World.Network.Across(East, West).Partition();
        sites.Await(writer.Persist("lost"));
        var reader = journal.Start("e2", "a");
        var all = journal.Follow("e3", static q => q.AllEvents(Offset.NoOffset()));
        var byId = journal.Follow("e3", static q => q.EventsByPersistenceId("a", 0, long.MaxValue));
        sites.Until(() => all.Elements.Count == 2 && byId.Elements.Count == 2);

        sites.Promote();
        var successor = journal.Start("w2", "a");
        Assert.Equal(["kept"], successor.Events);
        sites.Await(successor.Persist("new"));

        var failure = Assert.Throws<SmrCommandFailedException>(() => journal.All("w1", q => q.CurrentAllEvents(all.Elements[1].Offset)));
        Assert.Contains("the events after offset 1 were lost", failure.Message, StringComparison.Ordinal);
        Assert.Equal(["new"], journal.All("w1", q => q.CurrentAllEvents(all.Elements[0].Offset)).Select(Event));
        sites.Until(() => atStandby.Count == 2);
        Assert.Equal(["kept", "new"], atStandby.Select(Event));

        // The old site's processes have kept running. The history has as many events as they know.
        sites.World.Network.All.Heal();
        sites.AwaitRoles(SiteRole.Halted, SiteRole.Primary);
        sites.Await(sites.Site("e1").Rejoin(discardLostCommands: true));
        sites.Until(() => all.Completion.IsFaulted && byId.Completion.IsFaulted);
        sites.RunFor(3);
        sites.Await(sites.Site("e1").SwitchOver());
        Assert.Throws<WriterFencedException>(() => sites.Await(reader.SaveSnapshot("stale")));
        Assert.Throws<WriterFencedException>(() => sites.Await(writer.DeleteEvents(2)));
        Assert.Throws<WriterFencedException>(() => sites.Await(reader.Persist("stale")));
        Assert.Throws<WriterFencedException>(() => sites.Await(writer.Persist("stale")));
        Assert.Equal(["kept", "new"], journal.Start("e1", "a").Events);
    });

    private static object Event(EventEnvelope envelope) => envelope.Event;

    private static void Run(Action<SimulatedSites, JournalWorld> script) => SimulatedWorld.Run(1, world =>
    {
        var sites = new SimulatedSites(world, "journal", static node => ReplicatedJournal.Get(node.System), more: static _ => Plugins);
        script(sites, new JournalWorld(world));
    });
}
