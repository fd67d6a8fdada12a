using Akka.Smr.Cluster.Tests.Processes;
using Bank;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Deployments;

/// <summary>
/// Checks that each combination of the files in <c>hocon/</c> that its README describes can execute commands. The combination with TLS is
/// in <see cref="Contracts.RemotingTests"/>.
/// </summary>
[Collection(TestCollections.Systems)]
public sealed class DeploymentTests
{
    /// <summary>The connection string of a PostgreSQL server, if one is available for tests.</summary>

    public static TheoryData<string> Combinations =>
    [
        "one-machine",
        "log one-machine",
        "log three-nodes",
        "sqlite one-machine",
        "hyperion sqlite three-nodes",
        "group-in-hocon fast-failover sqlite three-nodes",
        .. PostgreSqlServer.IsAvailable ? ["postgres three-nodes"] : Array.Empty<string>(),
    ];

    [Theory]
    [MemberData(nameof(Combinations))]
    [SoakData("sqlite three-nodes")]
    public async Task Write_on_one_node_is_readable_on_all(string files)
    {
        await using var nodes = await DeployedNodes.Start(files, ExtraConfigOf(files));

        for (var i = 0; i < nodes.Systems.Length; i++)
        {
            var written = await nodes.Client(i).Execute<Balance>(new Deposit(10));
            Assert.True(written.IsDone, written.Detail);
            Assert.Equal(10 * (i + 1), written.Value!.Value);
        }

        Assert.True((await nodes.Client(0).TakeSnapshot()).IsDone);
        for (var i = 0; i < nodes.Systems.Length; i++)
            Assert.Equal(10 * nodes.Systems.Length, (await nodes.Client(i).Query<Balance>(new GetBalance())).Value?.Value);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Leader_transfers_leadership_on_SIGTERM_and_exits_with_code_0()
    {
        const string files = "group-in-hocon sqlite three-nodes";
        await using var nodes = new DeployedNodes(files);
        nodes.StartNode(1);
        nodes.StartNode(2);
        using var nodeConfig = new TemporaryFile(nodes.NodeConfigOf(0));
        await using var process = StoreProcess.Bank([nodeConfig.Path, .. files.Split(' ').Select(DeployedNodes.PathOf)]);
        await Polling.Until("the process leads", () => Lead(nodes, "n1"), leads => leads);
        var before = await nodes.AwaitLeader();

        process.Terminate();

        Assert.Equal(0, await process.WaitForExit(Polling.DefaultTimeout));
        var after = await Polling.Until("another one leads", nodes.AwaitLeader, all => all.Leader != "n1");
        // Exactly one new term: the successor was elected by a leadership transfer, not after an election timeout.
        Assert.Equal(before.Term + 1, after.Term);
        Assert.True((await nodes.Client(1).Execute<Balance>(new Deposit(1))).IsDone);
    }

    private static async Task<bool> Lead(DeployedNodes nodes, string name) =>
        (await nodes.AwaitLeader()).Leader == name || (await nodes.Client(1).TransferLeadership(name)).IsDone;

    private static string ExtraConfigOf(string files) =>
        files.Contains("postgres", StringComparison.Ordinal)
            ? $"akka.persistence {{ journal.sql.connection-string = \"{PostgreSqlServer.ConnectionString}\", "
                + $"snapshot-store.sql.connection-string = \"{PostgreSqlServer.ConnectionString}\" }}"
            : "";
}
