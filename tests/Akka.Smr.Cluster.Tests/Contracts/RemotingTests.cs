using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Cluster.Tests.Deployments;
using Akka.Smr.Cluster.Tests.Processes;
using Akka.Smr.Raft.Tests;
using Bank;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Contracts;

/// <summary>
/// Pins undocumented behaviour of Akka.Remote that the plugin relies on or must tolerate. An Akka.NET version that changes it fails these
/// tests.
/// </summary>
[Collection(Lanes.Systems)]
public sealed class RemotingTests
{
    /// <summary>
    /// This is why a killed leader is replaced long before Akka's failure detectors or an election timeout would trigger.
    /// </summary>
    [Fact]
    public async Task The_end_of_a_process_is_told_by_its_connections()
    {
        const string files = "group-in-hocon sqlite three-nodes";
        await using var nodes = new DeployedNodes(files, "akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 10 m");
        nodes.StartNode(1);
        nodes.StartNode(2);
        using var place = new TemporaryFile(nodes.PlaceOf(0));
        await using var process = StoreProcess.Bank([place.Path, .. files.Split(' ').Select(DeployedNodes.PathOf)]);
        await Patience.Until("n1 takes part", async () => (await nodes.Client(1).TransferLeadership("n1")).IsDone, leads => leads);
        var told = new TaskCompletionSource<Address>(TaskCreationOptions.RunContinuationsAsynchronously);
        var system = nodes.Systems[1]!;
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(told))), typeof(DisassociatedEvent));

        await process.Kill();

        Assert.Equal(nodes.AddressOf(0), (await told.Task.WaitAsync(Patience.Long)).ToString());
    }

    /// <summary>
    /// This is why a node that uses TLS needs a process supervisor; see <c>hocon/tls.conf</c>. The group stays available.
    /// </summary>
    [Fact]
    [Hazard(69)]
    public async Task A_tls_handshake_that_fails_ends_the_system_that_dialled_and_no_other()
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

        await dialled.WhenTerminated.WaitAsync(Patience.Long);
        Assert.Equal("TlsHandshakeFailureReason", CoordinatedShutdown.Get(dialled).ShutdownReason.GetType().Name);
        nodes.Systems[0] = null;
        await nodes.Agree();
        Assert.Equal(2, (await nodes.Client(1).Execute<Balance>(new Deposit(1))).Value?.Value);
        nodes.StartNode(0);
        await nodes.Agree();
        Assert.Equal(2, (await nodes.Client(0).Query<Balance>(new GetBalance())).Value?.Value);
    }

    private sealed class Listener(TaskCompletionSource<Address> told) : UntypedActor
    {
        protected override void OnReceive(object message) => told.TrySetResult(((DisassociatedEvent)message).RemoteAddress);
    }
}
