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

    public RestoredErasureTests() => Nodes = new HistoryNodes(more: $"shards = 1, group.backup.directory = \"{PathOf("")}\"");

    private HistoryNodes Nodes { get; }

    private string FirstBackup => PathOf("first.backup");

    public async Task InitializeAsync()
    {
        Nodes.Start();
        await Nodes.Send("jane", new Write(Secret));
        await Nodes.Send("jane", new Close());
        await Nodes.Send("john", new Write("John's secret"));
        await BackUp(FirstBackup);
        await Purge("jane");
    }

    public async Task DisposeAsync()
    {
        await Nodes.DisposeAsync();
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
        await Nodes.Retry(() => Nodes.History.Positions(Nodes.Deadline));
        var reader = Nodes.StartProxy($"akka.smr.regions.notes.history = {historyOfReader}");

        await AssertHeld(reader);

        File.Delete(malformed);
        await AssertErased(reader);
    }

    [Fact]
    public async Task Journal_that_is_restored_alone_serves_once_it_has_caught_up_and_then_purges_its_files()
    {
        await Nodes.Stop("n1");
        await RestoreJournal(FirstBackup);
        var reader = Nodes.StartProxy("");
        var history = Smr.Get(reader).History(HistoryNodes.Region);
        await Nodes.Retry(() => history.Positions(Nodes.Deadline));

        // The hold outlasts the setting.
        await Nodes.Stop(HistoryNodes.Journal);
        Nodes.Overrides = "";
        Nodes.Start(HistoryNodes.Journal);
        await Nodes.Retry(() => history.Positions(Nodes.Deadline));
        await AssertHeld(reader);

        Nodes.Start("n1");
        await AssertErased(reader);
        await Polling.Until("no file has the erased event", () => Nodes.FilesWith(Secret).Count == 0);
    }

    [Fact]
    public async Task Restored_journal_serves_a_region_that_no_longer_exists_once_its_setting_is_removed()
    {
        await Nodes.Stop("n1");
        await RestoreJournal(FirstBackup);
        var reader = Nodes.StartProxy("akka.smr.regions.notes.history = \"\"");
        await Polling.Until(
            "the journal names the remedy",
            () => Assert.ThrowsAsync<SmrRejectedException>(() => EventsOfJane(reader)),
            static refusal => refusal.Message.Contains("remove restore-from", StringComparison.Ordinal));

        await Nodes.Stop(HistoryNodes.Journal);
        Nodes.Overrides = "";
        Nodes.Start(HistoryNodes.Journal);

        Assert.NotEmpty(await Nodes.Retry(() => EventsOfJane(reader)));
    }

    [Fact]
    public async Task Leftover_setting_holds_no_read_of_a_journal_that_has_recorded_no_restore()
    {
        await Nodes.StopAll();
        Nodes.Overrides = $"akka.smr.groups.history.restore-from = \"{FirstBackup}\"";
        Nodes.Start(HistoryNodes.Journal);

        await AssertErased(Nodes.StartProxy(""));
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
        await Nodes.TrimFeeds();
        await Nodes.Stop("n1");
        Nodes.Overrides = keepsSetting ? RestorePurged : "";
        Nodes.Start("n1");
        await RestoreJournal(backup);

        Assert.Equal([1], await Nodes.Retry(() => Nodes.History.SkipLostEvents(Nodes.Deadline)));

        Assert.Equal(jane, (await Nodes.Retry(() => Nodes.EventsOf("jane"))).Select(static one => one.Event));
        Assert.IsType<AggregateErased>(Assert.Single(await Nodes.Retry(() => Nodes.EventsOf("john"))).Event);
    }

    private string PathOf(string file) => Path.Combine(_folder.FullName, file).Replace('\\', '/');

    private Task<IReadOnlyList<EventEnvelope>> EventsOfJane(ActorSystem reader)
    {
        ReplicatedJournal.Get(reader);
        var journal = reader.ReadJournalFor<SmrReadJournal>(JournalPluginIds.Of("history").ReadJournal);
        return Nodes.All(journal.CurrentEventsByPersistenceId("notes|jane", 0, long.MaxValue));
    }

    /// <summary>The first queries may be rejected for another reason, such as a connection that is not open yet.</summary>
    private Task<SmrRejectedException> AssertHeld(ActorSystem reader) => Polling.Until(
        "the query is rejected because of the restore",
        () => Assert.ThrowsAsync<SmrRejectedException>(() => EventsOfJane(reader)),
        static refusal => refusal.Message.Contains("restored", StringComparison.Ordinal));

    /// <summary>A query fixes its end before it waits, so the first one may end before the erasure.</summary>
    private async Task AssertErased(ActorSystem reader)
    {
        Assert.All(await Nodes.Retry(() => EventsOfJane(reader)), static read => Assert.IsType<AggregateErased>(read.Event));
        Assert.IsType<AggregateErased>(Assert.Single(await Nodes.Retry(() => EventsOfJane(reader))).Event);
    }

    private async Task BackUp(string file)
    {
        await Nodes.Current();
        await Nodes.Retry(() => Nodes.Smr.Region(HistoryNodes.Region).Backup(file));
    }

    private async Task Purge(string id)
    {
        await Nodes.History.Erase(id, Nodes.Deadline);
        Assert.Empty((await Nodes.Retry(() => Nodes.History.Purge(Nodes.Deadline))).Remaining);
    }

    /// <summary>Resumes the restored region, and returns Jane's events.</summary>
    private async Task<List<object>> Resume()
    {
        var region = Nodes.Smr.Region(HistoryNodes.Region);
        await Polling.Until("the region is resumed", () => region.ResumeAfterRestore(Nodes.Deadline), static result => result.IsDone);
        return [.. (await Nodes.Retry(() => Nodes.EventsOf("jane"))).Select(static one => one.Event)];
    }

    private async Task RestoreAll(string file, string more = "")
    {
        await Nodes.StopAll();
        Nodes.Wipe("n1");
        Nodes.Wipe(HistoryNodes.Journal);
        Nodes.Overrides = $"""
            akka.smr.regions.notes.restore-from = "{file}"
            akka.smr.groups.history.restore-from = "{file}"
            {more}
            """;
        Nodes.Start();
    }

    private async Task RestoreJournal(string file)
    {
        await Nodes.Stop(HistoryNodes.Journal);
        Nodes.Wipe(HistoryNodes.Journal);
        Nodes.Overrides = $"akka.smr.groups.history.restore-from = \"{file}\"";
        Nodes.Start(HistoryNodes.Journal);
    }
}
