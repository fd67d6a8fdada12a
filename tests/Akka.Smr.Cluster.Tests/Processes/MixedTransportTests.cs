using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Tests a group in which some nodes use DotNetty and others the socket transport, as during a changeover.</summary>
[Collection(TestCollections.IdleProcesses)]
public sealed class MixedTransportTests
{
    private const string DotNetty =
        "akka.remote.dot-netty.tcp.transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote\"";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task Mixed_group_stays_linearizable_when_its_leader_is_killed_and_returns_on_the_other_transport(bool usesTls)
    {
        using var tls = usesTls ? new SelfSigned() : null;
        var common = $"akka.loglevel = INFO\n{tls?.Configuration}\n";
        using var sockets = new TemporaryFile(common);
        using var dotNetty = new TemporaryFile(common + DotNetty);
        await using var group = new StoreGroup();
        StartOnDotNetty(group["n1"]);
        group.StartNode(group["n2"], "--config", sockets.Path);
        group.StartNode(group["n3"], "--config", sockets.Path);
        await group.MakeLeader(group["n2"]);
        Assert.Equal([false, true, true], group.Nodes.Select(UsesSockets));
        await using var load = new Load([.. group.Nodes]);
        await load.AwaitProgress(50);

        // The remaining majority has one node of each transport.
        await group["n2"].Process.Kill();
        await load.AwaitProgress(50);
        StartOnDotNetty(group["n2"]);

        await load.Verify();
        await group.AwaitLeader(group.Nodes);
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
        Assert.Equal([false, false, true], group.Nodes.Select(UsesSockets));

        // DotNetty terminates a node whose handshake is interrupted because the peer is just starting or stopping.
        void StartOnDotNetty(StoreNode node)
        {
            node.ToleratedExitMessage = "TLS handshake failed";
            group.StartNode(node, "--config", dotNetty.Path);
        }
    }

    private static bool UsesSockets(StoreNode node) =>
        node.Process.Output.Any(line => line.Contains("The socket transport listens", StringComparison.Ordinal));
}
