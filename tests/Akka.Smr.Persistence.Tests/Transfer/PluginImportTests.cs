using Akka.Actor;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Transfer.Plugin;
using Xunit;
using static Akka.Smr.Persistence.Tests.Transfer.Diary;
using static Akka.Smr.Persistence.Tests.Transfer.TwoJournals;

namespace Akka.Smr.Persistence.Tests.Transfer;

[Trait("Category", "Slow")]
public class PluginImportTests
{
    private const string SourceFilter = "akka.persistence.journal.sql.replay-filter.mode";
    private const string SourceOff = $"{SourceFilter} = off";
    private const string TargetOff = "akka.persistence.journal.smr.replay-filter.mode = off";
    private const string AllOff = "akka.persistence.journal-plugin-fallback.replay-filter.mode = off";

    [Fact]
    public async Task Interrupted_import_resumes_corrects_its_copy_and_refuses_old_offsets()
    {
        await using var journals = await Start();
        await journals.Run(Sql, "long", new Add([.. Enumerable.Range(1, 520).Select(static number => $"e{number}")]));
        var source = SourceOf(journals) with { UnlistedIds = ["emptied", "state"], TagsOf = static stored => [stored.PersistenceId] };
        var import = JournalImport.FromPlugin(journals.System, source);
        using var interrupt = new CancellationTokenSource();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => import.Copy(When(static progress => progress.CopiedEvents > 0, interrupt.Cancel), interrupt.Token));
        await journals.Run(Sql, "a", new Add(["a1", "a2"]), new Save(), new Add([new string('x', 100_000)]));
        await journals.Run(Sql, "emptied", new Add(["e1", "e2"]), new Save(), new Forget(2));
        await journals.Run(Sql, "state", new Save());

        var resumed = await JournalImport.FromPlugin(journals.System, source).Copy();

        // A failed command has left a hole, and the source deletes what was copied.
        var hole = resumed.LastOffset - resumed.CopiedEvents - 1;
        await JournalGroups.Of(journals.System).Client("journal").Execute(new ImportRows { RemovedOffsets = { hole } });
        await journals.Run(Sql, "a", new Save(), new Forget(2), new ForgetSnapshots(2), new Add(["a4"]));
        var result = await import.Finish();

        Assert.Equal((23, 3), (resumed.CopiedEvents, resumed.CopiedSnapshots));
        Assert.Equal((522, 2, 3), (result.VerifiedEvents, result.RemovedEvents, result.VerifiedSnapshots));
        foreach (var id in new[] { "long", "a", "emptied", "state" })
            Assert.Equal(await journals.Show(Sql, id), await journals.Show(Replicated, id));
        Assert.Equal(Enumerable.Range(1, 520), (await journals.Events(Replicated, "long")).Select(one => int.Parse(one.Split(' ')[2])));
        var old = await Assert.ThrowsAnyAsync<Exception>(() => journals.Events(Replicated, after: 100));
        Assert.Contains("new offsets", old.Message, StringComparison.Ordinal);
        await journals.Run(Replicated, "emptied", new Add(["e3"]));
        Assert.Matches("emptied 3 e3", Assert.Single(await journals.Events(Replicated, after: result.LastOffset)));
        await Refused("has finished", import.Copy());
    }

    [Fact]
    public async Task Import_refuses_missing_events_another_source_and_a_write_during_Finish()
    {
        await using var journals = await Start();
        var (system, source) = (journals.System, SourceOf(journals));
        await Refused("found no data", JournalImport.FromPlugin(system, source).Finish());
        await journals.Run(Sql, "a", new Add(["a1"]), new Save(), new Add(["a2", "a3"]), new Forget(2));
        var other = JournalImport.FromPlugin(system, source with { JournalPluginId = "akka.persistence.journal.inmem" });

        await Refused("does not know it", other.Copy());
        await Refused("events 2 to 2 are deleted", JournalImport.FromPlugin(system, source).Copy());
        await Refused("events 2 to 2 are deleted", JournalImport.FromPlugin(system, source).Finish());
        await Refused("another source", other.Copy());
        await Refused("another source", journals.Import.Copy());
        Assert.Throws<ArgumentException>(() => JournalImport.FromPlugin(system, source with { SnapshotPluginId = "absent" }));

        var import = JournalImport.FromPlugin(system, source with { MayLackEvents = static id => id == "a" });
        await Refused("\"late\" has changed", import.Finish(When(static progress => progress.VerifiedSnapshots > 0, WriteLate)));
        Assert.False(await import.IsFinished());
        Assert.Equal(2, (await import.Finish()).VerifiedEvents);

        void WriteLate() => Task.Run(() => journals.Run(Sql, "late", new Add(["l1"]))).Wait();
    }

    [Fact]
    public async Task Events_that_an_adapter_splits_or_drops_are_copied_as_stored_and_tagged_again()
    {
        await using var journals = await Start(hocon: AdaptersOf(Sql) + AdaptersOf(Replicated));
        await journals.Run(Sql, "a", new Add(["+", "x+y", "z"]));

        var result = await JournalImport.FromPlugin(journals.System, SourceOf(journals)).Finish();

        Assert.Equal(3, result.VerifiedEvents);
        Assert.Equal("3: x! y! z!", await journals.Show(Replicated, "a"));
        Assert.Equal(3, (await journals.Events(Replicated, "text")).Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Events_of_an_actor_that_has_returned_to_a_node_are_all_copied(bool hasAdapters)
    {
        await using var journals = await Start(hocon: hasAdapters ? AdaptersOf(Sql) + AdaptersOf(Replicated) : "");
        foreach (var text in new[] { "a1", "a2", "a3" })
            await journals.Run(Sql, "a", new Add([text]));
        await journals.Execute("UPDATE journal SET writer_uuid = 'another node' WHERE sequence_number = 2");

        var result = await JournalImport.FromPlugin(journals.System, SourceOf(journals)).Finish();

        Assert.Equal(3, result.VerifiedEvents);
    }

    [Theory]
    [InlineData(false, SourceOff, "3: a1 a2 a3", "3: a1 a2 a3")]
    [InlineData(true, SourceOff, "3: a1 a2 a3", "3: a1 a2 a3")]
    [InlineData(true, AllOff, "3: a1 a2 a3", "3: a1 a2 a3")]
    [InlineData(false, $"{AllOff}\n{SourceFilter} = repair-by-discard-old", "3: a1 a2", "3: a1 a2")]
    [InlineData(false, TargetOff, "3: a1 a2", "3: a1 a2 a3")]
    public async Task Actor_that_has_returned_to_a_node_recovers_with_the_filter_of_the_source_unless_the_target_has_its_own(
        bool usesPlugin, string hocon, string before, string after)
    {
        await using var journals = await StartWithReturnedWriter(hocon);

        await (usesPlugin ? JournalImport.FromPlugin(journals.System, SourceOf(journals)) : journals.Import).Finish();

        Assert.Equal(before, await journals.Show(Sql, "a"));
        Assert.Equal(after, await journals.Show(Replicated, "a"));
    }

    [Fact]
    public async Task Import_refuses_a_missing_adapter_a_lossy_serializer_and_a_begun_SQL_import()
    {
        await using var journals = await Start(hocon: AdaptersOf(Sql));
        var encoder = new PluginEncoder(JournalGroups.Of(journals.System).Client("journal"), SourceOf(journals));
        await journals.Run(Sql, "a", new Add(["a1"]));
        await journals.Import.Copy();

        await Refused("same event adapters", Encode("x"));
        await Refused("does not survive", Encode(new Counter().Raise()));
        await Refused("begun with FromSql", JournalImport.FromPlugin(journals.System, SourceOf(journals)).Copy());

        Task Encode(object value) => Task.Run(() => encoder.Encode("a", new Akka.Persistence.Persistent(value, 1, "a")));
    }

    [Fact]
    public async Task Snapshot_after_the_last_event_of_the_source_is_refused_unless_accepted()
    {
        await using var journals = await Start();
        await journals.Run(Sql, "a", new Add(["a1", "a2"]), new Save(), new Add(["a3"]));
        const string Empty = "akka.persistence.journal.inmem";
        var source = SourceOf(journals) with { JournalPluginId = Empty, ReadJournal = null, UnlistedIds = ["a"] };

        await Refused("journal ends at 0", JournalImport.FromPlugin(journals.System, source).Copy());
        await Refused("journal ends at 0", JournalImport.FromPlugin(journals.System, source).Finish());

        await JournalImport.FromPlugin(journals.System, source with { MayLackEvents = static _ => true }).Finish();
        await journals.Run(Replicated, "a", new Add(["next"]));
        Assert.Equal("3: saved a1 a2 next", await journals.Show(Replicated, "a"));
    }

    [Fact]
    public async Task Import_refuses_a_target_without_the_adapter_that_tags_the_events()
    {
        await using var journals = await Start(hocon: AdaptersOf(Sql, typeof(Tagger)));
        await journals.Run(Sql, "a", new Add(["a1"]));

        await Refused("tags its System.String", JournalImport.FromPlugin(journals.System, SourceOf(journals)).Finish());
    }

    internal static JournalImportSource SourceOf(TwoJournals journals) =>
        new("akka.persistence.journal.sql", "akka.persistence.snapshot-store.sql", ReadJournalOf(journals.System))
        {
            UnlistedIds = [],
            TagsOf = static _ => [],
        };

    private static SqlReadJournal ReadJournalOf(ActorSystem system) => system.ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);

    private static string AdaptersOf(string plugin, Type? adapter = null) => $$"""
        akka.persistence.journal.{{plugin}} {
          event-adapters.texts = "{{(adapter ?? typeof(Splitter)).FullName}}, Akka.Smr.Persistence.Tests"
          event-adapter-bindings { "System.String" = texts }
        }

        """;

    private static InlineProgress When(Predicate<JournalTransferProgress> condition, Action act) => new(progress =>
    {
        if (condition(progress))
            Interlocked.Exchange(ref act, static () => { })();
    });

    private static async Task Refused(string words, Task call) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<JournalTransferException>(() => call)).Message, StringComparison.Ordinal);

    private sealed class Counter
    {
        private int _count;

        public int Count => _count;

        public Counter Raise()
        {
            _count++;
            return this;
        }
    }

    private class Tagger : IWriteEventAdapter
    {
        private static readonly string[] Tags = ["text"];

        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => new Tagged(evt, Tags);
    }

    private sealed class Splitter : Tagger, IEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) =>
            EventSequence.Create(((string)evt).Split('+', StringSplitOptions.RemoveEmptyEntries).Select(static object (one) => $"{one}!"));
    }

    private static async Task<TwoJournals> StartWithReturnedWriter(string hocon)
    {
        var journals = await Start(hocon: hocon);
        await journals.Run(Sql, "a", new Add(["a1", "a2", "a3"]));
        await journals.Execute("UPDATE journal SET writer_uuid = 'another node' WHERE sequence_number = 2");
        return journals;
    }
}
