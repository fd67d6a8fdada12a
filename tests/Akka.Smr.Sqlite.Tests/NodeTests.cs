using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Sqlite.Tests.Groups;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Sqlite.Tests;

/// <summary>Real actor systems, with real threads and files.</summary>
[Trait("Category", "Slow")]
public sealed class NodeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Tables_are_stored_beside_the_embedded_journal_and_survive_a_restart()
    {
        var (random, model) = (new Random(5), new StoreModel());
        for (var run = 0; run < 3; run++)
        {
            await With<Store>("tables.overlay-bytes = 2 KiB", async client =>
            {
                Assert.Equal(model.All, TableGroup.Done(await client.Query<string>(new Look(new Step("all")))));
                for (var i = 0; i < 120; i++)
                {
                    var edit = StoreModel.RandomEdit(random);
                    var result = await client.Execute<string>(edit);
                    Assert.Equal(model.Run(edit), result.IsDone ? result.Value : result.Detail);
                    if (i == 60)
                        TableGroup.Done(await client.TakeSnapshot());
                }
            });
        }

        Assert.Matches(@"^store-\w{16}-\w{8}-\d+\.db$", Path.GetFileName(Assert.Single(Directory.GetFiles($"{_folder.Path}/tables"))));
    }

    [Fact]
    public async Task Value_that_would_lose_content_fails_its_command_and_a_changed_key_type_is_refused()
    {
        await With<Store>("", static async client =>
        {
            TableGroup.Done(await client.Execute<long>(new Count()));
            TableGroup.Done(await client.TakeSnapshot());
        });
        await With<Careless>("", static async client =>
        {
            Assert.Contains("_hidden", (await client.Execute<bool>(new Count())).Detail, StringComparison.Ordinal);
            Assert.Contains("has keys of type int", (await client.Query<long>(new GetTotal())).Detail, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("tables.overlay-bytes = 10", "tables.overlay-bytes")]
    [InlineData("tables.cache-bytes = 10", "tables.cache-bytes")]
    [InlineData("tables.kept-checkpoints = 0", "tables.kept-checkpoints")]
    public async Task Invalid_setting_is_refused_at_start(string setting, string key) => Assert.Contains(
        key, (await Assert.ThrowsAsync<ConfigurationException>(() => With<Store>(setting, static _ => Task.CompletedTask))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Journal_in_a_database_requires_a_folder_for_the_tables()
    {
        using var system = ActorSystem.Create("tables", "akka.stdout-loglevel = OFF, akka.loglevel = OFF, sql.class = SqlJournal");
        var settings = new GroupSettings { Name = "store", JournalPluginId = "sql" };

        var refused = Assert.Throws<ConfigurationException>(() => TableStorages.For(system, settings));
        Assert.Contains("akka.smr.group.tables.folder", refused.Message, StringComparison.Ordinal);
        TableStorages.For(system, settings with { Tables = new TableSettings { Folder = _folder.Path } }).Open("a", 1 << 20).Dispose();
        Assert.Equal("a.db", Assert.Single(_folder.Files).Name);
    }

    [Fact]
    public async Task Replicated_systems_keep_the_tables_of_a_stopped_node()
    {
        await using var systems = await ReplicatedSystems.Start<Store>(new ReplicatedSystemsSettings { Nodes = 1 });
        await systems.Ask<long>(new Count());
        TableGroup.Done(await Smr.Get(systems.System("n1")).Client("replicated").TakeSnapshot());
        await systems.Kill("n1");
        await systems.Restart("n1");

        Assert.Equal(2, await systems.Ask<long>(new Count()));
    }

    private async Task With<TMachine>(string settings, Func<SmrClient, Task> test)
        where TMachine : ActorBase, new()
    {
        var system = ActorSystem.Create("tables", TableGroup.Settings(settings).WithFallback(ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              smr.group.request-timeout = 60 s
              persistence {
                log.folder = "{{_folder.Path.Replace('\\', '/')}}"
                journal.plugin = akka.persistence.journal.log
                snapshot-store.plugin = akka.persistence.snapshot-store.files
              }
            }
            """)).WithFallback(LogPersistence.DefaultConfig).WithFallback(SmrDefaults.Config));
        try
        {
            Smr.Get(system).Start(TableGroup.Name, Props.Create<TMachine>());
            await test(Smr.Get(system).Client(TableGroup.Name));
        }
        finally
        {
            await system.Terminate();
        }
    }

    public sealed class Secret
    {
        private int _hidden;

        public Secret Increment()
        {
            _hidden++;
            return this;
        }

        public override string ToString() => $"{_hidden}";
    }

    [DroppedTable("padding")]
    private sealed class Careless : TableStateMachine
    {
        public Careless()
        {
            var secrets = Table<int, Secret>("secrets");
            var totals = Table<string, long>("totals");
            Command<Count>(_ => (secrets[0] = new Secret().Increment()) is not null);
            Query<GetTotal>(_ => totals.Get(""));
        }
    }
}
