using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Queries;

/// <summary>Tests stored offsets and running queries while their journal loses events.</summary>
[Trait("Category", "Slow")]
public sealed class ForkedQueryTests
{
    [Theory]
    [InlineData(Fork.Restore)]
    [InlineData(Fork.Recovery)]
    public void Lost_offset_fails_and_a_kept_one_continues(Fork fork) => JournalForks.Run((journal, forks) =>
    {
        var (kept, lost) = (Write(journal, "kept"), Offset.NoOffset());
        forks.Lose(fork, () => lost = Write(journal, "lost"));
        Write(journal, "new1", "new2");

        Assert.Equal(["new1", "new2"], After(journal, kept));
        Assert.Contains("after offset 1 were lost", Assert.Throws<SmrCommandFailedException>(() => After(journal, lost)).Message);
    });

    [Fact]
    public void Restore_to_a_time_keeps_exactly_the_earlier_events()
    {
        using var folder = new TemporaryFolder();
        var directory = folder.Path.Replace('\\', '/');
        JournalForks.Run(
            (journal, forks) =>
            {
                var first = Write(journal, "first");
                Write(journal, "kept");
                var time = Akka.Smr.TestKit.SimulatedWorld.Epoch + journal.World.Now;
                journal.World.RunFor(TimeSpan.FromMilliseconds(1));
                Write(journal, "wrong");
                journal.World.RunFor(TimeSpan.FromSeconds(2));

                forks.Restore($"{directory}/journal.archive", $"{time:O}");
                Write(journal, "new");
                Assert.Equal(["kept", "new"], After(journal, first));
            },
            $"akka.smr.groups.journal.backup {{ directory = \"{directory}\", archive-interval = 1 s }}");
    }

    /// <summary>The first restore moves the offsets to the present time, which the later ones must not take for a wrong clock.</summary>
    [Fact]
    public void Offsets_keep_their_meaning_across_two_forks_and_two_restores_of_one_backup() => JournalForks.Run((journal, forks) =>
    {
        var (first, lost) = (Write(journal, "first"), new List<Offset>());
        forks.Lose(Fork.Restore, () => lost.Add(Write(journal, "lost")));
        var second = Write(journal, "second");
        var backup = forks.Backup();
        for (var restore = 0; restore < 2; restore++)
        {
            lost.Add(Write(journal, "lost"));
            forks.Restore(backup);
        }

        Write(journal, "new1", "new2");
        Assert.Equal(["second", "new1", "new2"], After(journal, first));
        Assert.Equal(["new1", "new2"], After(journal, second));
        Assert.All(lost, offset => Assert.Throws<SmrCommandFailedException>(() => After(journal, offset)));
    });

    [Fact]
    public void Offset_after_the_end_of_the_journal_fails() => JournalWorld.Run(journal =>
    {
        Assert.Empty(After(journal, Offset.Sequence(0)));
        Assert.Empty(After(journal, Write(journal, "only")));
        var live = journal.Follow("p1", static queries => queries.AllEvents(Offset.Sequence(2))).Completion;
        Assert.Contains("after offset 2", Assert.Throws<SmrCommandFailedException>(() => journal.Await(live)).Message);
        Assert.Empty(journal.All("p1", static queries => queries.CurrentEventsByPersistenceId("a", 9, long.MaxValue)));
    });

    /// <summary>The readers' node is paused until the new history is longer than the old one, or the new history stays empty.</summary>
    [Theory]
    [InlineData(Fork.Restore, 20)]
    [InlineData(Fork.Recovery, 20)]
    [InlineData(Fork.Bootstrap, 20)]
    [InlineData(Fork.Bootstrap, 0)]
    public void Running_query_that_has_read_lost_events_fails(Fork fork, int writes) => JournalForks.Run((journal, forks) =>
    {
        var queries = FollowAll(journal);
        var unaffected = journal.Follow("p1", static queries => queries.EventsByPersistenceId("b", 0, long.MaxValue)).Elements;
        forks.Lose(fork, () =>
        {
            Write(journal, "lost");
            journal.Until(() => queries.All(static query => query.Elements.Count == 1));
            journal.World["p1"].Pause();
        });
        for (var write = 0; write < writes; write++)
            Write(journal, "new");
        journal.World["p1"].Resume();

        Assert.All(queries, query => Assert.Throws<SmrCommandFailedException>(() => journal.Await(query.Completion)));
        Assert.All(queries, static query => Assert.Single(query.Elements));
        journal.Await(journal.Start("p2", "b").Persist("b1"));
        journal.Until(() => unaffected.Count == 1);
    });

    [Theory]
    [InlineData(Fork.Restore)]
    [InlineData(Fork.Recovery)]
    public void Running_query_that_has_lost_nothing_continues(Fork fork) => JournalForks.Run((journal, forks) =>
    {
        var queries = FollowAll(journal);
        Write(journal, "kept");
        journal.Until(() => queries.All(static query => query.Elements.Count == 1));
        forks.Lose(fork, static () => { });
        Write(journal, "new");
        journal.Await(journal.Start("p2", "b").Persist("other"));

        journal.Until(() => queries.Sum(static query => query.Elements.Count) == 9);
        Assert.Equal(["kept new other", "kept new", "kept new", "a b"], queries.Select(static query => string.Join(' ', query.Elements)));
    });

    private static (List<object> Elements, Task Completion)[] FollowAll(JournalWorld journal) =>
    [
        journal.Follow("p1", static queries => queries.AllEvents(Offset.NoOffset()).Select(static read => read.Event)),
        journal.Follow("p1", static queries => queries.EventsByTag("t", Offset.NoOffset()).Select(static read => read.Event)),
        journal.Follow("p1", static queries => queries.EventsByPersistenceId("a", 0, long.MaxValue).Select(static read => read.Event)),
        journal.Follow("p1", static queries => queries.PersistenceIds().Select(static id => (object)id)),
    ];

    /// <summary>Writes tagged events with a new incarnation, and returns the last offset.</summary>
    private static Offset Write(JournalWorld journal, params string[] events)
    {
        journal.Await(journal.Start("p2", "a").Persist([.. events.Select(static text => new Tagged(text, ["t"]))]));
        return journal.All("p2", static queries => queries.CurrentAllEvents(Offset.FromEnd(1)))[0].Offset;
    }

    private static List<object> After(JournalWorld journal, Offset offset) =>
        journal.All("p2", queries => queries.CurrentEventsByTag("t", offset).Select(static read => read.Event));
}
