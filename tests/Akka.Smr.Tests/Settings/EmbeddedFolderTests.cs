using Akka.Configuration;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>A group on the embedded journal does not start without a folder.</summary>
public sealed class EmbeddedFolderTests
{
    private const string Plugins = """
        akka.persistence {
          journal.log.class = "Akka.Persistence.Log.LogJournal, Akka.Persistence.Log"
          snapshot-store.files.class = "Akka.Persistence.Log.FileSnapshotStore, Akka.Persistence.Log"
        }
        """;

    [Theory]
    [InlineData("log.folder = \"\"")]
    [InlineData("journal.log.folder = data")]
    [InlineData("snapshot-store.files.folder = data")]
    public void Missing_folder_is_refused_with_its_key(string setting) => Assert.Contains(
        "akka.persistence.log.folder is empty", Assert.Throws<ConfigurationException>(() => Check(setting)).Message);

    [Theory]
    [InlineData("log.folder = data")]
    [InlineData("journal.log.folder = data, snapshot-store.files.folder = data")]
    public void Common_folder_or_a_folder_for_each_plugin_is_accepted(string setting) =>
        Assert.Null(Record.Exception(() => Check(setting)));

    private static void Check(string setting) => JournalGuard.CheckFolders(
        ConfigurationFactory.ParseString($"{Plugins}\nakka.persistence {{ {setting} }}"),
        new GroupSettings
        {
            Name = "g",
            JournalPluginId = "akka.persistence.journal.log",
            SnapshotPluginId = "akka.persistence.snapshot-store.files",
        });
}
