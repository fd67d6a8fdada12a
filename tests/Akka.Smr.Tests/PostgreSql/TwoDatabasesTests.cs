using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Sql.Config;
using Akka.Smr.Model;
using Akka.Smr.Retries;
using Akka.Smr.Tests.Groups;
using LinqToDB;
using Npgsql;
using Xunit;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>Tests slots whose snapshots are not in the journal's database, and the changelog's step for them.</summary>
public sealed class TwoDatabasesTests
{
    private const string Group = "counter";

    private const string Settings = $$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
          smr.groups.{{Group}} { follow-cluster = on, bootstrap-expect = 1, ready-after = 1 s, request-timeout = 60 s }
        }
        """;

    [PostgreSqlFact]
    [Trait("Category", "Slow")]
    public async Task Node_claims_no_slot_until_the_snapshot_table_is_copied_into_the_database_of_the_journal()
    {
        using var database = await TestDatabase.Create();
        var journal = database.ConnectionString;
        var other = new NpgsqlConnectionStringBuilder(journal) { Database = database.Name }.ConnectionString;
        Assert.Equal(1, await Increment(database));
        database.Execute($"CREATE DATABASE {database.Name} OWNER {database.Name}");
        try
        {
            // That leaves the tables as version 2.0.0 had them with two databases.
            await Run("psql", other, $"--command=CREATE SCHEMA {database.Name}");
            await CopySnapshots(journal, other);
            database.Execute("DROP TABLE snapshot");
            using (var refused = Start(database, $"akka.persistence.snapshot-store.sql.connection-string = \"{other}\""))
            {
                var obstacle = await Polling.Until(
                    "the node names the other database",
                    () => Smr.Get(refused).FindRolloutObstacle(),
                    text => text?.Contains($"is in the database {database.Name}, but the journal", StringComparison.Ordinal) == true);
                Assert.Contains("copy that table into the journal's database", obstacle, StringComparison.Ordinal);
                Assert.DoesNotContain(FollowReports.Of(refused).Find(Group)!.Slots, static slot => slot.Holder is not null);
                await refused.Terminate();
            }

            Assert.Equal(1, database.Count($"smr_slots WHERE persistence_id = 'smr:=slot:{Group}:1'"));
            await CopySnapshots(other, journal);
        }
        finally
        {
            database.Execute($"DROP DATABASE {database.Name} WITH (FORCE)");
        }

        Assert.Equal(2, await Increment(database));
    }

    [Fact]
    public async Task Slots_are_refused_if_the_options_in_code_name_another_kind_of_database()
    {
        const string NoProvider = "akka.persistence { journal.sql.provider-name = \"\", snapshot-store.sql.provider-name = \"\" }";
        var setup = new DataOptionsSetup(new DataOptions().UseConnectionString(ProviderName.SqlServer2019, "Server=127.0.0.1,1"));
        await using var node = new PluginNode(TestDatabase.PluginsAt(""), NoProvider, setup);

        var refusal = Assert.Throws<ConfigurationException>(node.OpenSlotDatabase);

        Assert.Contains("its journal is not on PostgreSQL", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Runs a node for one command and a snapshot, and returns the count.</summary>
    private static async Task<int> Increment(TestDatabase database)
    {
        using var system = Start(database);
        var client = Smr.Get(system).Client(Group);
        var count = (await client.Execute<int>(new StartTests.Increment(1))).ValueOrThrow();
        Assert.True((await client.TakeSnapshot()).IsDone);
        await system.Terminate();
        return count;
    }

    private static ActorSystem Start(TestDatabase database, string settings = "")
    {
        var config = ConfigurationFactory.ParseString($"{Settings}\n{settings}").WithFallback(database.Plugins);
        var system = ActorSystem.Create("shop", config);
        var cluster = Cluster.Cluster.Get(system);
        cluster.Join(cluster.SelfAddress);
        Smr.Get(system).Start(Group, Props.Create<StartTests.Counter>());
        return system;
    }

    private static async Task CopySnapshots(string from, string to)
    {
        using var folder = new TemporaryFolder();
        var file = $"--file={Path.Combine(folder.Path, "snapshots.sql")}";
        await Run("pg_dump", from, "--no-owner", "--no-privileges", "--table=snapshot", file);
        await Run("psql", to, "--set=ON_ERROR_STOP=1", file);
    }

    private static async Task Run(string program, string connectionString, params string[] arguments)
    {
        var parts = new NpgsqlConnectionStringBuilder(connectionString);
        var address = $"--dbname=host={parts.Host} port={parts.Port} user={parts.Username} password={parts.Password} "
            + $"dbname={parts.Database}";
        var result = await new ProcessLauncher(program, [address, .. arguments]).Run();
        Assert.True(result.ExitCode == 0, result.StandardError);
    }
}
