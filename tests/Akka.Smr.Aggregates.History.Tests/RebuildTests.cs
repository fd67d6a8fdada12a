using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Rebuilds;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Rebuilds states from the history and from the feeds. The simulation of the whole product does so under faults.</summary>
public sealed class RebuildTests : IDisposable
{
    private const string NoHistory = "history = \"\"";

    private static readonly RebuildOptions Writing = new() { DryRun = false };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-rebuild-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task New_version_repairs_the_states_of_a_wrong_handler_and_reports_each_aggregate_that_it_cannot(bool hasHistory)
    {
        await using var nodes = new HistoryNodes(more: $"shards = 1, state = disk, {(hasHistory ? "" : NoHistory)}");
        nodes.Aggregate = Props.Create<WrongAccount>();
        nodes.Start(withJournal: hasHistory);
        await nodes.Send("right", new Book(5));
        await nodes.Send("wrong", new Book(5, -2));
        await nodes.Send("long", new Book([.. Enumerable.Repeat(-1, 1200)]));
        foreach (var command in new object[] { new Book(100), new Close(), new Book(-3) })
            await nodes.Send("reused", command);
        await nodes.Send("erased", new Book(100, 200));
        await (hasHistory ? nodes.History.Erase("erased", nodes.Deadline) : nodes.Send("erased", new Close()));
        await nodes.Send("erased", new Book(-4));
        await nodes.Send("random", new Annotate(Throws: false));
        await nodes.Send("throws", new Annotate(Throws: true));
        await Import(nodes, "adapted", new(0, [Group(), Group(-1, -2), Group(-3), Group()]) { IsComplete = true });
        await Import(nodes, "snapshot", new(1, [new(new Booked(-1), 1)]) { Snapshot = new Statement(1, 9), IsComplete = true });
        await Import(nodes, "importing", new(0, [new(new Booked(-1), 1)]));
        var early = await Assert.ThrowsAsync<SmrRejectedException>(() => Rebuild(nodes, 2, Writing));
        Assert.Contains("is for version 2, but shard 1 runs version 1", early.Message);

        await Deploy(nodes);
        await nodes.Reshape(static region => region.Split(1));
        var dry = await Rebuild(nodes, 2, null);
        var one = await nodes.Client.RebuildOne("wrong", 2, cancellationToken: nodes.Deadline);

        Assert.Equal(
            "adapted WouldChange, erased WouldChange, importing Busy, long WouldChange, random NotReplayable, reused WouldChange, "
            + "right Unchanged, snapshot Incomplete, throws Failed, wrong WouldChange",
            Summary(dry));
        Assert.Contains("The handler of Annotate uses Apply.Random", dry.Single(static result => result.Id == "random").Detail);
        Assert.Contains("no ink", dry.Single(static result => result.Id == "throws").Detail);
        Assert.True(one.StateBefore!.Contains("\"Balance\":7") && one.StateAfter!.Contains("\"Balance\":3"), $"{one}");
        Assert.Equal(7, (await nodes.Ask<Statement>("wrong", new Read())).Balance);
        Assert.Equal(RebuildOutcome.NotFound, (await nodes.Client.RebuildOne("nobody", 2, Writing, nodes.Deadline)).Outcome);

        var rest = await Rebuild(nodes, 2, Writing with { After = dry[3].Id });
        Assert.Equal(dry.Skip(4).Select(static result => result.Id), rest.Select(static result => result.Id));
        var all = await Rebuild(nodes, 2, Writing);

        Assert.Equal(6, all.Count(static result => result.Outcome is RebuildOutcome.Rebuilt or RebuildOutcome.Unchanged));
        Assert.Equal(5, rest.Concat(all).Count(static result => result.Outcome == RebuildOutcome.Rebuilt));
        Assert.Equal([5, 3, -1200, -3, -4, -6, 10], await Balances(nodes, "right wrong long reused erased adapted snapshot"));
        Assert.DoesNotContain(await Rebuild(nodes, 2, Writing), static result => result.Outcome == RebuildOutcome.Rebuilt);
        if (!hasHistory)
            return;
        var last = (await nodes.EventsOf("wrong"))[^1];
        Assert.True(last is { SequenceNr: 3, Event: AggregateRebuilt, Tags: [AggregateRebuilt.Tag] });

        static ImportedEvent Group(params int[] amounts) =>
            new(new EventGroup([.. amounts.Select(static amount => new Booked(amount))]), 1);
    }

    [Theory]
    [InlineData("")]
    [InlineData(NoHistory)]
    [Trait("Category", "Long")]
    public async Task Aggregate_is_rebuilt_while_it_keeps_getting_commands(string history)
    {
        await using var nodes = new HistoryNodes(more: $"shards = 1, {history}") { Aggregate = Props.Create<WrongAccount>() }.Start();
        foreach (var command in new object[] { new Book(1, 2, 3), new Close(), new Book([.. Enumerable.Repeat(-1, 1100)]) })
            await nodes.Send("busy", command);
        await Deploy(nodes);
        var rebuilding = nodes.Client.RebuildOne("busy", 2, Writing, nodes.Deadline);

        await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
        {
            while (!rebuilding.IsCompleted)
                await nodes.Send("busy", new Book(-1));
        }));

        Assert.Equal(RebuildOutcome.Rebuilt, (await rebuilding).Outcome);
        var state = await nodes.Ask<Statement>("busy", new Read());
        Assert.Equal(-state.Count, state.Balance);
    }

    [Fact]
    [Hazard(115)]
    public async Task History_with_other_events_of_the_same_number_or_with_too_few_changes_nothing()
    {
        var file = Path.Combine(_folder.FullName, "journal.backup").Replace('\\', '/');
        await using var nodes = new HistoryNodes(more: "shards = 1") { Aggregate = Props.Create<WrongAccount>() }.Start();
        await nodes.Send("forked", new Book(-100, -200));
        await nodes.Current();
        await nodes.Retry(() => nodes.Smr.Client("history").Backup(file));

        // The region starts anew, and trims its events before it gets the old journal.
        await Wipe(nodes, "n1", HistoryNodes.Journal);
        await nodes.Send("forked", new Book(-1, -2));
        await nodes.Send("trimmed", new Book(-1, -2));
        await nodes.TrimFeeds();
        nodes.Overrides = $"akka.smr.groups.history.restore-from = \"{file}\"";
        nodes.Aggregate = Props.Create<Account>();
        await Wipe(nodes, HistoryNodes.Journal);
        await Assert.ThrowsAsync<SmrInvalidPositionException>(() => Rebuild(nodes, 2, Writing));
        await nodes.Retry(() => nodes.History.SkipLostEvents(nodes.Deadline));
        await AwaitVersion(nodes);
        await nodes.Send("trimmed", new Book(-3));

        var results = await Rebuild(nodes, 2, Writing with { AcceptUnverified = true });

        Assert.Equal("forked Incomplete, trimmed Incomplete", Summary(results));
        Assert.Contains("has other events", results.Single(static result => result.Id == "forked").Detail);
        Assert.Contains("has 1 of the aggregate's 3 events", results.Single(static result => result.Id == "trimmed").Detail);
        Assert.Equal([3, 0], await Balances(nodes, "forked trimmed"));
    }

    [Fact]
    [Hazard(115)]
    public async Task Trimmed_feed_repairs_only_the_aggregates_whose_events_it_has()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1") { Aggregate = Props.Create<WrongAccount>() }.Start();
        await nodes.Send("gone", new Book(-1));
        await nodes.Send("trimmed", new Book(-1, -2));
        await nodes.TrimFeeds();
        await nodes.Send("trimmed", new Book(-3));
        await nodes.Send("young", new Book(-4));
        nodes.Overrides = $"akka.smr.regions.notes.{NoHistory}";
        await Deploy(nodes);

        var results = await Rebuild(nodes, 2, Writing with { AcceptUnverified = true });

        Assert.Equal("gone Incomplete, trimmed Incomplete, young Rebuilt", Summary(results));
        Assert.Contains("retained 1 of the aggregate's 3 events", results.Single(static result => result.Id == "trimmed").Detail);
        Assert.Equal([1, 6, -4], await Balances(nodes, "gone trimmed young"));
    }

    [Fact]
    public async Task Feeds_that_exceed_the_memory_are_read_in_windows_and_in_order_across_shards()
    {
        await using var nodes = new HistoryNodes(more: $"shards = 1, {NoHistory}") { Aggregate = Props.Create<WrongAccount>() };
        nodes.Start(withJournal: false);
        List<string> ids = [.. Enumerable.Range(0, 12).Select(static number => $"id{number}")];
        await Task.WhenAll(ids.Select(id => nodes.Send(id, new Book(1, 2))));
        await nodes.Send("huge", new Book([.. Enumerable.Range(0, 100)]));
        await nodes.Reshape(static region => region.Split(1));
        await Task.WhenAll(ids.Select(id => nodes.Send(id, new Book(3))));
        var feeds = new FeedHistory(nodes.Smr, HistoryNodes.Region, windowBytes: 7000);

        foreach (var id in ids.OrderBy(Slices.Of))
        {
            var rows = await (await nodes.Retry(() => feeds.RowsOf(id, [2, 1], nodes.Deadline))).After(0).ToListAsync();
            Assert.Equal([1, 2, 3], rows.Select(static row => row.Number));
        }

        feeds = new FeedHistory(nodes.Smr, HistoryNodes.Region, windowBytes: 7000);
        await Assert.ThrowsAsync<WindowExceededException>(() => feeds.RowsOf("huge", [2, 1], nodes.Deadline));
        var location = (await nodes.Ask<AggregateReport>("huge", new InspectAggregate { OnlyLocation = true })).Location!;
        var linked = await feeds.For(location, isAlone: false).RowsOf("huge", [2, 1], nodes.Deadline);
        Assert.Equal(100, await linked.After(0).CountAsync());
    }

    [Fact]
    public async Task History_supplies_the_events_that_the_feeds_have_deleted_with_their_versions()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1, group.feed.max-age = 1 s") { Aggregate = Props.Create<WrongAccount>() };
        nodes.Start();
        await nodes.Retry(() => nodes.Ask<Statement>("any", new Read()));
        foreach (var id in new[] { "open", "ended" })
        {
            await nodes.Send(id, new Book(100));
            await nodes.Send(id, new Close());
            await nodes.Send(id, new Book([.. Enumerable.Repeat(1, 300)]));
        }

        await nodes.Send("ended", new Close());
        var before = await Describe("open", "ended");
        await nodes.Send("filler", new Book([.. Enumerable.Repeat(1, 400)]));
        await Polling.Until(
            "the trim", () => nodes.Smr.Client("notes.1").ReadEvents(after: null), static feed => feed is [{ Sequence: > 605 }, ..]);
        Assert.Equal(before, await Describe("open", "ended"));

        await nodes.Send("open", new Book(2));
        Assert.Equal(302, (await nodes.Client.QueryAt<Statement>("open", new Read(), 301)).Value!.Balance);
        Assert.Empty(await Describe("unknown"));

        ValueTask<List<string>> Describe(params string[] ids) => ids.ToAsyncEnumerable().SelectMany(id => nodes.Client.Events(id))
            .Select(static one => $"{one.Version} {one.Event} {one.At:O} {one.IsLast}").ToListAsync(nodes.Deadline);
    }

    [Fact]
    public async Task History_supplies_the_start_states_and_the_ended_ids_that_the_feeds_have_deleted()
    {
        var overlong = "tenant/".PadRight(2045, 'x');
        await using var nodes = new HistoryNodes(more: "shards = 1") { Aggregate = Props.Create<WrongAccount>() }.Start();
        foreach (var id in new[] { "open", "ended", "erased" })
            await nodes.Send(id, new Book(100));
        await nodes.Send("ended", new Close());
        await nodes.Client.Erase("erased", nodes.Deadline);
        await nodes.Retry(() => nodes.Ask<long>(overlong, new ImportEvents(0, [new(new Booked(1), 1)]) { IsComplete = true }));
        Assert.Equal(["ended", "open", overlong], await AllIds());
        await nodes.Ask<int>(overlong, new Close());
        await nodes.TrimFeeds();
        await nodes.Smr.Client("notes.1").TakeSnapshot();
        await nodes.Stop("n1");
        nodes.Aggregate = Props.Create<GenerousAccount>();
        nodes.Start("n1");
        await nodes.Send("new", new Book(1));

        Assert.Equal(100, (await nodes.Client.QueryAt<Statement>("ended", new Read(), 1)).Value!.Balance);
        Assert.NotEqual(0UL, (await nodes.Client.Events("ended").FirstAsync(nodes.Deadline)).StartId);
        Assert.Equal("new Unchanged, open Unchanged", Summary(await Rebuild(nodes, 1, Writing)));
        var listed = await AllIds();
        Assert.Equal(["ended", "new", "open", "tenant/"], listed.Select(static id => id[..Math.Min(id.Length, 7)]));
        foreach (var id in listed)
            await nodes.Client.Erase(id, nodes.Deadline);
        Assert.Empty(await AllIds());

        Task<List<string>> AllIds() =>
            nodes.Retry(() => nodes.Client.Ids(includeEnded: true).Order(StringComparer.Ordinal).ToListAsync(nodes.Deadline).AsTask());
    }

    private static string Summary(List<RebuildResult> results) =>
        string.Join(", ", results.Select(static result => $"{result.Id} {result.Outcome}").Order(StringComparer.Ordinal));

    private static async Task<List<RebuildResult>> Rebuild(HistoryNodes nodes, int version, RebuildOptions? options) =>
        await nodes.Client.Rebuild(version, options, nodes.Deadline).ToListAsync();

    private static async Task<IEnumerable<int>> Balances(HistoryNodes nodes, string ids) =>
        (await Task.WhenAll(ids.Split(' ').Select(id => nodes.Ask<Statement>(id, new Read())))).Select(static state => state.Balance);

    private static Task<long> Import(HistoryNodes nodes, string id, ImportEvents import) =>
        nodes.Retry(() => nodes.Ask<long>(id, new AdaptedImport(import)));

    private static async Task Wipe(HistoryNodes nodes, params string[] wiped)
    {
        await nodes.StopAll();
        Array.ForEach(wiped, nodes.Wipe);
        nodes.Start();
    }

    /// <summary>Restarts the region from a snapshot, with version 2.</summary>
    private static async Task Deploy(HistoryNodes nodes)
    {
        await nodes.Smr.Client("notes.1").TakeSnapshot();
        await nodes.Stop("n1");
        nodes.Aggregate = Props.Create<Account>();
        nodes.Start("n1");
        await AwaitVersion(nodes);
    }

    private static async Task AwaitVersion(HistoryNodes nodes)
    {
        await nodes.Retry(() => nodes.Ask<Statement>("any", new Read()));
        await Polling.Until("version 2", () => nodes.Smr.Status("notes.1"), static status => status.StateMachineVersion == 2);
    }
}
