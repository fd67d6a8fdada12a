using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Xunit;
using static Akka.Smr.Persistence.Tests.Transfer.Diary;
using static Akka.Smr.Persistence.Tests.Transfer.TwoJournals;

namespace Akka.Smr.Persistence.Tests.Transfer;

[Trait("Category", "Slow")]
public class ExportTests
{
    [Theory]
    [MemberData(nameof(Stores), MemberType = typeof(TwoJournals))]
    public async Task Actors_and_projections_continue_on_SQL_after_an_export(string store)
    {
        await using var journals = await Start(store);
        await journals.Run(Replicated, "a", new Add(["a1", "a2"], "money", "audit"), new Save(), new Add(["a3"]));
        await journals.Run(Replicated, "many", new Add([.. Enumerable.Range(1, 700).Select(static i => $"m{i}")], "money"), new Save());
        await journals.Run(Replicated, "größe", new Add([new string('x', 1_500_000)], "audit"), new Save());
        var first = await journals.Export.Copy();
        await journals.Run(Replicated, "many", new Forget(690), new ForgetSnapshots(700));
        await journals.Run(Replicated, "a", new Add(["a4"], "money"), new Save());
        await journals.Run(Replicated, "emptied", new Add(["e1", "e2"], "money"), new Forget(2));

        var last = await journals.Export.Finish();

        Assert.Equal((704, 3), (first.CopiedEvents, first.CopiedSnapshots));
        Assert.Equal((1, 690, 15, 707), (last.CopiedEvents, last.RemovedEvents, last.VerifiedEvents, last.LastOffset));
        Assert.Equal(await journals.Events(Replicated), await journals.Events(Sql));
        Assert.Equal(await journals.Events(Replicated, "money", after: 1), await journals.Events(Sql, "money", after: 1));
        foreach (var id in new[] { "a", "many", "emptied", "größe" })
            Assert.Equal(await journals.Show(Replicated, id), await journals.Show(Sql, id));

        Assert.Equal(3, await journals.Run(Sql, "emptied", new Add(["e3"], "money")));
        Assert.Equal(708L, await journals.Execute($"SELECT MAX(ordering) FROM {journals.EventTable}"));
        Assert.Contains("is not empty", (await Assert.ThrowsAsync<JournalTransferException>(() => journals.Export.Finish())).Message);
    }

    [Theory]
    [MemberData(nameof(Stores), MemberType = typeof(TwoJournals))]
    public async Task Export_stops_instead_of_overwriting_the_events_of_another_writer(string store)
    {
        await using var journals = await Start(store);
        await journals.Run(Replicated, "a", new Add(["a1"]));
        await journals.Export.Copy();
        await journals.Run(Sql, "early", new Add(["e1"]));
        await journals.Run(Replicated, "a", new Add(["a2"]));

        var failure = await Assert.ThrowsAsync<JournalTransferException>(() => journals.Export.Finish());

        Assert.Contains("Another writer", failure.Message);
        Assert.Equal("1: e1", await journals.Show(Sql, "early"));
    }

    [Fact]
    public async Task Export_drops_the_manifest_of_an_event_adapter_only_on_request()
    {
        await using var journals = await Start();
        var row = new EventRow { SequenceNr = 1, AdapterManifest = "v2", Payload = new Payload { Serializer = 4 } };
        await JournalGroups.Of(journals.System).Client("journal")
            .Execute(new Append { PersistenceId = "a", Fence = new Fence { Writer = "w" }, Events = { row } });

        Assert.Contains("\"v2\"", (await Assert.ThrowsAsync<JournalTransferException>(() => journals.Export.Copy())).Message);
        var dropping = JournalExport.ToSql(journals.System, journals.Connection, journals.Tables with { DropAdapterManifests = true });
        Assert.Equal(1, (await dropping.Finish()).CopiedEvents);
    }

    [Fact]
    public async Task Finish_fails_if_a_writer_is_still_running_and_succeeds_when_it_is_repeated()
    {
        await using var journals = await Start();
        await journals.Run(Replicated, "a", new Add(["a1"]));
        var writer = new InlineProgress(progress =>
        {
            if (progress.Step == JournalTransferStep.CopyingHighestNumbers)
                journals.Run(Replicated, "a", new Add(["a2"])).GetAwaiter().GetResult();
        });

        var failure = await Assert.ThrowsAsync<JournalTransferException>(() => journals.Export.Finish(writer));
        await journals.Export.Finish();

        Assert.Contains("Stop all writers", failure.Message);
        Assert.Equal("2: a1 a2", await journals.Show(Sql, "a"));
    }

    [Fact]
    public async Task Exported_tables_can_be_imported_again_with_their_writers()
    {
        await using var journals = await Start();
        await journals.Run(Replicated, "a", new Add(["a1", "a2"], "money"), new Forget(1));
        await journals.Run(Replicated, "a", new Add(["a3"]));
        await journals.Export.Finish();
        await using var other = await Start();

        await JournalImport.FromSql(other.System, journals.Connection, journals.Tables).Finish();
        await other.Export.Finish();

        const string Writers = "SELECT group_concat(writer_uuid) FROM journal";
        Assert.Equal(await journals.Events(Replicated), await other.Events(Replicated));
        Assert.Equal(await journals.Execute(Writers), await other.Execute(Writers));
        Assert.Equal(
            2, ((string)(await other.Execute(Writers))!).Split(',').Distinct().Count(static writer => Guid.TryParse(writer, out _)));
    }

    [Fact]
    public async Task Export_refuses_a_tag_that_the_column_of_tags_would_split()
    {
        await using var journals = await Start("sqlite-legacy");
        await journals.Run(Replicated, "a", new Add(["a1"], "one;two"));

        Assert.Contains("tag-separator", (await Assert.ThrowsAsync<JournalTransferException>(() => journals.Export.Copy())).Message);
    }
}
