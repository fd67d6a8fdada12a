using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Sockets;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Clones;

/// <summary>Tests real connections to a name whose DNS record points to another node at first. A relay stands for that name.</summary>
[Hazard(100)]
[Trait("Category", "Slow")]
[Trait("Clock", "Real")]
public sealed class MisdirectedConnectionTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly List<ActorSystem> _systems = [];

    [Theory]
    [InlineData(false, true)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public async Task Connection_to_another_node_is_closed_and_the_next_reaches_the_intended_one(bool usesSockets, bool wrongNodeChecks)
    {
        var ports = FreePorts.Take(2);
        using var relay = new TcpListener(IPAddress.Loopback, 0);
        relay.Start();
        var advertised = ((IPEndPoint)relay.LocalEndpoint).Port;
        var caller = Start(usesSockets, "port = 0");
        Start(usesSockets, $"port = {ports[0]}" + (wrongNodeChecks ? "" : "\napplied-adapters = []"));
        Start(usesSockets, $"port = {ports[1]}, public-port = {advertised}");
        var guardian = caller.ActorSelection($"akka.tcp://dns@127.0.0.1:{advertised}/user");
        guardian.Tell(new Identify(0), ActorRefs.NoSender);

        await Relay(relay, ports[0]).WaitAsync(WaitTimeout);
        _ = Relay(relay, ports[1]);

        while (!await Answers(guardian))
            Assert.True(caller.Uptime < 2 * WaitTimeout, "The intended node was not reached.");
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(static system => system.Terminate()));

    private static async Task<bool> Answers(ActorSelection actor)
    {
        try
        {
            await actor.ResolveOne(TimeSpan.FromMilliseconds(500));
            return true;
        }
        catch (ActorNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Relays the next connection to a port, and completes when either side has closed it.</summary>
    private static async Task Relay(TcpListener relay, int port)
    {
        using var client = await relay.AcceptTcpClientAsync();
        using var server = new TcpClient();
        await server.ConnectAsync(IPAddress.Loopback, port);
        var (from, to) = (client.GetStream(), server.GetStream());
        await Task.WhenAny(from.CopyToAsync(to), to.CopyToAsync(from));
    }

    private ActorSystem Start(bool usesSockets, string transport)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp {
              hostname = "127.0.0.1"
              {{transport}}
            }
            """).WithFallback(SmrDefaults.Config);
        _systems.Add(ActorSystem.Create("dns", usesSockets ? SocketTransport.Selection.WithFallback(config) : config));
        return _systems[^1];
    }
}
