using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Data.Sqlite;
using Xunit;
using static Akka.Smr.Persistence.Tests.Transfer.Diary;
using static Akka.Smr.Persistence.Tests.Transfer.TwoJournals;

namespace Akka.Smr.Persistence.Tests.Transfer;

[Trait("Category", "Slow")]
public class ImportTests
{
    [Theory]
    [MemberData(nameof(Stores), MemberType = typeof(TwoJournals))]
    public async Task Projection_resumes_at_its_SQL_offset_after_gaps_late_commits_and_deletions(string store)
    {
        await using var journals = await Start(store);
        var table = journals.EventTable;
        await journals.Run(Sql, "a", new Add(["a1", "a2"], "money", "audit"), new Save(), new Add(["a3"]));
        await journals.Run(Sql, "late", new Add(["late1"], "money"));
        await journals.Run(Sql, "emptied", new Add(["e1", "e2", "e3"], "money"), new Forget(3));
        await journals.Run(Sql, "b", new Add(["b1", "b2"], "money"), new Save(), new Add(["b3"], "money"), new Save());
        await journals.Run(Sql, "größe", new Add([new string('x', 1_500_000)], "audit"), new Save());
        await journals.Run(Sql, "late", new Add(["late2"], "money"));

        // A transaction that took offset 4 commits only after the first copy.
        await journals.Execute($"CREATE TABLE pending AS SELECT * FROM {table} WHERE ordering = 4");
        await journals.Execute($"DELETE FROM {table} WHERE ordering = 4");
        var first = await journals.Import.Copy();
        var overriding = journals.Connection is SqliteConnection ? "" : "OVERRIDING SYSTEM VALUE";
        await journals.Execute($"INSERT INTO {table} {overriding} SELECT * FROM pending");
        await journals.Run(Sql, "b", new Forget(2), new ForgetSnapshots(3), new Add(["b4"], "money"));
        await journals.Run(Sql, "a", new Add(["a4"], "money"), new Save(), new Add(["a5"]));

        // The last offsets were issued, and a projection may have stored one, but their rows are gone.
        await journals.Run(Sql, "purged", new Add(["p1", "p2"]));
        await journals.Execute($"DELETE FROM {table} WHERE persistence_id = 'purged'");
        var last = await journals.Import.Finish();

        Assert.Equal((8, 4), (first.CopiedEvents, first.CopiedSnapshots));
        Assert.Equal((4, 2, 10, 17), (last.CopiedEvents, last.RemovedEvents, last.VerifiedEvents, last.LastOffset));
        Assert.Equal((1, 3), (last.CopiedSnapshots, last.VerifiedSnapshots));
        Assert.Equal(await journals.Events(Sql), await journals.Events(Replicated));
        var money = await journals.Events(Sql, "money");
        Assert.Equal(7, money.Count);
        for (var offset = 0; offset <= 17; offset++)
            Assert.Equal(money.Where(one => int.Parse(one.Split(' ')[0]) > offset), await journals.Events(Replicated, "money", offset));
        foreach (var id in new[] { "a", "b", "late", "emptied", "größe" })
            Assert.Equal(await journals.Show(Sql, id), await journals.Show(Replicated, id));
        var ids = PersistenceQuery.Get(journals.System).ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier).CurrentPersistenceIds();
        Assert.Equal(["a", "b", "größe", "late"], (await ids.RunWith(Sink.Seq<string>(), journals.System.Materializer())).Order());

        Assert.Equal(4, await journals.Run(Replicated, "emptied", new Add(["e4"], "money")));
        Assert.StartsWith("18 emptied 4 e4 [money]", Assert.Single(await journals.Events(Replicated, "money", after: 17)));
    }

    [Fact]
    public async Task Interrupted_import_keeps_the_journal_closed_and_continues_where_it_was()
    {
        await using var journals = await Start();
        await journals.Run(Sql, "a", new Add(["first"]));
        await journals.Execute("""
            WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2499)
            INSERT INTO journal (deleted, persistence_id, sequence_number, created, message, identifier, manifest, writer_uuid)
            SELECT i % 2, 'id' || i, 7, created, message, identifier, manifest, 'w' || i FROM n, journal
            """);
        using var stop = new CancellationTokenSource();
        var afterOnePage = new InlineProgress(progress =>
        {
            if (progress.CopiedEvents > 0)
                stop.Cancel();
        });

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => journals.Import.Copy(afterOnePage, stop.Token));
        var closed = await Assert.ThrowsAsync<SmrRejectedException>(() => journals.Events(Replicated));
        Assert.False(await journals.Import.IsFinished());
        List<JournalTransferProgress> reports = [];
        var result = await journals.Import.Finish(new InlineProgress(reports.Add));

        Assert.Contains("JournalImport.Finish", closed.Message);
        Assert.Equal((250, 1250), (result.CopiedEvents, result.VerifiedEvents));
        Assert.Equal(Enum.GetValues<JournalTransferStep>(), reports.Select(static one => one.Step).Distinct());
        Assert.Equal((1999, 2500), (reports[0].Offset, reports[0].LastOffset));
        Assert.Equal(("7: ", "7: first"), (await journals.Show(Replicated, "id999"), await journals.Show(Replicated, "id998")));
        Assert.True(await journals.Import.IsFinished());
        Assert.Contains("has finished", (await Assert.ThrowsAsync<JournalTransferException>(() => journals.Import.Finish())).Message);
    }

    [Fact]
    public async Task Finish_fails_if_a_writer_is_still_running_and_succeeds_when_it_is_repeated()
    {
        await using var journals = await Start();
        await journals.Run(Sql, "a", new Add(["a1"]));
        var writer = new InlineProgress(progress =>
        {
            if (progress.Step == JournalTransferStep.CopyingHighestNumbers)
                journals.Run(Sql, "a", new Add(["a2"])).GetAwaiter().GetResult();
        });

        var failure = await Assert.ThrowsAsync<JournalTransferException>(() => journals.Import.Finish(writer));
        Assert.False(await journals.Import.IsFinished());
        await journals.Import.Finish();

        Assert.Contains("Stop all writers", failure.Message);
        Assert.Equal("2: a1 a2", await journals.Show(Replicated, "a"));
    }

    [Fact]
    public async Task Finish_corrects_an_event_that_was_updated_in_place()
    {
        await using var journals = await Start();
        await journals.Run(Sql, "a", new Add(["secret", "redacted"]));
        await journals.Import.Copy();
        await journals.Execute("UPDATE journal SET message = (SELECT message FROM journal WHERE ordering = 2) WHERE ordering = 1");

        Assert.Equal(1, (await journals.Import.Finish()).CopiedEvents);

        Assert.Equal("2: redacted redacted", await journals.Show(Replicated, "a"));
    }

    [Fact]
    public async Task Import_refuses_a_used_journal_missing_tables_and_a_forked_history()
    {
        await using var journals = await Start();
        await journals.Run(Sql, "a", new Add(["a1", "a2"]));
        await journals.Run(Replicated, "mine", new Add(["m1"]));

        await Refused("already has events", journals.Import.Copy());
        Assert.Equal("1: m1", await journals.Show(Replicated, "mine"));

        await journals.Execute("ALTER TABLE journal RENAME TO indexed; CREATE TABLE journal AS SELECT * FROM indexed");
        await journals.Execute("UPDATE journal SET sequence_number = 1");
        await Refused("several events with the number 1 of \"a\"", journals.Import.Finish());
        await journals.Execute("DROP TABLE tags");
        await Refused("no table \"tags\"", journals.Import.Copy());

        static async Task Refused(string cause, Task call) =>
            Assert.Contains(cause, (await Assert.ThrowsAsync<JournalTransferException>(() => call)).Message);
    }
}
