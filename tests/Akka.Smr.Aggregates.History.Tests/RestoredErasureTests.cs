using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Smr.Persistence;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Restores a journal whose backup has an aggregate that was purged since. The journal's node does not run the region.</summary>
public sealed class RestoredErasureTests : IAsyncLifetime
{
    private const string Secret = "Jane's secret";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-history-erasures-");
    private readonly HistoryNodes _nodes;

    public RestoredErasureTests() => _nodes = new HistoryNodes(more: $"shards = 1, group.backup.directory = \"{PathOf("")}\"");

    private string FirstBackup => PathOf("first.backup");

    public async Task InitializeAsync()
    {
        _nodes.Start();
        await _nodes.Send("jane", new Write(Secret));
        await _nodes.Send("jane", new Close());
        await _nodes.Send("john", new Write("John's secret"));
        await BackUp(FirstBackup);
        await Purge("jane");
    }

    public async Task DisposeAsync()
    {
        await _nodes.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("history")]
    [InlineData("\"\"")]
    public async Task Reader_without_restore_from_waits_until_the_restored_region_has_repeated_the_erasure(string historyOfReader)
    {
        // The region waits until this malformed file is gone.
        var malformed = PathOf("notes.erased-0");
        await File.WriteAllTextAsync(malformed, "{}");
        await RestoreAll(FirstBackup);
        await _nodes.Retry(() => _nodes.History.Positions(_nodes.Deadline));
        var reader = _nodes.StartProxy($"akka.smr.regions.notes.history = {historyOfReader}");

        await AssertHeld(reader);

        File.Delete(malformed);
        await AssertErased(reader);
    }

    [Fact]
    public async Task Journal_that_is_restored_alone_serves_once_it_has_caught_up_and_then_purges_its_files()
    {
        await _nodes.Stop("n1");
        await RestoreJournal(FirstBackup);
        var reader = _nodes.StartProxy("");
        var history = Smr.Get(reader).History(HistoryNodes.Region);
        await _nodes.Retry(() => history.Positions(_nodes.Deadline));

        // The hold outlasts the setting.
        await _nodes.Stop(HistoryNodes.Journal);
        _nodes.Overrides = "";
        _nodes.Start(HistoryNodes.Journal);
        await _nodes.Retry(() => history.Positions(_nodes.Deadline));
        await AssertHeld(reader);

        _nodes.Start("n1");
        await AssertErased(reader);
        await Polling.Until("no file has the erased event", () => _nodes.FilesWith(Secret).Count == 0);
    }

    [Fact]
    public async Task Restored_journal_serves_a_region_that_no_longer_exists_once_its_setting_is_removed()
    {
        await _nodes.Stop("n1");
        await RestoreJournal(FirstBackup);
        var reader = _nodes.StartProxy("akka.smr.regions.notes.history = \"\"");
        await Polling.Until(
            "the journal names the remedy",
            () => Assert.ThrowsAsync<SmrRejectedException>(() => EventsOfJane(reader)),
            static refusal => refusal.Message.Contains("remove restore-from", StringComparison.Ordinal));

        await _nodes.Stop(HistoryNodes.Journal);
        _nodes.Overrides = "";
        _nodes.Start(HistoryNodes.Journal);

        Assert.NotEmpty(await _nodes.Retry(() => EventsOfJane(reader)));
    }

    [Fact]
    public async Task Leftover_setting_holds_no_read_of_a_journal_that_has_recorded_no_restore()
    {
        await _nodes.StopAll();
        _nodes.Overrides = $"akka.smr.groups.history.restore-from = \"{FirstBackup}\"";
        _nodes.Start(HistoryNodes.Journal);

        await AssertErased(_nodes.StartProxy(""));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Skipping_lost_events_repeats_only_the_erasures_that_no_restore_has_undone(bool keepsSetting, bool isRestoredAgain)
    {
        const string RestorePurged = "akka.smr.regions.notes.restore-purged = on";
        await RestoreAll(FirstBackup, RestorePurged);
        var jane = await Resume();
        Assert.Equal(new Written(Secret), jane[0]);
        var backup = FirstBackup;
        if (isRestoredAgain)
        {
            backup = PathOf("second.backup");
            await BackUp(backup);
            await RestoreAll(backup);
            Assert.Equal(jane, await Resume());
        }

        await Purge("john");
        await _nodes.TrimFeeds();
        await _nodes.Stop("n1");
        _nodes.Overrides = keepsSetting ? RestorePurged : "";
        _nodes.Start("n1");
        await RestoreJournal(backup);

        Assert.Equal([1], await _nodes.Retry(() => _nodes.History.SkipLostEvents(_nodes.Deadline)));

        Assert.Equal(jane, (await _nodes.Retry(() => _nodes.EventsOf("jane"))).Select(static one => one.Event));
        Assert.IsType<AggregateErased>(Assert.Single(await _nodes.Retry(() => _nodes.EventsOf("john"))).Event);
    }

    private string PathOf(string file) => Path.Combine(_folder.FullName, file).Replace('\\', '/');

    private Task<IReadOnlyList<EventEnvelope>> EventsOfJane(ActorSystem reader)
    {
        ReplicatedJournal.Get(reader);
        var journal = reader.ReadJournalFor<SmrReadJournal>(JournalPluginIds.Of("history").ReadJournal);
        return _nodes.All(journal.CurrentEventsByPersistenceId("notes|jane", 0, long.MaxValue));
    }

    /// <summary>The first queries may be rejected for another reason, such as a connection that is not open yet.</summary>
    private Task<SmrRejectedException> AssertHeld(ActorSystem reader) => Polling.Until(
        "the query is rejected because of the restore",
        () => Assert.ThrowsAsync<SmrRejectedException>(() => EventsOfJane(reader)),
        static refusal => refusal.Message.Contains("restored", StringComparison.Ordinal));

    /// <summary>A query fixes its end before it waits, so the first one may end before the erasure.</summary>
    private async Task AssertErased(ActorSystem reader)
    {
        Assert.All(await _nodes.Retry(() => EventsOfJane(reader)), static read => Assert.IsType<AggregateErased>(read.Event));
        Assert.IsType<AggregateErased>(Assert.Single(await _nodes.Retry(() => EventsOfJane(reader))).Event);
    }

    private async Task BackUp(string file)
    {
        await _nodes.Current();
        await _nodes.Retry(() => _nodes.Smr.Region(HistoryNodes.Region).Backup(file));
    }

    private async Task Purge(string id)
    {
        await _nodes.History.Erase(id, _nodes.Deadline);
        Assert.Empty((await _nodes.Retry(() => _nodes.History.Purge(_nodes.Deadline))).Remaining);
    }

    /// <summary>Resumes the restored region, and returns Jane's events.</summary>
    private async Task<List<object>> Resume()
    {
        var region = _nodes.Smr.Region(HistoryNodes.Region);
        await Polling.Until("the region is resumed", () => region.ResumeAfterRestore(_nodes.Deadline), static result => result.IsDone);
        return [.. (await _nodes.Retry(() => _nodes.EventsOf("jane"))).Select(static one => one.Event)];
    }

    private async Task RestoreAll(string file, string more = "")
    {
        await _nodes.StopAll();
        _nodes.Wipe("n1");
        _nodes.Wipe(HistoryNodes.Journal);
        _nodes.Overrides = $"""
            akka.smr.regions.notes.restore-from = "{file}"
            akka.smr.groups.history.restore-from = "{file}"
            {more}
            """;
        _nodes.Start();
    }

    private async Task RestoreJournal(string file)
    {
        await _nodes.Stop(HistoryNodes.Journal);
        _nodes.Wipe(HistoryNodes.Journal);
        _nodes.Overrides = $"akka.smr.groups.history.restore-from = \"{file}\"";
        _nodes.Start(HistoryNodes.Journal);
    }
}
