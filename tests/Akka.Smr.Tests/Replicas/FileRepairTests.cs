using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Persistence.Sql;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Names;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Corrupts the real files of the third member of a group, which must then repair itself.</summary>
[Trait("Category", "Slow")]
public sealed class FileRepairTests : IAsyncLifetime
{
    private const string Records = "persistence_id LIKE 'smr:till:n2:%' AND NOT deleted";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("smr-repair-");
    private readonly int[] _ports = FreePorts.Take(3);
    private readonly ActorSystem?[] _systems = new ActorSystem?[3];
    private int _payments;

    [Fact]
    public Task Corrupt_files_of_the_embedded_journal_are_repaired() => Run(
        isSql: false,
        TruncateSnapshotFiles,
        () => ChangeSegment("\u0002J1"u8.ToArray(), static (bytes, at) => [.. bytes[..at], (byte)~bytes[at], .. bytes[(at + 1)..]]),
        () => ChangeSegment("\u0002J1"u8.ToArray(), static (bytes, at) => bytes[..at]),
        () => ChangeSegment("\u0003JI1"u8.ToArray(), static (bytes, at) => [.. bytes[..at], .. new byte[bytes.Length - at]]));

    [Fact]
    public Task Corrupt_rows_of_a_database_are_repaired() => Run(isSql: true, () => ZeroRecord("min"), () => ZeroRecord("max"));

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_systems.OfType<ActorSystem>().Select(static system => system.Terminate()));
        _root.Delete(recursive: true);
    }

    private static async Task Until<T>(Func<Task<T>> call, Predicate<T> isRight)
    {
        using var timeout = new CancellationTokenSource(Patience);
        for (var result = await call(); !isRight(result); result = await call())
        {
            Assert.False(timeout.IsCancellationRequested, $"The result is still {result}.");
            await Task.Delay(20);
        }
    }

    private async Task Run(bool isSql, params Action[] corruptions)
    {
        for (var node = 0; node < _systems.Length; node++)
            Start(node, isSql && node == 2);
        await PayAndAwaitThirdMember();
        foreach (var corrupt in corruptions)
        {
            await _systems[2]!.Terminate();
            corrupt();
            Start(2, isSql);
            await PayAndAwaitThirdMember();
        }
    }

    private async Task PayAndAwaitThirdMember()
    {
        var (first, third) = (Smr.Get(_systems[0]!).Client("till"), Smr.Get(_systems[2]!).Client("till"));
        var replica = _systems[2]!.ActorSelection($"/system/{GroupPaths.Replica("till")}");
        _payments++;
        await Until(() => first.Execute<Total>(new Pay(1), "payer", _payments), static result => result.IsDone);
        await Until(
            () => replica.Ask<SurvivorReport>(new RecoveryRequest("till", RecoveryStep.Inspect), Patience),
            static own => own is { CanRepair: true, Fault: null } && own.Configuration?.Find(own.Self.Identity)?.IsVoter == true);
        await Until(() => third.Status(), static status => status.Storage?.Repair is null);
        await Until(() => third.Query<Total>(new GetTotal(), ReadConsistency.Local), result => result.Value?.Value == _payments);
    }

    private string FolderOf(int node) => _root.CreateSubdirectory($"n{node}").FullName.Replace('\\', '/');

    private string Database(string name) => $"Data Source={FolderOf(2)}/{name}.db;Pooling=False";

    /// <summary>Changes the newest segment that has a marker, at the marker's first occurrence.</summary>
    private void ChangeSegment(byte[] marker, Func<byte[], int, byte[]> change)
    {
        var file = Directory.GetFiles(FolderOf(2), "*.segment", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Last(path => File.ReadAllBytes(path).AsSpan().IndexOf(marker) >= 0);
        var bytes = File.ReadAllBytes(file);
        File.WriteAllBytes(file, change(bytes, bytes.AsSpan().IndexOf(marker)));
    }

    private void TruncateSnapshotFiles()
    {
        var files = Directory.GetFiles(Path.Combine(FolderOf(2), "snapshots"), "*", SearchOption.AllDirectories);
        Assert.NotEmpty(files);
        Array.ForEach(files, static file => File.WriteAllBytes(file, [.. File.ReadAllBytes(file).SkipLast(3)]));
    }

    private void ZeroRecord(string which)
    {
        using var connection = new SqliteConnection(Database("journal"));
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = $"UPDATE smr_journal SET message = zeroblob(100) WHERE {Records} "
            + $"AND sequence_number = (SELECT {which}(sequence_number) FROM smr_journal WHERE {Records})";
        Assert.Equal(1, command.ExecuteNonQuery());
    }

    private void Start(int node, bool isSql)
    {
        var members = _ports.Select(static (port, i) => $"\"n{i}=akka.tcp://repair@127.0.0.1:{port}\"");
        var config = ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[node]}} }
              smr { node-name = n{{node}}, groups.till.members = [{{string.Join(", ", members)}}] }
              persistence {
                log.folder = "{{FolderOf(node)}}"
                journal.plugin = akka.persistence.journal.{{(isSql ? "sql" : "log")}}
                journal.sql { provider-name = "SQLite.MS", connection-string = "{{Database("journal")}}" }
                snapshot-store.plugin = akka.persistence.snapshot-store.{{(isSql ? "sql" : "files")}}
                snapshot-store.sql { provider-name = "SQLite.MS", connection-string = "{{Database("snapshots")}}" }
              }
            }
            """);
        var system = _systems[node] =
            ActorSystem.Create("repair", config.WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig));
        if (isSql)
            SqlPersistence.Get(system);
        Smr.Get(system).Start("till", Props.Create(() => new Till(new TillFault())));
    }
}
