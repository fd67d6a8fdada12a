using System.Net.Sockets;
using Akka.Remote.Transport;

namespace Akka.Remote.Sockets.Tests;

/// <summary>Tests how connections open and close, and how they treat bad input.</summary>
public sealed class ConnectionTests
{
    [Fact]
    public async Task Oversized_frame_closes_only_its_connection_and_is_logged()
    {
        await using var server = await BareTransport.Start();
        using var good = await server.Dial();
        var ofGood = await server.Accept();
        using var bad = await server.Dial();
        var ofBad = await server.Accept();

        await bad.SendAsync("\u0001\0\0\0xGET / HTTP/1.1\r\n\r\n"u8.ToArray());

        Assert.Equal("x"u8.ToArray(), await ofBad.Read());
        await ofBad.AssertClosed();
        await bad.ReadToEnd();
        Assert.Contains("maximum-frame-size is 128000 bytes", await server.Warnings.Next());
        await good.SendAsync(new byte[] { 1, 0, 0, 0, 7 });
        Assert.Equal([7], await ofGood.Read());
    }

    [Fact]
    public async Task Largest_frame_is_delivered_and_a_larger_one_cannot_be_written()
    {
        await using var node = await BareTransport.Start("maximum-frame-size = 4000000b");
        var (client, server) = (await node.Connect(node.Address), await node.Accept());

        Assert.Throws<ArgumentException>(() => client.Write(new byte[3_999_997]));
        Assert.True(client.Write(new byte[3_999_996]));

        Assert.Equal(3_999_996, (await server.Read()).Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Connection_that_ends_inside_a_frame_delivers_nothing_of_it(bool resets)
    {
        await using var server = await BareTransport.Start();
        using var client = await server.Dial();
        var link = await server.Accept();

        await client.SendAsync(new byte[] { 5, 0, 0, 0, 1, 2 });
        client.LingerState = new LingerOption(resets, 0);
        client.Close();

        await link.AssertClosed();
        Assert.False(link.Write(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Frames_and_the_close_wait_for_the_listener(bool usesTls)
    {
        using var certificate = usesTls ? new Certificate() : null;
        await using var node = await BareTransport.Start(certificate?.Settings ?? "");
        var (client, handle) = (await node.Connect(node.Address), await node.NextHandle());
        Assert.True(client.Write(1));
        client.Close();

        // The loop has had the chance to read the first connection when it has served a later one.
        await (await node.Connect(node.Address)).AssertDelivers(await node.Accept());
        var server = new Link(handle);

        Assert.Equal([1], await server.Read());
        await server.AssertClosed();
        await client.AssertClosed();
    }

    [Fact]
    public async Task Connection_that_gets_no_listener_is_closed_after_the_connection_timeout()
    {
        await using var server = await BareTransport.Start("connection-timeout = 100 ms");
        using var client = await server.Dial();

        Assert.Equal(0, await client.ReadToEnd());
    }

    [Fact]
    public async Task Connection_with_a_listener_outlives_the_connection_timeout()
    {
        await using var server = await BareTransport.Start("connection-timeout = 2 s");
        var accepted = server.AcceptOnArrival();
        using var client = await server.Dial();
        var link = await accepted;

        // The timeout has passed when a later connection without a listener is closed.
        using var later = await server.Dial();
        await later.ReadToEnd();

        await client.SendAsync(new byte[] { 1, 0, 0, 0, 7 });
        Assert.Equal([7], await link.Read());
    }

    [Fact]
    public async Task Connections_above_the_inbound_limit_are_closed_until_one_ends()
    {
        await using var server = await BareTransport.Start("sockets.max-inbound-connections = 1");
        using var first = await server.Dial();
        var link = await server.Accept();

        using var refused = await server.Dial();
        await refused.ReadToEnd();
        Assert.False(server.HasAccepted);
        Assert.Contains("max-inbound-connections", await server.Warnings.Next());

        first.Close();
        await link.AssertClosed();
        using var next = await server.Dial();
        await server.Accept();
    }

    [Fact]
    public async Task Connecting_to_a_port_without_a_listener_fails_with_the_address()
    {
        await using var client = await BareTransport.Start("connection-timeout = 5 s");
        using var closed = RawSockets.Bind();

        var failure = await Assert.ThrowsAsync<InvalidAssociationException>(() => client.Associate(RawSockets.AddressOf(closed)));

        Assert.StartsWith($"Cannot connect to {RawSockets.AddressOf(closed)}: ", failure.Message);
    }

    [Fact]
    public async Task Connecting_to_a_host_name_that_is_too_long_fails_as_an_invalid_association()
    {
        await using var client = await BareTransport.Start();

        await Assert.ThrowsAsync<InvalidAssociationException>(() => client.Associate(client.Address.WithHost(new string('a', 300))));
    }

    [Fact]
    public async Task Connecting_to_a_silent_port_fails_after_the_connection_timeout()
    {
        await using var client = await BareTransport.Start("connection-timeout = 200 ms");
        using var silent = RawSockets.Bind();
        silent.Listen(1);

        // Once the backlog is full, the operating system ignores further attempts. Windows refuses them after retries.
        var failure = await Assert.ThrowsAsync<InvalidAssociationException>(async () =>
        {
            for (var attempt = 0; attempt < 300; attempt++)
                await client.Associate(RawSockets.AddressOf(silent));
        });

        Assert.Contains("no answer within connection-timeout", failure.Message);
    }

    [Fact]
    public async Task Shutdown_closes_the_connections_and_frees_the_port()
    {
        await using var server = await BareTransport.Start($"port = {FreePorts.Take(1)[0]}");
        await using var client = await BareTransport.Start();
        var (outbound, inbound) = (await client.Connect(server.Address), await server.Accept());

        Assert.True(await server.Transport.Shutdown().WaitAsync(Waiting.Limit));

        await outbound.AssertClosed();
        await inbound.AssertClosed();
        var failure = await Assert.ThrowsAsync<InvalidAssociationException>(() => server.Associate(client.Address));
        Assert.Contains("the transport has stopped", failure.Message);
        await using var successor = await BareTransport.Start($"port = {server.Address.Port}");
        await (await client.Connect(server.Address)).AssertDelivers(await successor.Accept());
    }

    /// <summary>An application that blocks the thread pool must not delay heartbeats.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Frames_are_delivered_on_the_configured_number_of_dedicated_threads(bool usesTls)
    {
        using var certificate = usesTls ? new Certificate() : null;
        await using var server = await BareTransport.Start("sockets.io-threads = 3" + certificate?.Settings);
        await using var client = await BareTransport.Start(certificate?.Settings ?? "");
        HashSet<string?> threads = [];

        for (var i = 0; i < 4; i++)
        {
            var (outbound, inbound) = (await client.Connect(server.Address), await server.Accept());

            // With TLS, the first frames may arrive while the thread of the handshake is still reading.
            await Waiting.Until("a frame arrives off the thread pool", async () =>
            {
                await outbound.AssertDelivers(inbound);
                return !inbound.Thread!.IsThreadPoolThread;
            });
            threads.Add(inbound.Thread!.Name);
        }

        Assert.Equal(["akka-sockets-1", "akka-sockets-2", "akka-sockets-3"], threads.Order(StringComparer.Ordinal));
    }
}
