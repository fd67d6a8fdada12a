using System.Data.Common;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Persistence.Sql;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Cleanup;
using Microsoft.Data.Sqlite;
using Npgsql;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>
/// Tests erasing on real journals and snapshot stores. The region tests cover when erasing happens and how it survives a crash.
/// </summary>
[Trait("Category", "Slow")]
public sealed class EraserTests : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-eraser-");

    // The server's tables may contain data from other test runs.
    private readonly string _node = $"n{Guid.NewGuid():N}";

    public static TheoryData<string> Stores =>
        ["segments", "log", "sqlite", .. PostgreSqlServer.IsAvailable ? ["postgres"] : Array.Empty<string>()];

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(Stores))]
    public async Task Erasing_deletes_all_data_of_one_group_and_none_of_another(string store)
    {
        var (journal, snapshots) = store is "log" or "segments" ? ("log", "files") : ("sql", "sql");
        var provider = store == "postgres" ? "PostgreSQL.15" : "SQLite.MS";
        await InSystem(async system =>
        {
            foreach (var group in new[] { "gone", "stays" })
            {
                var writer = Smr.Get(system).Start(group, Props.Create<Writer>());
                for (var i = 0; i < 10; i++)
                    await writer.Ask<int>(group.PadRight(40_000, '#'), WaitTimeout);
                Assert.True((await Smr.Get(system).Client(group).TakeSnapshot()).IsDone);
            }
        });
        var (records, snapshotted) = (Lines("stays", Journal()), Lines("stays", Snapshots()));
        Assert.InRange(Lines("gone", Snapshots()), 10, int.MaxValue);

        await InSystem(async system =>
        {
            var erased = new TaskCompletionSource<Erased>(TaskCreationOptions.RunContinuationsAsynchronously);
            Smr.Get(system);
            var eraser = EraserActor.Props((ExtendedActorSystem)system, GroupSettings.Create("gone", system.Settings.Config));
            system.ActorOf(Props.Create(() => new Parent(eraser, erased)));
            Assert.Null((await erased.Task.WaitAsync(WaitTimeout)).Failure);
            if (store == "segments")
                await Polling.Until("the compaction of the deleted records", () => Lines("gone", Journal()) == 0);
        });

        Assert.Equal((0, 0), (Lines("gone", Journal()), Lines("gone", Snapshots())));
        Assert.Equal(snapshotted, Lines("stays", Snapshots()));

        // Segments keep deleted records until they are compacted, which may have been pending at the first shutdown.
        Assert.InRange(Lines("stays", Journal()), store == "segments" ? 0 : records, records);
        await InSystem(async system =>
        {
            Assert.Equal(11, await Smr.Get(system).Start("stays", Props.Create<Writer>()).Ask<int>("more", WaitTimeout));

            // The erased group is not reported as corrupt and does not bootstrap again.
            Smr.Get(system).Start("gone", Props.Create<Writer>());
            using var patience = new CancellationTokenSource(WaitTimeout);
            GroupStatus status;
            do
                status = await Smr.Get(system).Client("gone").Status(patience.Token);
            while (status is { FaultKind: ReplicaFault.None, Leader: null });
            Assert.Equal(ReplicaFault.NotAMember, status.FaultKind);
        });

        // Akka.Persistence.Sql keeps the last row of a persistence id, marked as deleted.
        IEnumerable<byte[]> Journal() => store switch
        {
            "segments" => Files("*.segment"),
            "log" => Rows(store, "events.db", "SELECT payload FROM events"),
            _ => Rows(store, "journal.db", $"SELECT message FROM smr_journal WHERE NOT deleted AND persistence_id LIKE '%{_node}%'"),
        };

        IEnumerable<byte[]> Snapshots() => snapshots == "files"
            ? Files("*.snapshot")
            : Rows(store, "snapshots.db", $"SELECT snapshot FROM snapshot WHERE persistence_id LIKE '%{_node}%'");

        async Task InSystem(Func<ActorSystem, Task> work)
        {
            var system = ActorSystem.Create("eraser", ConfigurationFactory.ParseString($$"""
                akka.loglevel = OFF
                akka.persistence {
                  log.folder = "{{_folder.FullName.Replace('\\', '/')}}"
                  log.format = {{(store == "log" ? "sqlite" : "segments")}}
                  log.segment-size = 4 KiB
                  journal.plugin = akka.persistence.journal.{{journal}}
                  journal.sql { provider-name = "{{provider}}", connection-string = "{{Connection(store, "journal.db")}}" }
                  snapshot-store.plugin = akka.persistence.snapshot-store.{{snapshots}}
                  snapshot-store.sql { provider-name = "{{provider}}", connection-string = "{{Connection(store, "snapshots.db")}}" }
                  journal-plugin-fallback.replay-filter.mode = fail
                  journal.sql.replay-filter.mode = fail
                }
                akka.smr.node-name = {{_node}}
                akka.smr.group { request-timeout = 30 s, journal-write-timeout = 30 s, trim-records = 3 }
                """).WithFallback(LogPersistence.DefaultConfig).WithFallback(SqlPersistence.DefaultConfiguration));
            try
            {
                await work(system);
            }
            finally
            {
                await system.Terminate().WaitAsync(WaitTimeout);
            }
        }
    }

    private static int Lines(string group, IEnumerable<byte[]> stored) =>
        stored.Sum(bytes => bytes.AsSpan().Count(Encoding.UTF8.GetBytes($"{group}####")));

    private static byte[] ReadUnlessDeleted(FileInfo file)
    {
        try
        {
            using var reader = new BinaryReader(file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
            return reader.ReadBytes((int)reader.BaseStream.Length);
        }
        catch (FileNotFoundException)
        {
            return [];
        }
    }

    private IEnumerable<byte[]> Files(string pattern) =>
        _folder.EnumerateFiles(pattern, SearchOption.AllDirectories).Select(ReadUnlessDeleted);

    private string Connection(string store, string file) =>
        store == "postgres" ? PostgreSqlServer.ConnectionString! : $"Data Source={_folder.FullName}/{file}";

    private IEnumerable<byte[]> Rows(string store, string file, string query)
    {
        var unpooled = $"{Connection(store, file)};Pooling=false";
        using DbConnection connection = store == "postgres" ? new NpgsqlConnection(unpooled) : new SqliteConnection(unpooled);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = query;
        using var rows = command.ExecuteReader();
        while (rows.Read())
            yield return (byte[])rows[0];
    }

    public sealed class Writer : StateMachineActor
    {
        private List<string> _lines = [];

        public Writer()
        {
            Command<string>(line =>
            {
                _lines.Add(line);
                Publish(line);
                return _lines.Count;
            });
            Snapshot(() => _lines.ToArray(), lines => _lines = [.. lines]);
        }
    }

    private sealed class Parent(Props eraser, TaskCompletionSource<Erased> erased) : UntypedActor
    {
        protected override void PreStart() => Context.ActorOf(eraser);

        protected override void OnReceive(object message) => erased.SetResult((Erased)message);
    }
}
