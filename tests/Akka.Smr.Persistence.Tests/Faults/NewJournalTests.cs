using Akka.Configuration;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>A new journal begins in version 1 of its state machine, which does not fence snapshots.</summary>
[Trait("Category", "Slow")]
public sealed class NewJournalTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void First_snapshots_are_fenced_although_a_member_answers_late(bool isRestored) => JournalWorld.Run(
        journal =>
        {
            using var forks = new JournalForks(journal);
            journal.Await(journal.Start("p1", "other").Persist("event"));
            var backup = isRestored ? forks.Backup() : "";
            foreach (var member in JournalWorld.Members)
                journal.World[member].Reconfigure(ConfigurationFactory.ParseString(VersionLimit(0)));
            forks.BeginRestore(backup);
            var late = PauseOneMember(journal);
            var (earlier, successor) = (journal.Start("p1", "a"), journal.Start("p2", "a"));
            journal.World.After(TimeSpan.FromMilliseconds(500), "resume", late.Resume);

            journal.Await(successor.SaveSnapshot("successor"));

            Assert.Throws<WriterFencedException>(() => journal.Await(earlier.SaveSnapshot("late")));
        },
        VersionLimit(1));

    [Fact]
    public void Journal_serves_without_a_member_that_never_answers() => JournalWorld.Run(journal =>
    {
        PauseOneMember(journal);

        journal.Await(journal.Start("p1", "a").Persist("event"));

        Assert.Equal(1, journal.Await(journal.Client(journal.Leader).Group.Status()).StateMachineVersion);
    });

    private static string VersionLimit(int version) => $"akka.smr.groups.journal.state-machine-version-limit = {version}";

    /// <summary>Pauses a member as soon as another one leads. The latency keeps it from answering before that.</summary>
    private static SimulatedNode PauseOneMember(JournalWorld journal)
    {
        journal.World.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(5)));
        string? leader;
        while ((leader = Array.Find(JournalWorld.Members, Leads)) is null)
            journal.World.RunFor(TimeSpan.FromMilliseconds(1));
        var member = journal.World[JournalWorld.Members.Last(name => name != leader)];
        member.Pause();
        return member;

        bool Leads(string name) => journal.Await(journal.Client(name).Group.Status()).Role == "Leader";
    }
}
