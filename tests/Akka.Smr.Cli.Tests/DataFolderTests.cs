using System.Security.Cryptography;
using Akka.Smr.Cli.Http;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>The folder of a single node whose process was killed.</summary>
public abstract class CrashedNode(string format) : IAsyncLifetime
{
    internal string Format => format;

    internal DepotCluster Cluster { get; } = new($"akka.persistence.log.format = {format}") { InitialMembers = 1 };

    internal long SnapshotIndex { get; private set; }

    internal long LastIndex { get; private set; }

    internal Outcome WhileRunning { get; private set; } = null!;

    internal Outcome MigrationWhileRunning { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        var smr = Cluster.Through(1);
        Cluster.StartProcess(1);
        await smr.Json("status --wait");
        SnapshotIndex = await Cluster.Execute(1, "accounts/add/1");
        await smr.Json("snapshot accounts");
        WhileRunning = await smr.Run("inspect", Cluster.FolderOf(1));
        MigrationWhileRunning = await smr.Run("migrate-journal --yes", Cluster.FolderOf(1));
        await Cluster.Execute(1, "orders/a/add/1");
        await Cluster.Execute(1, "accounts/add/123456");
        LastIndex = await Cluster.Execute(1, "accounts/add/3");
        await Cluster.Kill(1);
    }

    public async Task DisposeAsync() => await Cluster.DisposeAsync();
}

/// <summary>Tests the commands that read the folder of a stopped node, in each format of the journal.</summary>
[Trait("Category", "Slow")]
public abstract class DataFolderTests(CrashedNode node)
{
    private readonly Tool _smr = new();
    private readonly string _folder = node.Cluster.FolderOf(1);

    private protected CrashedNode Node => node;

    [Fact]
    public void Folder_of_a_running_node_is_refused() => node.WhileRunning.Expect(ExitCode.Refused, "is in use");

    [Fact]
    public async Task Commands_see_the_last_writes_before_a_crash_and_change_no_file()
    {
        var before = Fingerprint(_folder);
        Assert.Contains(before, file => file.Contains(node.Format == "sqlite" ? "events.db-wal" : ".segment", StringComparison.Ordinal));

        var replicas = (await _smr.Json("inspect", _folder)).Items("replicas");
        var entries = (await _smr.Json($"entries --group accounts --to {node.LastIndex}", _folder)).Items("entries");
        (await _smr.Run("inspect", _folder)).Expect(ExitCode.Success, "orders.2")
            .Expect(ExitCode.Success, $"Journal format: {node.Format}");
        (await _smr.Run("verify", _folder)).Expect(ExitCode.Success, "The folder is intact.");

        Assert.Equal(["accounts", "orders.0", "orders.1", "orders.2"], replicas.Select(static replica => replica.Text("group")));
        Assert.Equal(("n1", "n1"), (replicas[0].Text("member"), replicas[0].Texts("members").Single()));
        Assert.InRange(replicas[0].Number("snapshot_index")!.Value, node.SnapshotIndex, node.LastIndex - 2);
        Assert.InRange(replicas[0].Number("last_index")!.Value, node.LastIndex, long.MaxValue);
        Assert.Equal((node.LastIndex, replicas[0].Number("term")), (entries[^1].Number("index"), entries[^1].Number("term")));
        Assert.Single(entries, static entry => entry.Text("content")?.Contains("123456", StringComparison.Ordinal) == true);
        Assert.Equal(before, Fingerprint(_folder));
    }

    [Fact]
    public async Task Ambiguous_or_wrong_input_is_explained()
    {
        (await _smr.Run("entries", _folder)).Expect(ExitCode.Usage, "accounts (n1), orders.0 (n1)");
        (await _smr.Run("entries --group accounts --from 1", _folder)).Expect(ExitCode.Success, "replaced by a snapshot");
        (await _smr.Run("entries --from 2 --to 1", _folder)).Expect(ExitCode.Usage);
        (await _smr.Run("verify", Path.Combine(_folder, "snapshots"))).Expect(ExitCode.Refused, "has no file events.db");
        (await _smr.Run("verify", Path.Combine(_folder, "nothing"))).Expect(ExitCode.Refused, "does not exist");
        (await _smr.Run("verify", Path.Combine(_folder, "events.db"))).Expect(ExitCode.Usage, "Pass the folder");
    }

    [Theory]
    [InlineData("snapshot bit", "its checksum is wrong")]
    [InlineData("snapshot piece", "Piece 0 of its snapshot")]
    [InlineData("high-water mark", "high-water mark is missing")]
    public async Task Verify_finds_corruption(string damage, string finding)
    {
        var copy = Copy(damage);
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
            default:
                Directory.Delete(Directory.GetDirectories(snapshots, "smr-accounts-*-mark-*").Single(), recursive: true);
                break;
        }

        await ExpectFinding(copy, finding);
    }

    private protected static void Flip(string file, Func<byte[], int> offset)
    {
        var bytes = File.ReadAllBytes(file);
        bytes[offset(bytes)] ^= 1;
        File.WriteAllBytes(file, bytes);
    }

    private protected static List<string> Fingerprint(string folder) =>
    [
        .. Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(static path =>
            $"{path} {File.GetLastWriteTimeUtc(path):O} "
            + (File.Exists(path) ? Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))) : "")),
    ];

    /// <summary>Copies the node's folder, and returns the path of the copy.</summary>
    private protected string Copy(string name)
    {
        var copy = Path.Combine(node.Cluster.Folder, name);
        foreach (var file in Directory.GetFiles(_folder, "*", SearchOption.AllDirectories))
        {
            var destination = Path.Combine(copy, Path.GetRelativePath(_folder, file));
            Directory.CreateDirectory(Path.GetDirectoryName(destination)!);
            File.Copy(file, destination);
        }

        return copy;
    }

    private protected async Task ExpectFinding(string folder, string finding)
    {
        var outcome = (await _smr.Run("verify", folder)).Expect(ExitCode.Unhealthy, finding);
        Assert.DoesNotContain("smr-inspect-", outcome.Out + outcome.Error, StringComparison.Ordinal);
    }
}
