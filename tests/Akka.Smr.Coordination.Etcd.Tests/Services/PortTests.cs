using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Sockets;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Observability;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

/// <summary>Tests the limit on the port's connections, and its separation from the peer port.</summary>
public sealed class PortTests
{
    [Fact]
    public async Task Connection_past_the_limit_is_closed_and_logged_until_another_ends()
    {
        await using var node = new EtcdNode("max-connections = 1");
        var logged = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        AuditTrail.Of(node.System).Write = (_, line) => logged.TrySetResult(line);
        using (var first = new ApiClient(node.Server.Address))
        {
            await first.Run("kv/put {'key':`a`}");
            using var second = new TcpClient();
            await second.ConnectAsync(node.Server.Address.Host, node.Server.Address.Port);

            Assert.Equal(0, await second.Client.ReceiveAsync(new byte[1]).WaitAsync(Polling.DefaultTimeout));
            var line = await logged.Task.WaitAsync(Polling.DefaultTimeout);
            Assert.EndsWith("max-connections = 1 is reached", line, StringComparison.Ordinal);
            await first.Run("kv/put {'key':`b`}");
        }

        using var next = new ApiClient(node.Server.Address);
        await Polling.Until("the place is free", () => Record.ExceptionAsync(() => next.Run("kv/put {'key':`c`}")), static e => e is null);
    }

    [Theory]
    [InlineData("DotNetty", true)]
    [InlineData("sockets", true)]
    [InlineData("sockets with named authorities", true)]
    [InlineData("sockets", false)]
    public async Task Authority_of_the_nodes_is_refused_for_clients(string transport, bool isShared)
    {
        using TestCertificateAuthority nodes = new(), clients = new();
        nodes.WriteNodeFolder();
        var config = ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, enable-ssl = on, ssl.certificate.path = {{nodes.Quoted("node")}} }
              {{(transport.Contains(' ') ? $"remote.dot-netty.tcp.sockets.trusted-authorities = {nodes.Quoted("authority.pem")}" : "")}}
              persistence { journal.plugin = akka.persistence.journal.inmem, snapshot-store.plugin = akka.persistence.snapshot-store.inmem }
              smr.group { allow-volatile-journal = on, members = ["n1=akka.ssl.tcp://served@127.0.0.1:1"] }
              smr.coordination.etcd { port = 0, tls { certificate = {{nodes.Quoted("node.pem")}}, key = {{nodes.Quoted("node.key")}} } }
              smr.coordination.etcd.tls.client-authorities = {{(isShared ? nodes : clients).Quoted("authority.pem")}}
            }
            """).WithFallback(SmrDefaults.Config);
        var system = ActorSystem.Create("served", transport == "DotNetty" ? config : SocketTransport.Selection.WithFallback(config));

        var failure = Record.Exception(() => EtcdServer.Get(system));

        await system.Terminate();
        var isRefused = $"{failure}".Contains("has an authority of the nodes", StringComparison.Ordinal);
        Assert.True(isShared ? isRefused : failure is null, $"{failure}");
    }
}
