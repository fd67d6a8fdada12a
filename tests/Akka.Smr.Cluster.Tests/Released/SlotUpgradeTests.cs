using System.Text;
using Npgsql;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Upgrades and rolls back a group and a region on slots in PostgreSQL, as real processes.</summary>
[Collection(TestCollections.IdleProcesses)]
public sealed class SlotUpgradeTests(ITestOutputHelper output) : IDisposable
{
    private const string Hold = "1.4.0";

    private readonly string _schema = $"upgrade_{Guid.NewGuid():N}";
    private ApplicationNode[] _nodes = [];
    private int _rounds;

    private string Connection => $"{PostgreSqlServer.ConnectionString};Search Path={_schema};Maximum Pool Size=8";

    public void Dispose() => Query($"DROP SCHEMA IF EXISTS {_schema} CASCADE");

    [PostgreSqlFact]
    [Trait("Category", "Long")]
    public async Task Cluster_on_slots_is_upgraded_under_a_hold_rolled_back_and_raised_to_level_10_with_every_command_once()
    {
        Query($"CREATE SCHEMA {_schema}");
        using var folder = new TemporaryFolder();
        using var released = new ReleasedVersion(TestProgram.Mall);
        var ports = FreePorts.Take(3);
        await using ApplicationNode n1 = NewNode(1), n2 = NewNode(2), n3 = NewNode(3);
        _nodes = [n1, n2, n3];
        foreach (var node in _nodes)
            node.Start(released.Program);
        await RunOnAll($"start off {Connection}");
        await RunOnAll("join");

        await Roll(TestProgram.Mall.Current, Hold);
        await Roll(released.Program, "off");

        Assert.All(await Levels(), static level => Assert.Equal($"{ReleasedVersion.PreviousLevel}", level));
        Assert.DoesNotContain(NewestClaims(), static claim => claim.Contains("claim 2", StringComparison.Ordinal));
        await Roll(TestProgram.Mall.Current, "off");
        await Polling.Until("all slots have writers", async () =>
        {
            await Write(_nodes[_rounds % 3]);
            return NewestClaims().Count(static claim => claim.Contains("claim 2", StringComparison.Ordinal));
        }, static withWriter => withWriter == 6);
        await Polling.Until(
            "all replicas are at level 10", Levels, static levels => levels.All(level => level == $"{ReleasedVersion.CurrentLevel}"));

        // The successors read only what the writers have stored.
        await Task.WhenAll(_nodes.Select(static node => node.Run("shut-down")));
        await RunOnAll($"start off {Connection}");
        await RunOnAll("join");
        await Write(n1);

        ApplicationNode NewNode(int number) => new(folder.Path, ports, number) { Log = output };
    }

    private async Task Roll(FileInfo program, string hold)
    {
        foreach (var node in _nodes)
        {
            await UnderLoad(node, node.Run("shut-down"));
            node.Start(program);
            await node.Run($"start {hold} {Connection}");
            await UnderLoad(node, node.Run("join"));
        }
    }

    /// <summary>Writes through the other two nodes in turn until a node's step is complete.</summary>
    private async Task UnderLoad(ApplicationNode busy, Task step)
    {
        do
        {
            await Write(_nodes.Where(node => node != busy).ElementAt(_rounds % 2));
        }
        while (!step.IsCompleted);
        await step;
    }

    private async Task Write(ApplicationNode node) => await node.Run($"write {++_rounds}");

    private Task<string[]> RunOnAll(string command) => Task.WhenAll(_nodes.Select(node => node.Run(command)));

    private async Task<string[]> Levels() => [.. (await RunOnAll("levels")).SelectMany(static reply => reply.Split(';'))];

    private List<string> NewestClaims() => Query("""
        SELECT DISTINCT ON (persistence_id) message FROM smr_slots WHERE persistence_id LIKE 'smr:=slot:%'
        ORDER BY persistence_id, sequence_number DESC
        """);

    private List<string> Query(string sql)
    {
        using var source = NpgsqlDataSource.Create(Connection);
        using var command = source.CreateCommand(sql);
        using var reader = command.ExecuteReader();
        List<string> rows = [];
        while (reader.Read())
            rows.Add(Encoding.Latin1.GetString(reader.GetFieldValue<byte[]>(0)));
        return rows;
    }
}
