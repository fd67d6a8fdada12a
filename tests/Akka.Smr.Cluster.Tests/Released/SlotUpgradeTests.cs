using System.Text;
using Npgsql;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Upgrades and rolls back groups and regions on slots in PostgreSQL, as real processes.</summary>
[Collection(nameof(BusyReleases))]
public sealed class SlotUpgradeTests(ITestOutputHelper output) : IDisposable
{
    /// <summary>Two groups and two regions have three each.</summary>
    private const int Slots = 12;

    private readonly string _schema = $"upgrade_{Guid.NewGuid():N}";
    private ApplicationNode[] _nodes = [];
    private string _plugins = "";
    private int _rounds;

    private string Connection => $"{PostgreSqlServer.ConnectionString};Search Path={_schema};Maximum Pool Size=16";

    /// <summary>
    /// Gives the journal another spelling of the schema. Harbor inserts its one argument into the HOCON of both plugins, the snapshot
    /// store's last. So this ends that section, sets the journal's string again, and opens a section for the rest of Harbor's line.
    /// </summary>
    private string TwoSpellings =>
        $"{Connection}\" }} }}, journal.sql.connection-string = \"{Connection};Search Path={_schema.ToUpperInvariant()}\", "
        + "unused { section { key = \"";

    public void Dispose() => Query($"DROP SCHEMA IF EXISTS {_schema} CASCADE");

    [PostgreSqlFact]
    [Trait("Category", "Long")]
    public Task Cluster_on_slots_is_upgraded_under_a_hold_rolled_back_and_raised_to_level_11_with_every_command_once() =>
        UpgradeAndRollBack(Connection, releasedClaim: "claim 2");

    [PostgreSqlFact]
    [Trait("Category", "Long")]
    public Task Cluster_with_differently_spelled_connection_strings_gets_writers_in_each_upgrade_with_every_command_once() =>
        UpgradeAndRollBack(TwoSpellings, releasedClaim: "claim 1");

    /// <param name="plugins">The connection string of the plugins.</param>
    /// <param name="releasedClaim">The format of the released version's claims. Only <c>claim 2</c> has a writer.</param>
    private async Task UpgradeAndRollBack(string plugins, string releasedClaim)
    {
        _plugins = plugins;
        Query($"CREATE SCHEMA {_schema}");
        using var folder = new TemporaryFolder();
        using var released = new ReleasedVersion(TestProgram.Harbor);
        var ports = FreePorts.Take(3);
        await using ApplicationNode n1 = NewNode(1), n2 = NewNode(2), n3 = NewNode(3);
        _nodes = [n1, n2, n3];
        foreach (var node in _nodes)
            node.Start(released.Program);
        await RunOnAll($"start off {_plugins}");
        await RunOnAll("join");
        await Write(n1);
        await AwaitLevelAndClaims(ReleasedVersion.PreviousLevel, releasedClaim);

        await Roll(TestProgram.Harbor.Current, ReleasedVersion.Hold);
        await AwaitLevelAndClaims(ReleasedVersion.PreviousLevel);
        await n1.Run($"purge {_rounds}");
        await Write(n2);

        // The released version retries the work that the current one has set aside, and purges that version's erasures.
        await Roll(released.Program, ReleasedVersion.Hold);
        await AwaitLevelAndClaims(ReleasedVersion.PreviousLevel, releasedClaim);
        await n1.Run($"repair {_rounds}");
        await n1.Run($"purge {_rounds}");

        await Roll(TestProgram.Harbor.Current, "off");
        await AwaitLevelAndClaims(ReleasedVersion.CurrentLevel);

        // The successors read only what the writers have stored.
        await Task.WhenAll(_nodes.Select(static node => node.Run("shut-down")));
        await RunOnAll($"start off {_plugins}");
        await RunOnAll("join");
        await Write(n1);
        await n1.Run($"repair {_rounds}");

        ApplicationNode NewNode(int number) => new(folder.Path, ports, number) { Log = output };
    }

    private async Task Roll(FileInfo program, string hold)
    {
        foreach (var node in _nodes)
        {
            await UnderLoad(node, node.Run("shut-down"));
            node.Start(program);
            await node.Run($"start {hold} {_plugins}");
            await UnderLoad(node, node.Run("join"));
        }
    }

    private async Task AwaitLevelAndClaims(int level, string format = "claim 2")
    {
        await Polling.Until($"all replicas are at level {level}", Levels, levels => levels.All(one => one == $"{level}"));
        await Polling.Until(
            $"all slots have a {format}",
            () => NewestClaims().Count(claim => claim.Contains(format, StringComparison.Ordinal)) == Slots);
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
