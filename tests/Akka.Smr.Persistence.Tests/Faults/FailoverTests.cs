using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>Tests actors and queries while members of the journal fail.</summary>
[Trait("Category", "Slow")]
public sealed class FailoverTests
{
    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, Soak.Seeds(4, 100)).Select(seed => (ulong)seed)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Loss_of_the_leader_under_load_stops_no_actor_and_a_live_query_sees_each_event_once(ulong seed) => JournalWorld.Run(
        journal =>
        {
            const int writes = 12;
            var random = journal.World.RandomOf("faults");
            var actors = Enumerable.Range(0, 10).Select(number => journal.Start(number % 2 == 0 ? "p1" : "p2", $"id{number}")).ToArray();
            var seen = journal.Follow("p1", queries => queries.EventsByTag("all", Offset.NoOffset())).Elements;
            for (var round = 0; round < 3; round++)
            {
                var leader = journal.Leader;
                var numbers = Enumerable.Range(round * writes, writes);
                var pending = actors.SelectMany(actor => numbers.Select(i => actor.Persist(new Tagged($"{i}", ["all"])))).ToList();
                journal.World.RunUntil(random.Pick(pending), JournalWorld.Timeout);
                if (random.Chance(0.5))
                    journal.World[leader].Kill();
                else
                    journal.World[leader].Crash();
                pending.ForEach(journal.Await);
                journal.Restart(leader);
            }

            journal.Until(() => seen.Count >= actors.Length * 3 * writes);
            Assert.Equal(Enumerable.Range(1, actors.Length * 3 * writes), seen.Select(envelope => (int)((Sequence)envelope.Offset).Value));
            Assert.All(
                seen.GroupBy(envelope => envelope.PersistenceId),
                history => Assert.Equal(actors[0].Events, history.Select(envelope => envelope.Event)));
        },
        seed: seed);

    [Fact]
    public void Writes_and_recoveries_wait_for_a_majority_that_returns_after_twelve_seconds() => JournalWorld.Run(journal =>
    {
        var actor = journal.Start("p1", "a");
        journal.World["n1"].Kill();
        journal.World["n2"].Kill();
        var (write, recovering) = (actor.Persist("first"), new Incarnation(journal.World["p1"].System, "b"));
        journal.World.RunFor(TimeSpan.FromSeconds(12));
        journal.Restart("n1");
        journal.Await(write);
        journal.Await(recovering.Recovered);
    });

    [Fact]
    public void Live_query_outlasts_an_outage_that_fails_a_current_query_and_the_health_check() => JournalWorld.Run(
        journal =>
        {
            journal.Await(journal.Start("p1", "a").Persist("before"));
            var (seen, completion) = journal.Follow("p1", queries => queries.AllEvents(Offset.NoOffset()));
            journal.Until(() => seen.Count == 1);
            Assert.Equal(PersistenceHealthStatus.Healthy, Health());
            foreach (var member in JournalWorld.Members)
                journal.World[member].Kill();

            Assert.Throws<SmrRejectedException>(() => journal.All("p1", queries => queries.CurrentAllEvents(Offset.NoOffset())));
            Assert.Equal(PersistenceHealthStatus.Unhealthy, Health());
            Array.ForEach(JournalWorld.Members, journal.Restart);
            _ = journal.Await(journal.Client("n1").Group.Status());
            journal.World.RunFor(TimeSpan.FromSeconds(5));
            journal.Await(journal.Start("p2", "a").Persist("after"));
            journal.Until(() => seen.Count == 2 || completion.IsCompleted);
            Assert.Equal(["before", "after"], seen.Select(envelope => envelope.Event));

            PersistenceHealthStatus Health() => journal.Await(Plugins.PluginHealth.Check(journal.Client("p1"), default)).Status;
        },
        "akka.smr.groups.journal.request-timeout = 4 s");

    [Fact]
    public void Recovery_and_current_query_on_a_lagging_member_see_acknowledged_writes() => JournalWorld.Run(journal =>
    {
        var writer = journal.Start("p1", "a");
        var leader = journal.Leader;
        var lagging = JournalWorld.Members.First(member => member != leader);
        journal.World.Network.OneWay(leader, lagging).Delay(Latency.Of(TimeSpan.FromMilliseconds(300)));
        journal.Await(writer.Persist("first"));
        Assert.Equal(["first"], journal.Start(lagging, "a").Events);
        journal.Await(writer.Persist("second"));
        Assert.Equal(2, journal.All(lagging, queries => queries.CurrentAllEvents(Offset.NoOffset())).Count);
    });

    [Fact]
    public void Recovery_fails_if_events_are_deleted_while_they_are_replayed() => JournalWorld.Run(
        journal =>
        {
            var writer = journal.Start("p1", "a");
            journal.Await(writer.Persist([.. Enumerable.Range(1, 100).Select(number => $"{number}")]));
            var reader = new Incarnation(journal.World["p2"].System, "a");
            journal.Until(() => reader.Events.Length > 0);
            journal.Await(writer.DeleteEvents(90));
            Assert.Contains("were deleted", Assert.Throws<InvalidOperationException>(() => journal.Await(reader.Recovered)).Message);
        },
        "akka.smr.persistence.page-events = 1\nakka.persistence.journal-plugin-fallback.replay-filter.mode = off");

    [Fact]
    public void Writes_wait_while_the_proxy_is_full() => JournalWorld.Run(
        journal =>
        {
            var actors = Enumerable.Range(0, 20).Select(number => journal.Start("p1", $"id{number}")).ToList();
            actors.ConvertAll(actor => actor.Persist("first")).ForEach(journal.Await);
        },
        "akka.smr.groups.journal.max-pending-requests = 4");
}
