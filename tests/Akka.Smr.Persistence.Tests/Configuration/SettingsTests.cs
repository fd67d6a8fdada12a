using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Tests.Support;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Configuration;

/// <summary>Tests the HOCON settings, and input that the journal cannot store.</summary>
[Trait("Category", "Slow")]
public sealed class SettingsTests
{
    [Theory]
    [InlineData("akka.smr.groups.journal.journal-plugin-id = \"akka.persistence.journal.smr\"", "cannot store its log in")]
    [InlineData("akka.smr.groups.journal.snapshot-plugin-id = \"akka.persistence.snapshot-store.smr\"", "cannot store its log in")]
    [InlineData("akka.persistence.log.folder = \"\"", "akka.persistence.log.folder is empty")]
    [InlineData("akka.smr.groups.journal.max-command-bytes = 32 KiB", "needs messages of 65536 bytes")]
    [InlineData("akka.smr.persistence.page-event = 5", "The closest valid key is page-events")]
    [InlineData("akka.smr.persistence.page-events = 0", "page-events = 0: it must be between 1 and 10000")]
    [InlineData("akka.smr.persistence.max-write-bytes = 1 KiB", "max-write-bytes = 1024")]
    [InlineData("akka.smr.persistence.refresh-interval = 2 m", "refresh-interval = 120000 ms")]
    [InlineData("akka.smr.persistence.journals = [\"a b\"]", "a b")]
    public async Task Invalid_setting_is_refused_at_start(string setting, string message)
    {
        using var folder = new TemporaryFolder();
        var config = ConfigurationFactory.ParseString($"{setting}\nakka.extensions = []")
            .WithFallback(SingleNode.Configuration(folder.Path));
        var system = ActorSystem.Create("invalid", config);
        var failure = Record.Exception(() => ReplicatedJournal.Get(system));
        await system.Terminate();
        Assert.Contains(message, Assert.IsType<ConfigurationException>(failure).Message);
    }

    [Fact]
    public async Task Read_journal_refuses_a_write_plugin_that_is_not_replicated()
    {
        await using var node = new SingleNode(static _ => $"{SmrReadJournal.Identifier}.write-plugin = \"akka.persistence.journal.inmem\"");
        Assert.Contains("is not a replicated journal", Assert.Throws<ConfigurationException>(() => node.Queries).Message);
    }

    [Fact]
    public async Task Journals_with_different_names_are_separate()
    {
        await using var node = new SingleNode(static _ => "akka.smr.persistence.journals = [journal, \"eu.audit\"]");
        var audit = JournalPluginIds.Of("eu.audit");
        await (await node.Start("a")).Persist("default").WaitAsync(SingleNode.Timeout);
        await new Incarnation(node.System, "a", audit).Persist("audit").WaitAsync(SingleNode.Timeout);

        var queries = node.System.ReadJournalFor<SmrReadJournal>(audit.ReadJournal);
        Assert.Equal("audit", Assert.Single(await node.All(queries.CurrentAllEvents(Offset.NoOffset()))).Event);
        Assert.Equal(["default"], (await node.Start("a")).Events);
    }

    [Fact]
    public async Task Write_that_cannot_be_stored_is_rejected_with_its_cause()
    {
        await using var node = new SingleNode(static _ => "akka.smr.persistence.max-write-bytes = 100 KiB");
        var actor = await node.Start("a");
        await Refused("max-write-bytes", actor.Persist(new byte[101 << 10]));
        await Refused("atomic write of 2 events", actor.Persist(new byte[60 << 10], new byte[60 << 10]));
        await Refused("max-write-bytes", actor.SaveSnapshot(new byte[101 << 10]));
        await Refused("unpaired surrogate", actor.Persist(new Tagged("e", ["\uD800"])));
        await Refused("limit is 2048", actor.Persist(new Tagged("e", [new string('t', 2049)])));
        await Refused("Use fewer", actor.Persist(new Tagged("e", Enumerable.Range(0, 5000).Select(number => $"tag-{number}"))));
        await Refused("limit is 2048", node.Start(new string('i', 2049)));

        await actor.Persist("stored").WaitAsync(SingleNode.Timeout);
        Assert.Equal(["stored"], (await node.Start("a")).Events);

        static async Task Refused(string cause, Task request) =>
            Assert.Contains(cause, (await Assert.ThrowsAsync<ArgumentException>(() => request.WaitAsync(SingleNode.Timeout))).Message);
    }

    [Fact]
    public void Largest_ids_tags_and_rows_fit_in_the_smallest_messages() => JournalWorld.Run(
        journal =>
        {
            var id = new string('i', 2048);
            var tags = Enumerable.Range(0, 15).Select(number => new string((char)('a' + number), 2048)).ToArray();
            var actor = journal.Start("p1", id);
            for (var kibibytes = 20; kibibytes <= 66; kibibytes += 2)
            {
                journal.Await(actor.Persist(new Tagged(new byte[kibibytes << 10], tags), new byte[kibibytes << 10]));
                journal.Await(actor.SaveSnapshot(new byte[kibibytes << 10]));
                Assert.Equal(kibibytes << 10, ((byte[])journal.Start("p2", id).Snapshot!).Length);
            }

            Assert.Equal(48, journal.All("p2", queries => queries.CurrentAllEvents(Offset.NoOffset())).Count);
        },
        "akka.smr.groups.journal.max-command-bytes = 64 KiB");
}
