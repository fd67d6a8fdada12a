using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Persistence.Sql;
using Akka.Smr.StateMachines;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Corrupts the real storage of a running group that has one member.</summary>
[Trait("Category", "Slow")]
public sealed class ScrubOnDiskTests : IDisposable
{
    private const string Word = "a-recognizable-word";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("smr-scrub-").FullName;

    [Theory]
    [InlineData("log", "files")]
    [InlineData("sql", "sql")]
    public async Task Journal_and_snapshot_are_repaired_and_the_node_restarts(string journal, string snapshots)
    {
        await Run(async client =>
        {
            Assert.True((await client.Execute<int>(Word)).IsDone);
            Assert.True((await client.TakeSnapshot()).IsDone);
            Assert.True((await client.Execute<int>(Word)).IsDone);
            if (journal == "sql")
                CorruptRows();
            else
                CorruptFiles();

            var storage = await client.Scrub();

            // On a busy machine, the call may end before the repair does.
            for (; (storage.Repair ?? storage.Corruption) is not null; await Task.Delay(100))
                storage = (await client.Status()).Storage!;

            Assert.True(storage is { Repairs: > 0, Scrub.Findings.Count: > 1 }, $"{storage}");
        });

        await Run(static async client =>
        {
            Assert.Equal(3 * Word.Length, (await client.Execute<int>(Word)).Value);
            var storage = await client.Scrub();
            Assert.True(storage is { Corruptions: 0, Scrub.Failure: null }, $"{storage}");
        });

        async Task Run(Func<SmrClient, Task> work)
        {
            var folder = _folder.Replace('\\', '/');
            var system = ActorSystem.Create("scrub", ConfigurationFactory.ParseString($$"""
                akka.loglevel = OFF
                akka.smr.stop-snapshot-timeout = 0 s
                akka.smr.group { request-timeout = 1 m, disk-reserve = 1 }
                akka.persistence {
                  log.folder = "{{folder}}"
                  journal.plugin = akka.persistence.journal.{{journal}}
                  snapshot-store.plugin = akka.persistence.snapshot-store.{{snapshots}}
                  journal.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{folder}}/journal.db;Pooling=false" }
                  snapshot-store.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{folder}}/snapshot.db;Pooling=false" }
                }
                """).WithFallback(LogPersistence.DefaultConfig).WithFallback(SqlPersistence.DefaultConfiguration));
            try
            {
                Smr.Get(system).Start("words", Props.Create<Words>());
                await work(Smr.Get(system).Client("words")).WaitAsync(Patience);
            }
            finally
            {
                await system.Terminate().WaitAsync(Patience);
            }
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void CorruptRows()
    {
        foreach (var (file, table, column) in new[] { ("journal", "smr_journal", "message"), ("snapshot", "snapshot", "snapshot") })
        {
            using var connection = new SqliteConnection($"Data Source={_folder}/{file}.db;Pooling=false");
            connection.Open();
            using var update = connection.CreateCommand();
            update.CommandText = $"UPDATE {table} SET {column} = zeroblob(64) WHERE instr({column}, CAST('{Word}' AS BLOB)) > 0";
            Assert.True(update.ExecuteNonQuery() > 0);
        }
    }

    private void CorruptFiles()
    {
        var owners = Directory.GetDirectories(Path.Combine(_folder, "snapshots"), "*-names-*").Single();
        File.WriteAllBytes(Directory.GetFiles(owners).Single(), []);
        var snapshot = Directory.GetDirectories(Path.Combine(_folder, "snapshots"), "*-snap-*").Single();
        foreach (var path in Directory.GetFiles(snapshot).Concat(Directory.GetFiles(_folder, "*.segment")))
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            var bytes = new byte[RandomAccess.GetLength(file)];
            RandomAccess.Read(file, bytes, 0);
            if (bytes.AsSpan().LastIndexOf(System.Text.Encoding.ASCII.GetBytes(Word)) is >= 0 and var at)
                RandomAccess.Write(file, "?"u8, at);
        }
    }

    private sealed class Words : StateMachineActor
    {
        private string _text = "";

        public Words()
        {
            Command<string>(word => (_text += word).Length);
            Snapshot(() => _text, saved => _text = saved);
        }
    }
}
