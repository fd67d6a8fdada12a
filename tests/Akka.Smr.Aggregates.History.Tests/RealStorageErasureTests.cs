using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Aggregates.History.Tests.Projections;
using Akka.Smr.Calls;
using Akka.Smr.Retries;
using Npgsql;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Purges a region without a history during a split and a backup, restores it, and searches the real storage each time.</summary>
[Hazard(108)]
public sealed class RealStorageErasureTests : IDisposable
{
    private const string Region = "notes";
    private const string Secret = "Jane Roe, 12 Elm Street";
    private const string Kept = "Order 4711 of another customer";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-erasure-");

    private string Backups => Path.Combine(_folder.FullName, "backups").Replace('\\', '/');

    private string Backup => $"{Backups}/before.backup";

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Purged_aggregate_is_in_no_file_also_after_a_restore()
    {
        foreach (var name in new[] { "first", "restored" })
        {
            var data = _folder.CreateSubdirectory(name);
            var storage = ConfigurationFactory.ParseString($$"""
                akka.persistence {
                  log.folder = "{{data.FullName.Replace('\\', '/')}}"
                  journal.plugin = akka.persistence.journal.log
                  snapshot-store.plugin = akka.persistence.snapshot-store.files
                }
                akka.smr.regions.{{Region}}.state = disk
                """).WithFallback(LogPersistence.DefaultConfig);
            await Run(storage, text => Task.FromResult(FileSearch.Find(data, text).Count > 0));
        }
    }

    [PostgreSqlFact]
    public async Task Purged_aggregate_is_in_no_dump_of_PostgreSQL_also_after_a_restore()
    {
        for (var run = 0; run < 2; run++)
        {
            await using var database = await TestDatabase.PostgreSql();
            var schema = (await database.Query<string>("select current_schema()::text"))[0];
            var connection = $"{PostgreSqlServer.ConnectionString};Search Path={schema}";
            var storage = ConfigurationFactory.ParseString($$"""
                akka.persistence {
                  journal.plugin = akka.persistence.journal.sql
                  journal.sql { provider-name = "PostgreSQL.15", connection-string = "{{connection}}" }
                  snapshot-store.plugin = akka.persistence.snapshot-store.sql
                  snapshot-store.sql { provider-name = "PostgreSQL.15", connection-string = "{{connection}}" }
                }
                """).WithFallback(SqlDefaults.Config);
            var report = await Run(storage, async text =>
                (await Dump(schema)).Contains(Convert.ToHexStringLower(Encoding.UTF8.GetBytes(text)), StringComparison.Ordinal));
            Assert.True(report?.OutOfReach.Any(static text => text.Contains("its own backups", StringComparison.Ordinal)) != false);
        }
    }

    private static async Task<string> Dump(string schema)
    {
        var server = new NpgsqlConnectionStringBuilder(PostgreSqlServer.ConnectionString);
        var address = $"host={server.Host} port={server.Port} user={server.Username} password={server.Password} "
            + $"dbname={server.Database ?? server.Username}";
        var dump = await new ProcessLauncher("pg_dump", ["--schema", schema, "--dbname", address]).Run();
        Assert.True(dump.ExitCode == 0, dump.StandardError);
        return dump.StandardOutput;
    }

    /// <summary>Fills, backs up and purges a new region, and returns the report. If the backup exists, it restores it instead.</summary>
    private async Task<PurgeReport?> Run(Config storage, Func<string, Task<bool>> isStored)
    {
        var restores = File.Exists(Backup);
        var system = ActorSystem.Create("shop", SettingsOf(restores).WithFallback(storage).WithFallback(SmrDefaults.Config));
        try
        {
            var cluster = Akka.Cluster.Cluster.Get(system);
            await cluster.JoinAsync(cluster.SelfAddress);
            var smr = Smr.Get(system);
            smr.StartAggregates(Region, Props.Create<Notebook>());
            var notes = smr.Aggregates(Region);
            var first = await Polling.Until("the region serves", () => notes.Query<Pages>("jane", new Read()), static read => read.IsDone);
            Assert.Equal(new Pages(0, ""), first.Value);
            var report = restores ? null : await FillAndPurge(smr, isStored);

            Assert.False(await isStored(Secret));
            Assert.True(await isStored(Kept));
            Assert.Equal(20, (await notes.Query<Pages>("john", new Read())).ValueOrThrow().Count);
            return report;
        }
        finally
        {
            await system.Terminate();
        }
    }

    private async Task<PurgeReport> FillAndPurge(Smr smr, Func<string, Task<bool>> isStored)
    {
        var notes = smr.Aggregates(Region);
        var region = smr.Region(Region);
        for (var i = 0; i < 20; i++)
        {
            (await notes.Execute("jane", new Write(new string('x', 5000) + Secret))).ValueOrThrow();
            (await notes.Execute("john", new Write(new string('y', 5000) + Kept))).ValueOrThrow();
        }

        (await notes.Execute("jane", new Quote(), new AggregateCallOptions { Key = "key" })).ValueOrThrow();
        (await notes.Execute("jane", new WriteLater(Secret))).ValueOrThrow();
        Directory.CreateDirectory(Backups);
        await region.Backup(Backup);
        Assert.True(await isStored(Secret));
        (await region.Split(1)).ValueOrThrow();
        await notes.Erase("jane");
        var backup = region.Backup(Stream.Null);
        var report = await Polling.Until("a purge is complete", () => notes.Purge(), static report => report.IsComplete);

        // The split may have changed the plan during each attempt.
        await ((Task)backup).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return report;
    }

    private Config SettingsOf(bool restores) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = {{Environment.GetEnvironmentVariable("SMR_LOG") ?? "OFF"}}
          stdout-loglevel = OFF
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{FreePorts.Take(1)[0]}} }
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off, exit-clr = off }
          smr.regions.{{Region}} {
            expect-nodes = 1
            replicas = 1
            shards = 1
            beacon-interval = 200 ms
            restore-from = "{{(restores ? Backup : "")}}"
            group { follow-cluster = on, backup.directory = "{{Backups}}" }
          }
        }
        """);
}
