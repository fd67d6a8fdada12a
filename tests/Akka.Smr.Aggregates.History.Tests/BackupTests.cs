using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Persistence;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Backups and restores of a region with its history.</summary>
public sealed class BackupTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-history-backups-");

    private string RegionFile => Path.Combine(_folder.FullName, "region.backup").Replace('\\', '/');

    private string JournalFile => Path.Combine(_folder.FullName, "journal.backup").Replace('\\', '/');

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Backup_after_trimming_restores_the_whole_history_and_a_separate_older_journal_is_reported()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await nodes.Send("a", new Write("1"));
        await nodes.Current();
        await nodes.Retry(() => nodes.Smr.Client("history").Backup(JournalFile));
        await nodes.Send("a", new Write("2"));
        await nodes.TrimFeeds();
        await nodes.Send("a", new Write("3"));
        var backup = await nodes.Retry(() => nodes.Smr.Region(HistoryNodes.Region).Backup(RegionFile));
        Assert.Equal(["notes.1", "history"], backup.Groups.Select(static group => group.Group));

        await Restore(nodes, journal: RegionFile);
        await nodes.Send("a", new Write("4"));
        await nodes.Current();
        Assert.Equal(["1", "2", "3", "4"], (await nodes.EventsOf("a")).Select(static one => ((Written)one.Event).Text));

        await Restore(nodes, journal: JournalFile);
        await Assert.ThrowsAsync<SmrInvalidPositionException>(nodes.Current);
        await Assert.ThrowsAsync<SmrInvalidPositionException>(
            () => nodes.History.WaitFor(new Dictionary<int, long> { [1] = 3 }, nodes.Deadline));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Restored_history_serves_no_purged_event_while_its_region_has_not_repeated_the_erasure(int journalNode)
    {
        await using var nodes = new HistoryNodes(more: $"shards = 1, group.backup.directory = \"{_folder.FullName.Replace('\\', '/')}\"");
        var members = $"akka.smr.groups.history.members = [{nodes.Member(journalNode)}]";
        nodes.Overrides = members;
        nodes.Start(withJournal: journalNode == 0);
        await nodes.Send("jane", new Write("secret"));
        await nodes.Current();
        await nodes.Retry(() => nodes.Smr.Region(HistoryNodes.Region).Backup(RegionFile));
        await nodes.History.Erase("jane", nodes.Deadline);
        Assert.Empty((await nodes.Retry(() => nodes.History.Purge(nodes.Deadline))).Remaining);
        await nodes.StopAll();
        nodes.Wipe("n1");
        if (journalNode == 0)
            nodes.Wipe(HistoryNodes.Journal);

        // The region waits until this malformed file is gone.
        var malformed = Path.Combine(_folder.FullName, "notes.erased-0");
        await File.WriteAllTextAsync(malformed, "{}");
        nodes.Overrides = $"""
            {members}
            akka.smr.regions.notes.restore-from = "{RegionFile}"
            akka.smr.groups.history.restore-from = "{RegionFile}"
            """;
        nodes.Start(withJournal: journalNode == 0);
        Assert.NotEmpty(await nodes.Retry(() => nodes.History.Positions(nodes.Deadline)));

        // This proxy has no restore-from, and so relies on a journal that runs beside the region.
        var reader = journalNode == 0 ? nodes.FirstSystem : nodes.StartProxy(members);
        var query = Smr.Get(reader).History(HistoryNodes.Region).ReadJournal.CurrentEventsByPersistenceId("notes|jane", 0, long.MaxValue);
        await Assert.ThrowsAsync<SmrRejectedException>(() => nodes.All(query));

        File.Delete(malformed);
        Assert.DoesNotContain(await nodes.Retry(() => nodes.All(query)), static read => read.Event is Written);
        Assert.IsType<AggregateErased>(Assert.Single(await nodes.All(query)).Event);
    }

    [Fact]
    public async Task Journal_that_is_restored_alone_erases_the_purged_aggregates_before_it_serves_again()
    {
        await using var nodes = new HistoryNodes(more: $"shards = 1, group.backup.directory = \"{_folder.FullName.Replace('\\', '/')}\"");
        nodes.Start();
        await nodes.Send("jane", new Write("Jane's secret"));
        await nodes.Send("john", new Write("first life"));
        await nodes.Client.Erase("john", nodes.Deadline);
        await nodes.Send("john", new Write("second life"));
        await nodes.Send("john", new Close());
        await nodes.Current();
        var john = await nodes.EventsOf("john");
        await nodes.Retry(() => nodes.Smr.Client("history").Backup(JournalFile));
        await nodes.History.Erase("jane", nodes.Deadline);
        Assert.Empty((await nodes.Retry(() => nodes.History.Purge(nodes.Deadline))).Remaining);
        await nodes.TrimFeeds();

        await nodes.Stop(HistoryNodes.Journal);
        nodes.Wipe(HistoryNodes.Journal);
        nodes.Overrides = $"akka.smr.groups.history.restore-from = \"{JournalFile}\"";
        nodes.Start(HistoryNodes.Journal);
        var proxy = Smr.Get(nodes.StartProxy("akka.smr.regions.notes.group.backup.directory = \"\"")).History(HistoryNodes.Region);
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => nodes.Retry(() => proxy.SkipLostEvents(nodes.Deadline)));
        Assert.Contains("backup directory", refused.Message);
        Assert.Equal([1], await nodes.Retry(() => nodes.History.SkipLostEvents(nodes.Deadline)));

        Assert.IsType<AggregateErased>(Assert.Single(await nodes.Retry(() => nodes.EventsOf("jane"))).Event);
        Assert.Equal(john.Select(static one => one.Event), (await nodes.EventsOf("john")).Select(static one => one.Event));
        Assert.Empty((await nodes.Retry(() => nodes.History.Purge(nodes.Deadline))).Remaining);
        Assert.Empty(nodes.FilesWith("Jane's secret"));
    }

    [Fact]
    public async Task Skipping_lost_events_keeps_an_aggregate_that_an_earlier_restore_has_brought_back()
    {
        await using var nodes = new HistoryNodes(more: $"shards = 1, group.backup.directory = \"{_folder.FullName.Replace('\\', '/')}\"");
        await BackUpJournalAndTrim(nodes.Start());
        var record = $$"""{"id":"a","stamp":{{DateTime.UtcNow.AddHours(1).Ticks}}}""";
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "notes.erased-0"), record);

        await nodes.Stop(HistoryNodes.Journal);
        nodes.Wipe(HistoryNodes.Journal);
        nodes.Overrides = $"akka.smr.groups.history.restore-from = \"{JournalFile}\"";
        nodes.Start(HistoryNodes.Journal);
        Assert.Equal([1], await nodes.Retry(() => nodes.History.SkipLostEvents(nodes.Deadline)));

        Assert.Equal(new Written("1"), Assert.Single(await nodes.Retry(() => nodes.EventsOf("a"))).Event);
    }

    [Fact]
    public async Task Backup_holds_the_other_regions_of_the_journal_unless_the_journal_is_left_out()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1");
        nodes.Overrides = $"akka.smr.regions.other {{ members = [{nodes.Member(1)}], history = history, shards = 1, replicas = 1 }}";
        nodes.Start();
        var other = nodes.Smr.StartAggregates("other", Props.Create<Notebook>());
        await nodes.Retry(() => other.Ask<int>(new ShardingEnvelope("b", new Write("1")), nodes.Deadline));
        var region = nodes.Smr.Region(HistoryNodes.Region);

        var whole = await nodes.Retry(() => region.Backup(RegionFile));
        var alone = await nodes.Retry(() => region.Backup(RegionFile, new BackupOptions { Except = ["history"] }));

        Assert.Equal(["notes.1", "other.1", "history"], whole.Groups.Select(static group => group.Group));
        Assert.True(alone is { Groups: [{ Group: "notes.1" }], Omitted: ["history"] });
    }

    [Fact]
    public async Task Journal_with_events_of_a_shard_that_the_region_lacks_is_reported()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await nodes.Send("a", new Write("1"));
        await nodes.Current();
        await nodes.Retry(() => nodes.Smr.Region(HistoryNodes.Region).Backup(RegionFile));
        var plan = await nodes.Reshape(static region => region.Split(1));
        var moved = Enumerable.Range(0, 100).Select(static number => $"id-{number}")
            .First(id => plan.Slices[new RegionEvent(0, 0, new AggregateEvent(id, 0, "")).Slice] == 2);
        await nodes.Send(moved, new Write("2"));
        await nodes.Current();
        await nodes.Retry(() => nodes.Smr.Client("history").Backup(JournalFile));

        await Restore(nodes, journal: JournalFile);

        Assert.Contains("notes.2", (await Assert.ThrowsAsync<SmrInvalidPositionException>(nodes.Current)).Message);
        Assert.Equal([2], await nodes.History.SkipLostEvents(nodes.Deadline));
        await nodes.Current();
    }

    [Fact]
    public async Task History_of_a_trimmed_region_still_has_all_events_after_a_restore()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await nodes.Send("a", new Write("1"));
        await nodes.Current();
        await nodes.TrimFeeds();
        await nodes.Retry(() => nodes.Smr.Region(HistoryNodes.Region).Backup(RegionFile));
        await nodes.Send("a", new Write("2"));
        await nodes.Current();
        await nodes.Retry(() => nodes.Smr.Client("history").Backup(JournalFile));

        await Restore(nodes, journal: JournalFile);
        Assert.Equal([1], await nodes.Retry(() => nodes.History.SkipLostEvents(nodes.Deadline)));

        Assert.False(await new MissedEvents(new RegionArchive(nodes.Smr, HistoryNodes.Region)).Exist(nodes.Deadline));
    }

    [Fact]
    public async Task Idle_archiver_copies_again_what_a_restore_of_the_journal_has_lost()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await nodes.Send("a", new Write("1"));
        await nodes.Current();
        await nodes.Retry(() => nodes.Smr.Client("history").Backup(JournalFile));
        await nodes.Send("a", new Write("2"));
        await nodes.Current();

        await nodes.Stop(HistoryNodes.Journal);
        nodes.Wipe(HistoryNodes.Journal);
        nodes.Overrides = $"akka.smr.groups.history.restore-from = \"{JournalFile}\"";
        nodes.Start(HistoryNodes.Journal);

        await nodes.Current();
        Assert.Equal(["1", "2"], (await nodes.EventsOf("a")).Select(static one => ((Written)one.Event).Text));
    }

    [Fact]
    public async Task Running_and_new_queries_of_a_stopped_history_fail_until_lost_events_are_skipped()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await BackUpJournalAndTrim(nodes);
        var running = nodes.All(nodes.History.ReadJournal.EventsByPersistenceId(nodes.History.PersistenceIdOf("b"), 0, long.MaxValue));

        await nodes.Stop(HistoryNodes.Journal);
        nodes.Wipe(HistoryNodes.Journal);
        nodes.Overrides = $"akka.smr.groups.history.restore-from = \"{JournalFile}\"";
        nodes.Start(HistoryNodes.Journal);

        Assert.Contains("SkipLostEvents", (await Assert.ThrowsAsync<SmrInvalidPositionException>(() => running)).Message);
        await Assert.ThrowsAsync<SmrInvalidPositionException>(() => nodes.Retry(() => nodes.EventsOf("a")));

        // This node knows nothing of the history.
        var proxy = nodes.StartProxy($"akka.smr.regions.{HistoryNodes.Region}.history = \"\"");
        ReplicatedJournal.Get(proxy);
        var plain = proxy.ReadJournalFor<SmrReadJournal>(JournalPluginIds.Of("history").ReadJournal);
        var all = plain.CurrentAllEvents(Offset.NoOffset());
        foreach (var query in new[] { all, plain.CurrentEventsByPersistenceId("notes|a", 0, long.MaxValue) })
            await Assert.ThrowsAsync<SmrInvalidPositionException>(() => nodes.Retry(() => nodes.All(query)));
        Assert.Empty(await nodes.Retry(() => nodes.All(plain.CurrentEventsByPersistenceId("notes-a", 0, long.MaxValue))));

        Assert.Equal([1], await nodes.Retry(() => nodes.History.SkipLostEvents(nodes.Deadline)));
        Assert.Single(await nodes.Retry(() => nodes.All(all)));
        Assert.Equal(new Written("1"), Assert.Single(await nodes.Retry(() => nodes.EventsOf("a"))).Event);
    }

    [Fact]
    public async Task First_query_after_a_restore_from_two_moments_fails_and_a_matching_region_ends_the_stop()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await BackUpJournalAndTrim(nodes);
        await nodes.Retry(() => nodes.Smr.Region(HistoryNodes.Region).Backup(RegionFile));

        await Restore(nodes, journal: JournalFile);
        await Assert.ThrowsAsync<SmrInvalidPositionException>(() => nodes.Retry(() => nodes.EventsOf("a")));

        await nodes.Stop("n1");
        nodes.Wipe("n1");
        nodes.Overrides = $"akka.smr.regions.notes.restore-from = \"{JournalFile}\"";
        nodes.Start("n1");
        await nodes.Current();
        Assert.Single(await nodes.Retry(() => nodes.EventsOf("a")));

        // Only a node's first query compares the two. The second relies on the journal's record.
        Assert.Single(await nodes.Retry(() => nodes.EventsOf("a")));
    }

    [Fact]
    public async Task Backup_on_a_proxy_without_the_history_setting_holds_the_journal_without_starting_it()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await nodes.Send("a", new Write("1"));
        await nodes.Current();
        var proxy = nodes.StartProxy($"akka.smr.regions.{HistoryNodes.Region}.history = \"\"");
        var region = Smr.Get(proxy).Region(HistoryNodes.Region);

        var alone = await nodes.Retry(() => region.Backup(RegionFile, new BackupOptions { Except = ["history"] }));
        var whole = await nodes.Retry(() => region.Backup(RegionFile));

        Assert.Equal(["history"], alone.Omitted);
        Assert.Equal(["notes.1", "history"], whole.Groups.Select(static group => group.Group));
        Assert.Equal(whole.Id, SmrBackups.Verify(RegionFile).Id);
        Assert.DoesNotContain(Smr.Get(proxy).Groups, static group => group.Name == "history");
    }

    /// <summary>Backs up the journal with its region. Then archives a second event, and trims it from the feed.</summary>
    private async Task BackUpJournalAndTrim(HistoryNodes nodes)
    {
        await nodes.Send("a", new Write("1"));
        await nodes.Current();
        await nodes.Retry(() => nodes.Smr.Region(HistoryNodes.Region).Backup(JournalFile));
        await nodes.Send("a", new Write("2"));
        await nodes.TrimFeeds();
    }

    private async Task Restore(HistoryNodes nodes, string journal)
    {
        await nodes.StopAll();
        nodes.Wipe(HistoryNodes.Journal);
        nodes.Wipe("n1");
        nodes.Overrides = $"""
            akka.smr.regions.notes.restore-from = "{RegionFile}"
            akka.smr.groups.history.restore-from = "{journal}"
            """;
        nodes.Start();
    }
}
