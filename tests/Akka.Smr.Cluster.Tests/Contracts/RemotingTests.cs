using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Cluster.Tests.Deployments;
using Akka.Smr.Cluster.Tests.Processes;
using Bank;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Contracts;

/// <summary>
/// Pins undocumented behaviour of Akka.Remote that the plugin relies on or must tolerate. An Akka.NET version that changes it fails these
/// tests.
/// </summary>
[Collection(TestCollections.Systems)]
public sealed class RemotingTests
{
    /// <summary>
    /// This is why a killed leader is replaced long before Akka's failure detectors or an election timeout would trigger.
    /// </summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task Killed_process_causes_a_DisassociatedEvent_on_its_peers()
    {
        const string files = "group-in-hocon log three-nodes";
        await using var nodes = new DeployedNodes(files, "akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 10 m");
        nodes.StartNode(1);
        nodes.StartNode(2);
        using var nodeConfig = new TemporaryFile(nodes.NodeConfigOf(0));
        await using var process = StoreProcess.Bank([nodeConfig.Path, .. files.Split(' ').Select(DeployedNodes.PathOf)]);
        await Polling.Until("n1 takes part", async () => (await nodes.Client(1).TransferLeadership("n1")).IsDone, leads => leads);
        var disassociated = new TaskCompletionSource<Address>(TaskCreationOptions.RunContinuationsAsynchronously);
        var system = nodes.Systems[1]!;
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(disassociated))), typeof(DisassociatedEvent));

        await process.Kill();

        Assert.Equal(nodes.AddressOf(0), (await disassociated.Task.WaitAsync(Polling.DefaultTimeout)).ToString());
    }

    /// <summary>
    /// This is why a node that uses TLS needs a process supervisor; see <c>hocon/tls.conf</c>. The group stays available.
    /// </summary>
    [Fact]
    [Hazard(69)]
    public async Task Failed_TLS_handshake_terminates_only_the_connecting_system()
    {
        using var tls = new SelfSigned();
        await using var nodes = await DeployedNodes.Start("tls sqlite three-nodes", tls.Certificate);
        Assert.True((await nodes.Client(0).Execute<Balance>(new Deposit(1))).IsDone);
        using var closing = new TcpListener(IPAddress.Loopback, 0);
        closing.Start();
        var dialled = nodes.Systems[0]!;

        dialled.ActorSelection($"akka.ssl.tcp://bank@{closing.LocalEndpoint}/user/nobody").Tell("hello");
        using (await closing.AcceptSocketAsync())
        {
            // Accept the connection and close it immediately.
        }

        await dialled.WhenTerminated.WaitAsync(Polling.DefaultTimeout);
        Assert.Equal("TlsHandshakeFailureReason", CoordinatedShutdown.Get(dialled).ShutdownReason.GetType().Name);
        nodes.Systems[0] = null;
        await nodes.AwaitLeader();
        Assert.Equal(2, (await nodes.Client(1).Execute<Balance>(new Deposit(1))).Value?.Value);
        nodes.StartNode(0);
        await nodes.AwaitLeader();
        Assert.Equal(2, (await nodes.Client(0).Query<Balance>(new GetBalance())).Value?.Value);
    }

    private sealed class Listener(TaskCompletionSource<Address> disassociated) : UntypedActor
    {
        protected override void OnReceive(object message) => disassociated.TrySetResult(((DisassociatedEvent)message).RemoteAddress);
    }
}
