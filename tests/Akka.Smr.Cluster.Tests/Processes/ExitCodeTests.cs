using System.Net;
using System.Net.Sockets;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Tests that a node's process that cannot run exits with a code that identifies the cause.</summary>
[Collection(TestCollections.Timeouts)]
public sealed class ExitCodeTests
{
    private const int PageBytes = 4096;
    private const string Remedy = "Restart the node with an empty folder as a new member";
    private const string WithoutRepair = "akka.smr.groups.store.repair = off";
    private const string LastRecord = "SELECT MAX(sequence_number) FROM smr_journal";
    private const string HighWaterMark = "SELECT MAX(sequence_number) FROM snapshot WHERE persistence_id LIKE '%:mark'";

    private static readonly string[] JournalCorruptions =
    [
        $"DELETE FROM smr_journal WHERE sequence_number = ({LastRecord}) / 2",
        $"DELETE FROM smr_journal WHERE sequence_number > ({LastRecord}) / 2",
        $"UPDATE smr_journal SET message = zeroblob(length(message)) WHERE sequence_number = ({LastRecord}) / 2",
    ];

    private const string FirstPiece =
        "(SELECT MIN(sequence_number) FROM snapshot WHERE persistence_id LIKE '%-snap-%') AND persistence_id LIKE '%-snap-%'";

    private static readonly string[] SnapshotCorruptions =
    [
        $"DELETE FROM snapshot WHERE sequence_number = {FirstPiece}",
        $"UPDATE snapshot SET snapshot = zeroblob(length(snapshot)) WHERE sequence_number = {FirstPiece}",
    ];

    [Theory]
    [InlineData("--node", "n1")]
    [InlineData("--node", "n1", "--http", "127.0.0.1:1", "--akka", "127.0.0.1:2", "--data", "d", "--peers", "n2=127.0.0.1:3")]
    [InlineData("--node", "n1", "--http", "nowhere", "--akka", "127.0.0.1:2", "--data", "d", "--peers", "n1=127.0.0.1:2")]
    [InlineData("--node", "n1", "--http", "127.0.0.1:1", "--akka", "127.0.0.1:2", "--data", "d", "--peers", "n1=127.0.0.1:2", "--fly")]
    [InlineData("--fly")]
    public async Task Invalid_command_line_exits_with_code_2(params string[] words)
    {
        await using var process = StoreProcess.Start(words);

        Assert.Equal(2, await process.WaitForExit(Polling.DefaultTimeout));
        Assert.NotEmpty(process.Output);
    }

    // An IPv6 socket cannot bind the first address.
    [Theory]
    [InlineData("[::ffff:127.0.0.1]:8080", "Cannot listen for HTTP at")]
    [InlineData("a-label-of-more-than-63-characters-fails-before-any-name-server-is-asked:8080", "a-label-of-more")]
    [Trait("Category", "Long")]
    public async Task Unusable_address_is_reported_and_exits_with_code_2(string http, string words)
    {
        var folder = Directory.CreateTempSubdirectory("akka-smr-tests-");
        try
        {
            var akka = $"127.0.0.1:{FreePorts.Take(1)[0]}";
            await using var process = StoreProcess.Start(
                "--node", "n1", "--http", http, "--akka", akka, "--data", folder.FullName, "--peers", $"n1={akka}");

            Assert.Equal(2, await process.WaitForExit(Polling.DefaultTimeout));
            Assert.Contains(process.Output, line => line.Contains(words, StringComparison.Ordinal));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task Port_in_use_is_reported_and_exits_with_code_2()
    {
        await using var group = new StoreGroup();
        var node = group["n1"];
        using var other = new TcpListener(IPAddress.Loopback, new Uri(node.Url).Port);
        other.Start();
        group.StartNode(node);

        Assert.Equal(2, await node.Process.WaitForExit(Polling.DefaultTimeout));
        ExpectOutput(node, "Cannot listen for HTTP at");
    }

    [Fact]
    public async Task Invalid_setting_is_reported_and_exits_with_code_2()
    {
        await using var group = new StoreGroup();
        using var config = new TemporaryFile("akka.smr.groups.store.raft.heartbeat-interval = 10s");
        group.StartNode(group["n1"], "--config", config.Path);

        Assert.Equal(2, await group["n1"].Process.WaitForExit(Polling.DefaultTimeout));
        Assert.Contains(group["n1"].Process.Output, line => line.Contains("heartbeat-interval", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("journal.db")]
    [InlineData("snapshots.db")]
    [InlineData("events.db")]
    public async Task File_that_is_not_a_database_is_reported_and_exits_with_code_3(string file)
    {
        using var config = new TemporaryFile(WithoutRepair);
        await using var group = new StoreGroup("--config", config.Path);
        Directory.CreateDirectory(group["n1"].Folder);
        await File.WriteAllTextAsync(Path.Combine(group["n1"].Folder, file), new string('?', 8192));
        group.StartNode(group["n1"]);

        Assert.Equal(3, await group["n1"].Process.WaitForExit(Polling.DefaultTimeout));
        ExpectOutput(group["n1"], file + " is corrupt");
        ExpectOutput(group["n1"], Remedy);
    }

    [Fact]
    [Hazard(44)]
    [Hazard("44a")]
    [Trait("Category", "Long")]
    public async Task Missing_or_corrupt_snapshot_chunk_or_page_exits_with_code_3_and_gives_the_remedy()
    {
        using var config = new TemporaryFile(WithoutRepair);
        await using var group = new StoreGroup("--config", config.Path);
        var node = await StartWithOneOnSqlite(group);
        await StoreGroup.Execute(node, new { op = "put", key = "k", value = "v" });
        Assert.Equal("v", await StoreGroup.Read(node, "k"));
        await Polling.Until("its snapshot is taken", () => node.Post("/v1/admin/snapshot", ""), answer => answer.IsDone);
        await node.Process.Kill();
        var intact = Directory.GetFiles(node.Folder).ToDictionary(file => file, File.ReadAllBytes);

        foreach (var damage in SnapshotCorruptions)
        {
            Restore(intact);
            Assert.Equal(1, Run(SnapshotsOf(node), damage, command => command.ExecuteNonQuery()));
            group.StartNode(node);
            Assert.Equal(3, await node.Process.WaitForExit(Polling.DefaultTimeout));
            ExpectOutput(node, "The snapshot store is corrupt. Piece 0 of");
            ExpectOutput(node, Remedy);
            await node.DisposeAsync();
        }

        Restore(intact);
        CorruptPages(SnapshotsOf(node));
        group.StartNode(node);
        Assert.Equal(3, await node.Process.WaitForExit(Polling.DefaultTimeout));
        ExpectOutput(node, Remedy);

        Assert.Equal("v", await StoreGroup.Read(group["n2"], "k"));
    }

    [Fact]
    [Hazard("44a")]
    [Trait("Category", "Long")]
    public async Task Journal_with_a_gap_a_lost_tail_or_a_corrupt_record_exits_with_code_3()
    {
        using var config = new TemporaryFile(WithoutRepair);
        await using var group = new StoreGroup("--config", config.Path);
        var node = await StartWithOneOnSqlite(group);
        var last = await Polling.Until(
            "the journal has 20 records",
            () => StoreGroup.Execute(node, new { op = "incr", key = "k" }),
            _ => Number(JournalOf(node), LastRecord) >= 20);
        // The high-water mark is stored separately from the records, and slightly later.
        await Polling.Until("the high-water mark is near the end", () =>
            Number(SnapshotsOf(node), HighWaterMark) > Number(JournalOf(node), LastRecord) / 2 + 3);
        await node.Process.Kill();
        var intact = Directory.GetFiles(node.Folder).ToDictionary(file => file, File.ReadAllBytes);

        foreach (var damage in JournalCorruptions)
        {
            Restore(intact);
            Assert.True(Run(JournalOf(node), damage, command => command.ExecuteNonQuery()) > 0);
            group.StartNode(node);
            Assert.Equal(3, await node.Process.WaitForExit(Polling.DefaultTimeout));
            await node.DisposeAsync();
        }

        Assert.Equal(last.Result, await StoreGroup.Read(group["n2"], "k"));
    }

    [Fact]
    public async Task Unusable_data_folder_exits_with_code_4()
    {
        await using var group = new StoreGroup();
        await File.WriteAllTextAsync(group["n1"].Folder, "a file where a folder should be");
        group.StartNode(group["n1"]);

        Assert.Equal(4, await group["n1"].Process.WaitForExit(Polling.DefaultTimeout));
    }

    /// <summary>Starts the group, and returns its only member on SQLite, whose start takes several times as long.</summary>
    private static async Task<StoreNode> StartWithOneOnSqlite(StoreGroup group)
    {
        group.StartNode(group["n1"], "--journal", "sqlite");
        group.StartNode(group["n2"]);
        group.StartNode(group["n3"]);
        await group.AwaitLeader(group.Nodes);
        return group["n1"];
    }

    private static void Restore(Dictionary<string, byte[]> files)
    {
        foreach (var (file, content) in files)
            File.WriteAllBytes(file, content);
    }

    /// <summary>Corrupts all pages but the first, so that the file still opens as a database.</summary>
    private static void CorruptPages(string database)
    {
        Run(database, "PRAGMA wal_checkpoint(TRUNCATE)", command => command.ExecuteNonQuery());
        using var file = File.OpenWrite(database);
        file.Position = PageBytes;
        file.Write(Enumerable.Repeat((byte)'?', (int)file.Length - PageBytes).ToArray());
    }

    private static void ExpectOutput(StoreNode node, string words) =>
        Assert.Contains(node.Process.Output, line => line.Contains(words, StringComparison.Ordinal));

    private static string JournalOf(StoreNode node) => Path.Combine(node.Folder, "journal.db");

    private static string SnapshotsOf(StoreNode node) => Path.Combine(node.Folder, "snapshots.db");

    private static long Number(string file, string query) => Run(file, query, command => command.ExecuteScalar() as long? ?? 0);

    private static T Run<T>(string file, string statement, Func<SqliteCommand, T> run)
    {
        using var connection = new SqliteConnection($"Data Source={file};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = statement;
        return run(command);
    }
}
