using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>Tests a journal with <c>follow-cluster</c>, in virtual time.</summary>
[Trait("Category", "Slow")]
public sealed class MovingJournalTests
{
    [Fact]
    public void Actor_and_live_query_on_a_spare_continue_when_the_journal_moves_there() => SimulatedWorld.Run(1, world =>
    {
        using var backups = new TemporaryFolder();
        var journal = new JournalWorld(world);
        Start("old");
        Start("new");
        var actor = journal.Start("new", "a");
        var (events, _) = journal.Follow("new", static queries => queries.EventsByPersistenceId("a", 0, long.MaxValue));
        journal.Await(actor.Persist("before"));
        journal.Until(() => events.Count == 1);

        journal.Await(world["old"].Leave());

        journal.Await(actor.Persist("after"));
        journal.Until(() => events.Count == 2);
        Assert.Equal(["before", "after"], events.Select(static envelope => (string)envelope.Event));

        void Start(string node)
        {
            var system = world.AddNode(node, ConfigurationFactory.ParseString($$"""
                akka {
                  actor.provider = cluster
                  persistence.journal.plugin = "akka.persistence.journal.smr"
                  persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.smr"
                  smr.random-seed = "{{world.Seed}}"
                  smr.groups.journal {
                    follow-cluster = on
                    bootstrap-expect = 1
                    backup.directory = "{{backups.Path.Replace('\\', '/')}}"
                    journal-plugin-id = "akka.persistence.journal.simulated"
                    snapshot-plugin-id = "akka.persistence.snapshot-store.simulated"
                  }
                }
                """).WithFallback(SimulatedGroup.NodeSettings)).Start();
            ReplicatedJournal.Get(system);
            var cluster = Akka.Cluster.Cluster.Get(system);
            cluster.Join(Address.Parse(SimulatedGroup.AddressOf("old")));
            journal.Until(() => cluster.SelfMember.Status == MemberStatus.Up);
        }
    });
}
