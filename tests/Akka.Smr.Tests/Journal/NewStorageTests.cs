using System.Runtime.Versioning;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Journal;
using Akka.Shared;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests the journals on which a new group may start, and the permissions of the files that it creates.</summary>
public sealed class NewStorageTests : IDisposable
{
    private const string Proxy = """
        akka.persistence.journal {
          plugin = akka.persistence.journal.proxy
          proxy { start-target-journal = on, target-journal-plugin = akka.persistence.journal.log, replay-filter.mode = fail }
        }

        """;

    private readonly TemporaryFolder _folder = new();

    private string Root => _folder.Path.Replace('\\', '/');

    [LinuxFact]
    public Task Segments_snapshots_and_backups_are_closed_to_others() => AssertClosed("");

    [LinuxFact]
    public Task Embedded_SQLite_files_are_closed_to_others() => AssertClosed("akka.persistence.log.format = sqlite");

    [LinuxFact]
    public Task Files_of_the_SQL_plugin_are_closed_to_others() => AssertClosed($$"""
        akka.persistence {
          journal.plugin = akka.persistence.journal.sql
          journal.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{Root}}/j.db", auto-initialize = on }
          snapshot-store.plugin = akka.persistence.snapshot-store.sql
          snapshot-store.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{Root}}/s.db", auto-initialize = on }
        }
        """);

    [LinuxFact]
    [SupportedOSPlatform("linux")]
    public void Existing_entries_keep_their_modes_and_new_ones_keep_the_rights_of_the_group()
    {
        const UnixFileMode Shared = (UnixFileMode)0b010_111_111_101;
        File.WriteAllText($"{Root}/usual", "");
        File.WriteAllText($"{Root}/old", "");
        File.SetUnixFileMode($"{Root}/old", Shared & ~UnixFileMode.SetGroup);
        File.SetUnixFileMode(Root, Shared);

        PrivateFiles.Write($"{Root}/old", "changed");
        PrivateFiles.Write($"{PrivateFiles.CreateFolder($"{Root}/a/b/")}/new", "");
        PrivateFiles.CreateFolder(Root);

        Assert.Equal((Shared, Shared & ~UnixFileMode.SetGroup), (File.GetUnixFileMode(Root), File.GetUnixFileMode($"{Root}/old")));
        Assert.Equal(["old"], FileModes.OpenToOthers(Root).Except(["usual"]));
        Assert.Equal(File.GetUnixFileMode($"{Root}/usual") & (UnixFileMode)0b111_111_000, File.GetUnixFileMode($"{Root}/a/b/new"));

        // Kubernetes passes fsGroup on with this bit.
        Assert.True(File.GetUnixFileMode($"{Root}/a/b").HasFlag(UnixFileMode.SetGroup));
    }

    [Fact]
    public async Task Untested_journal_refuses_only_a_new_group_without_the_setting()
    {
        await OnNode(Proxy, static async group =>
        {
            var status = await Polling.Until("the refusal", () => group.Status(), static status => status.Fault is not null);
            Assert.Contains("allow-untested-journal", status.Fault, StringComparison.Ordinal);
        });
        await OnNode($"{Proxy}akka.smr.group.allow-untested-journal = on", async group =>
        {
            Assert.Equal(1, await Count(group));
            await group.Backup($"{Root}/one.backup");
        });

        await OnNode(Proxy, static async group => Assert.Equal(2, await Count(group)));
        await OnNode(
            $"{Proxy}akka.persistence.log.folder = \"{Root}/restored\", akka.smr.groups.counter.restore-from = \"{Root}/one.backup\"",
            static async group => Assert.Equal(2, await Count(group)));
    }

    [Theory]
    [InlineData("SQLite.MS", null)]
    [InlineData("PostgreSQL.15", null)]
    [InlineData("SqlServer.2022", "Akka.Persistence.Sql on SqlServer.2022")]
    public void SQL_plugin_is_tested_only_on_PostgreSQL_and_SQLite(string provider, string? name) =>
        Assert.Equal(name, UntestedJournals.NameIfUntested(typeof(SqlWriteJournal), () => provider));

    public void Dispose() => _folder.Dispose();

    private static async Task<int> Count(SmrClient group) => (await group.Execute<int>(new Increment())).ValueOrThrow();

    private Task AssertClosed(string settings) => OnNode(settings, async group =>
    {
        await Count(group);
        await group.TakeSnapshot();
        await group.Backup($"{Root}/one.backup");

        Assert.InRange(Directory.GetFiles(Root, "*", SearchOption.AllDirectories).Length, 3, 100);
        Assert.Empty(FileModes.OpenToOthers(Root));
    });

    private async Task OnNode(string settings, Func<SmrClient, Task> use)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka.loglevel = OFF
            akka.smr.group.request-timeout = 60 s
            akka.persistence {
              log.folder = "{{Root}}/data/node"
              journal.plugin = akka.persistence.journal.log
              snapshot-store.plugin = akka.persistence.snapshot-store.files
            }
            {{settings}}
            """);
        var system = ActorSystem.Create(
            "new",
            config.WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig)
                .WithFallback(SqlPersistence.DefaultConfiguration));
        try
        {
            Smr.Get(system).Start("counter", Props.Create<Counter>());
            await use(Smr.Get(system).Client("counter"));
        }
        finally
        {
            await system.Terminate();
        }
    }

    private sealed record Increment;

    private sealed class Counter : StateMachineActor
    {
        private int _count;

        public Counter()
        {
            Command<Increment>(_ => ++_count);
            Snapshot(() => _count, saved => _count = saved);
        }
    }
}
