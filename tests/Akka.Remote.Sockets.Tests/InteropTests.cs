using Akka.Actor;
using Akka.Event;

namespace Akka.Remote.Sockets.Tests;

/// <summary>Tests whole actor systems, with DotNetty at the other end.</summary>
[Trait("Category", "Slow")]
public sealed class InteropTests
{
    [Theory]
    [InlineData(Node.Sockets, Node.Sockets, false, "")]
    [InlineData(Node.Sockets, Node.DotNetty, false, "")]
    [InlineData(Node.DotNetty, Node.Sockets, false, "")]
    [InlineData(Node.Sockets, Node.DotNetty, false, "byte-order = big-endian")]
    [InlineData(Node.Sockets, Node.Sockets, true, "")]
    [InlineData(Node.Sockets, Node.DotNetty, true, "")]
    [InlineData(Node.DotNetty, Node.Sockets, true, "")]
    [InlineData(Node.Sockets, Node.DotNetty, true, "ssl.require-mutual-authentication = false")]
    [InlineData(Node.DotNetty, Node.Sockets, true, "ssl.require-mutual-authentication = false")]
    [InlineData(
        Node.Sockets, Node.Sockets, false, "send-buffer-size = 65536b, sockets { send-queue-size = 1024b, send-stall-timeout = 0 s }")]
    public async Task Messages_of_all_sizes_arrive_in_order(string from, string to, bool usesTls, string settings)
    {
        using var certificate = new Certificate();
        settings += usesTls ? certificate.Settings : "";
        await using var server = new Node(to, settings);
        await using var client = new Node(from, settings);
        var random = new Random(1);
        byte[][] messages = [.. Enumerable.Range(0, 300).Select(i => new byte[1 + random.Next(i % 10 == 0 ? 120_000 : 200)])];

        foreach (var message in messages)
        {
            random.NextBytes(message);
            client.Send(server, message);
        }

        foreach (var message in messages)
            Assert.True((await client.Replies.Next()).SequenceEqual(message));
        Assert.Equal(usesTls ? "akka.ssl.tcp" : "akka.tcp", server.Address.Protocol);
    }

    [Theory]
    [InlineData(Node.Sockets, Node.DotNetty)]
    [InlineData(Node.DotNetty, Node.Sockets)]
    public async Task Both_transports_use_the_same_DotNettySslSetup(string from, string to)
    {
        using Certificate ofClient = new(), ofServer = new();
        await using var server = new Node(to, "enable-ssl = true", ofServer.Trusting(ofClient));
        await using var client = new Node(from, "enable-ssl = true", ofClient.Trusting(ofServer));

        await client.AssertRoundTrip(server);
    }

    /// <summary>DotNetty closes the connection at a frame that exceeds its limit by one byte, which loses later messages.</summary>
    [Fact]
    public async Task Messages_around_the_frame_limit_are_delivered_or_dropped_without_closing_the_connection()
    {
        await using var server = new Node(Node.DotNetty, "maximum-frame-size = 32000b");
        await using var client = new Node(Node.Sockets, "maximum-frame-size = 32000b");

        for (var bytes = 31_750; bytes <= 32_000; bytes++)
            client.Send(server, new byte[bytes]);
        client.Send(server, [1]);

        Assert.Equal(31_750, (await client.Replies.Next()).Length);
        await client.Replies.Next(reply => reply is [1]);
        await client.Warnings.Next(line => line.Contains("Transient association error", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("hostname = localhost", "localhost")]
    [InlineData("hostname = \"\"", "0.0.0.0")]
    [InlineData("hostname = \"0.0.0.0\", public-hostname = \"127.0.0.1\"", "127.0.0.1")]
    public async Task Node_has_the_same_host_as_on_DotNetty_and_is_reachable_there(string settings, string host)
    {
        await using var sockets = new Node(Node.Sockets, settings);
        await using var dotNetty = new Node(Node.DotNetty, settings);
        await using var client = new Node(Node.Sockets);

        Assert.Equal((host, host), (dotNetty.Address.Host, sockets.Address.Host));
        await client.AssertRoundTrip(sockets);
        await dotNetty.AssertRoundTrip(sockets);
    }

    [IPv6Theory]
    [InlineData("hostname = \"0:0:0:0:0:0:0:1\"", "[::1]")]
    [InlineData("hostname = \"::\", public-hostname = \"127.0.0.1\"", "127.0.0.1")]
    public Task Node_on_IPv6_has_the_same_host_as_on_DotNetty_and_is_reachable_there(string settings, string host) =>
        Node_has_the_same_host_as_on_DotNetty_and_is_reachable_there(settings, host);

    [Theory]
    [InlineData(Node.Sockets)]
    [InlineData(Node.DotNetty)]
    public async Task Failed_TLS_handshake_is_logged_and_the_node_connects_once_the_peer_is_trusted(string peer)
    {
        using var certificate = new Certificate();
        var isTrusted = new TaskCompletionSource();
        await using var server = new Node(peer, certificate.Settings);
        await using var client = new Node(
            Node.Sockets, "enable-ssl = true", new(certificate.Value, false, true, (_, _, _, _, _) => isTrusted.Task.IsCompleted));

        client.Send(server, [1]);
        await client.Warnings.Next(line => line.Contains("The TLS handshake with", StringComparison.Ordinal));
        isTrusted.SetResult();

        await Waiting.Until("a message comes back", () =>
        {
            client.Send(server, [2]);
            return !client.Replies.IsEmpty;
        });
        Assert.Null(CoordinatedShutdown.Get(client.System).ShutdownReason);
    }

    [Theory]
    [InlineData(Node.Sockets, Node.DotNetty)]
    [InlineData(Node.DotNetty, Node.Sockets)]
    public async Task Node_notices_that_its_peer_has_stopped(string stays, string stops)
    {
        await using var first = new Node(stays);
        await using var second = new Node(stops);
        await first.AssertRoundTrip(second);
        var lost = new TaskCompletionSource<DisassociatedEvent>(TaskCreationOptions.RunContinuationsAsynchronously);
        first.System.EventStream.Subscribe<DisassociatedEvent>(first.System.ActorOf(Props.Create(() => new Watcher(lost))));

        await second.DisposeAsync();

        Assert.Equal(second.Address, (await lost.Task.WaitAsync(Waiting.Limit)).RemoteAddress);
    }

    private sealed class Watcher(TaskCompletionSource<DisassociatedEvent> lost) : UntypedActor
    {
        protected override void OnReceive(object message) => lost.TrySetResult((DisassociatedEvent)message);
    }
}
