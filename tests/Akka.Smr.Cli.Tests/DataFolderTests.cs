using System.Security.Cryptography;
using Akka.Smr.Cli.Http;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>The folder of a single node whose process was killed.</summary>
public sealed class CrashedNode : IAsyncLifetime
{
    internal DepotCluster Cluster { get; } = new() { InitialMembers = 1 };

    internal long SnapshotIndex { get; private set; }

    internal long LastIndex { get; private set; }

    internal Outcome WhileRunning { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        var smr = Cluster.Through(1);
        Cluster.StartProcess(1);
        await smr.Json("status --wait");
        SnapshotIndex = await Cluster.Execute(1, "accounts/add/1");
        await smr.Json("snapshot accounts");
        WhileRunning = await smr.Run("inspect", Cluster.FolderOf(1));
        await Cluster.Execute(1, "orders/a/add/1");
        await Cluster.Execute(1, "accounts/add/123456");
        LastIndex = await Cluster.Execute(1, "accounts/add/3");
        await Cluster.Kill(1);
    }

    public async Task DisposeAsync() => await Cluster.DisposeAsync();
}

/// <summary>Tests the commands that read the folder of a stopped node.</summary>
[Trait("Category", "Slow")]
public sealed class DataFolderTests(CrashedNode node) : IClassFixture<CrashedNode>
{
    private readonly Tool _smr = new();
    private readonly string _folder = node.Cluster.FolderOf(1);

    [Fact]
    public void Folder_of_a_running_node_is_refused() => node.WhileRunning.Expect(ExitCode.Refused, "is in use");

    [Fact]
    public async Task Commands_see_the_last_writes_before_a_crash_and_change_no_file()
    {
        var before = Fingerprint();
        Assert.Contains(before, static file => file.Contains("events.db-wal", StringComparison.Ordinal));

        var replicas = (await _smr.Json("inspect", _folder)).Items("replicas");
        var entries = (await _smr.Json($"entries --group accounts --to {node.LastIndex}", _folder)).Items("entries");
        (await _smr.Run("inspect", _folder)).Expect(ExitCode.Success, "orders.2");
        (await _smr.Run("verify", _folder)).Expect(ExitCode.Success, "The folder is intact.");

        Assert.Equal(["accounts", "orders.0", "orders.1", "orders.2"], replicas.Select(static replica => replica.Text("group")));
        Assert.Equal(("n1", "n1"), (replicas[0].Text("member"), replicas[0].Texts("members").Single()));
        Assert.InRange(replicas[0].Number("snapshot_index")!.Value, node.SnapshotIndex, node.LastIndex - 2);
        Assert.InRange(replicas[0].Number("last_index")!.Value, node.LastIndex, long.MaxValue);
        Assert.Equal((node.LastIndex, replicas[0].Number("term")), (entries[^1].Number("index"), entries[^1].Number("term")));
        Assert.Single(entries, static entry => entry.Text("content")?.Contains("123456", StringComparison.Ordinal) == true);
        Assert.Equal(before, Fingerprint());
    }

    [Fact]
    public async Task Ambiguous_or_wrong_input_is_explained()
    {
        (await _smr.Run("entries", _folder)).Expect(ExitCode.Usage, "accounts (n1), orders.0 (n1)");
        (await _smr.Run("entries --group accounts --from 1", _folder)).Expect(ExitCode.Success, "replaced by a snapshot");
        (await _smr.Run("entries --from 2 --to 1", _folder)).Expect(ExitCode.Usage);
        (await _smr.Run("verify", Path.Combine(_folder, "snapshots"))).Expect(ExitCode.Refused, "has no file events.db");
        (await _smr.Run("verify", Path.Combine(_folder, "nothing"))).Expect(ExitCode.Refused, "does not exist");
        (await _smr.Run("verify", Path.Combine(_folder, "events.db"))).Expect(ExitCode.Unhealthy, "backup");
    }

    [Theory]
    [InlineData("snapshot bit", "its checksum is wrong")]
    [InlineData("snapshot piece", "Piece 0 of its snapshot")]
    [InlineData("high-water mark", "high-water mark is missing")]
    [InlineData("write-ahead log bit", "write-ahead log is invalid")]
    [InlineData("journal bit", "has a wrong checksum")]
    public async Task Verify_finds_corruption(string damage, string finding)
    {
        var copy = Path.Combine(node.Cluster.Folder, damage);
        foreach (var file in Directory.GetFiles(_folder, "*", SearchOption.AllDirectories))
        {
            var destination = Path.Combine(copy, Path.GetRelativePath(_folder, file));
            Directory.CreateDirectory(Path.GetDirectoryName(destination)!);
            File.Copy(file, destination);
        }

        var snapshots = Path.Combine(copy, "snapshots");
        var piece = Directory.GetFiles(Directory.GetDirectories(snapshots, "smr-accounts-*-snap-*").Single()).Order().First();
        switch (damage)
        {
            case "snapshot bit":
                Flip(piece, static bytes => bytes.Length - 1);
                break;
            case "snapshot piece":
                File.Delete(piece);
                break;
            case "high-water mark":
                Directory.Delete(Directory.GetDirectories(snapshots, "smr-accounts-*-mark-*").Single(), recursive: true);
                break;
            case "write-ahead log bit":
                Flip(Path.Combine(copy, "events.db-wal"), static _ => 100);
                break;
            default:
                // A checkpoint moves the write-ahead log into the database, whose pages have no checksums of their own.
                Checkpoint(Path.Combine(copy, "events.db"));
                var journal = await File.ReadAllBytesAsync(Path.Combine(copy, "events.db"));
                for (int at; (at = journal.AsSpan().IndexOf("123456"u8)) >= 0;)
                    journal[at] ^= 1;
                await File.WriteAllBytesAsync(Path.Combine(copy, "events.db"), journal);
                break;
        }

        var outcome = (await _smr.Run("verify", copy)).Expect(ExitCode.Unhealthy, finding);
        Assert.DoesNotContain("smr-inspect-", outcome.Out + outcome.Error, StringComparison.Ordinal);
    }

    private static void Checkpoint(string file)
    {
        SQLitePCL.Batteries_V2.Init();
        Assert.Equal(0, SQLitePCL.raw.sqlite3_open(file, out var connection));
        using (connection)
            Assert.Equal(0, SQLitePCL.raw.sqlite3_exec(connection, "PRAGMA wal_checkpoint(TRUNCATE)"));
    }

    private static void Flip(string file, Func<byte[], int> offset)
    {
        var bytes = File.ReadAllBytes(file);
        bytes[offset(bytes)] ^= 1;
        File.WriteAllBytes(file, bytes);
    }

    private List<string> Fingerprint() =>
    [
        .. Directory.GetFileSystemEntries(_folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(static path =>
            $"{path} {File.GetLastWriteTimeUtc(path):O} "
            + (File.Exists(path) ? Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))) : "")),
    ];
}
