using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit.Scenarios.Deployments;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Storage;

[Trait("Category", "Slow")]
public sealed class SparseIndexTests
{
    [Fact]
    public void Index_has_one_row_for_32_events() => JournalWorld.Run(
        journal =>
        {
            var actor = journal.Start("p1", "a");
            journal.Await(actor.Persist("first"));
            var before = CountRows(journal);
            for (var i = 0; i < 64; i++)
                journal.Await(actor.Persist("next"));

            Assert.Equal(64 + 2, CountRows(journal) - before);
        });

    [Fact]
    public void Pages_match_a_model_across_an_upgrade_gaps_long_writes_and_deletions() => JournalWorld.Run(
        journal =>
        {
            var (random, model, highest) = (new Random(1), new List<long>(), 0);
            var (actor, other) = (journal.Start("p1", "a"), journal.Start("p1", "b"));
            for (var step = 0; step < 90; step++)
            {
                if (step == 8)
                    UpgradeFromLevel7(journal);
                var (count, text) = step % 20 == 19 ? (40, new string('x', 4000)) : (random.Next(1, 20), "event");
                journal.Await(actor.Persist([.. Enumerable.Repeat(text, count)]));
                journal.Await(other.Persist("between"));
                for (; count > 0; count--)
                    model.Add(++highest);
                if (step % 7 == 6)
                {
                    var mark = highest - random.Next(step % 2 == 0 ? 8 : 60);
                    journal.Await(actor.DeleteEvents(mark));
                    model.RemoveAll(number => number <= mark);
                }

                var (after, until) = (Math.Max(0, highest - random.Next(120)), highest - random.Next(25));
                var expected = model.Where(number => number > after && number <= until);
                Assert.Equal(expected, Read(journal, after, until, backwards: false));
                Assert.Equal(expected.Reverse(), Read(journal, after, until, backwards: true));
                if (step % 11 != 10)
                    continue;
                Assert.ThrowsAny<Exception>(() => journal.Await(actor.Persist(new Unserializable())));
                highest++;
            }

            journal.Await(Task.WhenAll(actor.DeleteEvents(model[^1]), other.DeleteEvents(90)));

            // The head and the two streams remain.
            Assert.Equal(3, CountRows(journal));
        },
        $"akka.smr-upgrade.hold-feature-level = {FeatureLevels.Previous}");

    /// <summary>The members replay the events so far into an index with one row for each.</summary>
    private static void UpgradeFromLevel7(JournalWorld journal)
    {
        EarlierLevel.Leave(7, JournalWorld.Members.Select(name => journal.World[name]));
        foreach (var node in JournalWorld.Members)
            ReplicatedJournal.Get(journal.World[node].Start());
    }

    private static List<long> Read(JournalWorld journal, long after, long until, bool backwards)
    {
        var numbers = new List<long>();
        var query = new ReadPage { Listing = Listing.Stream, Name = "a", Backwards = backwards, MaxRows = 37, MaxBytes = 50_000 };
        while (true)
        {
            var page = journal.Await(journal.Client("p2").Query<Page>(new ReadPage(query) { After = after, Until = until })).Value;
            numbers.AddRange(page.Rows.Select(static row => EventRow.Parser.ParseFrom(row).SequenceNr));
            if (page.AtEnd)
                return numbers;
            (after, until) = backwards ? (after, page.Position) : (page.Position, until);
        }
    }

    private static int CountRows(JournalWorld journal)
    {
        journal.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.True(journal.Await(journal.Client("n1").Group.TakeSnapshot()).IsDone);
        var files = journal.World["n1"].Disk.Tables;
        using var file = files.Open(Assert.Single(files.List()), cacheBytes: 0);

        // The rows with a leading zero record the tables' key types.
        return file.Scan(KeySpace.Rows, KeyRange.All).Count(static row => row.Key[0] != 0);
    }
}
