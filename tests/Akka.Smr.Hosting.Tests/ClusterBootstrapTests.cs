using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Http.Dsl;
using Akka.Management;
using Akka.Management.Cluster.Bootstrap;
using Akka.Management.Dsl;
using Ceen.Httpd;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests applications that form their Akka.Cluster with Akka.Management's Cluster Bootstrap.</summary>
[Trait("Category", "Slow")]
public sealed class ClusterBootstrapTests : IDisposable
{
    private readonly int _port = TakePort();
    private readonly CancellationTokenSource _stop = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Nodes_form_one_cluster_and_one_group(bool hasMemberList)
    {
        await using var hosts = new TestHosts(3);
        List<IHost> nodes = [];
        for (var node = 0; node < 3; node++)
            nodes.Add(await Start(hosts, node, hasMemberList));

        await Polling.Until("one cluster", () => nodes.TrueForAll(static host =>
            ClusterOf(host).State.Members.Count(static member => member.Status == MemberStatus.Up) == 3));
        await Task.WhenAll(nodes.Select(static host => host.UntilReady()));
        await nodes[0].Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout);
        Assert.Equal(new Balance(19), await nodes[2].Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout));

        // Leaving one by one would take several rounds of gossip each.
        await Task.WhenAll(nodes.Select(static host => host.StopAsync()));
    }

    /// <summary>Otherwise the group's leader and the node that Cluster Bootstrap chooses could each form a cluster.</summary>
    [Fact]
    public async Task Leader_forms_no_cluster_while_Cluster_Bootstrap_waits_for_contact_points()
    {
        await using var hosts = new TestHosts(1);
        var host = await Start(hosts, 0, hasMemberList: true, formsEarly: true);
        await host.UntilReady();

        // A second node has no Cluster Bootstrap and waits ten times as long, so the first would have formed its cluster by then.
        await using var others = new TestHosts(1);
        var control = await others.Start(0, akka => akka.WithClustering()
            .AddHocon("akka.smr.form-cluster-after = 2 s", HoconAddMode.Prepend)
            .WithReplicatedActor<Account>("accounts", options => (options.Members, options.InMemory) = (others.Members, true)));
        await Polling.Until("the second node has a cluster", () => ClusterOf(control).State.Members.Count == 1);

        Assert.Empty(ClusterOf(host).State.Members);
        Assert.False(ClusterOf(host).IsTerminated, "Cluster Bootstrap stops a node that it finds alone in a cluster.");
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    private static Akka.Cluster.Cluster ClusterOf(IHost host) => Akka.Cluster.Cluster.Get(host.System());

    /// <summary>Ceen.Httpd binds without SO_REUSEADDR, so it cannot use a port that an earlier test has left in TIME_WAIT.</summary>
    private static int TakePort()
    {
        var port = FreePorts.Take(1)[0];
        try
        {
            for (var node = 0; node < 3; node++)
            {
                using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.IP);
                probe.Bind(IPEndPoint.Parse($"127.0.0.{node + 1}:{port}"));
            }

            return port;
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return TakePort();
        }
    }

    /// <summary>Binds Akka.Management's own routes. It cannot do that itself with the version of Ceen.Httpd that is pinned here.</summary>
    private Task StartBootstrap(ActorSystem system, int node)
    {
        var server = new ServerConfig { Router = new AkkaRouter(system, AkkaManagement.Get(system).Routes()) };
        _ = HttpServer.ListenAsync(IPEndPoint.Parse($"127.0.0.{node + 1}:{_port}"), false, server, _stop.Token);
        return ClusterBootstrap.Get(system).Start();
    }

    private Task<IHost> Start(TestHosts hosts, int node, bool hasMemberList, bool formsEarly = false) => hosts.Start(node, akka => akka
        .WithClustering()
        .WithAkkaManagement($"127.0.0.{node + 1}", _port, $"127.0.0.{node + 1}", _port, autoStart: false)
        .WithClusterBootstrap(serviceName: "bank", requiredContactPoints: 3, autoStart: false)
        .StartActors((system, _) => StartBootstrap(system, node))
        .AddHocon(
            $$"""
            akka.discovery.method = config
            akka.discovery.config.services.bank.endpoints = ["127.0.0.1:{{_port}}", "127.0.0.2:{{_port}}", "127.0.0.3:{{_port}}"]
            akka.management.cluster.bootstrap.contact-point.probe-interval = 500 ms
            akka.management.cluster.bootstrap.contact-point-discovery.stable-margin = 1 s
            akka.cluster { gossip-interval = 200 ms, leader-actions-interval = 200 ms }
            akka.coordinated-shutdown.phases.cluster-leave.timeout = 1 s
            akka.smr.group.request-timeout = 60 s
            akka.smr.group.bootstrap-expect = {{(hasMemberList ? 0 : 3)}}
            akka.smr.form-cluster-after = {{(formsEarly ? "200 ms" : "10 s")}}
            """,
            HoconAddMode.Prepend)
        .WithReplicatedActor<Account>("accounts", options =>
            (options.Members, options.DataFolder) = (hasMemberList ? hosts.Members : null, hosts.FolderOf(node))));
}
