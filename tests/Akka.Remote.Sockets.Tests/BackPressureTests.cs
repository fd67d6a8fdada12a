namespace Akka.Remote.Sockets.Tests;

/// <summary>Tests writers whose peer does not read, or reads more slowly.</summary>
public sealed class BackPressureTests
{
    private const int QueueBytes = 100_000;
    private const int PayloadBytes = 10_000;

    // Far more than the queue and the buffers of the operating system hold together.
    private const int MaxFrames = 5000;

    // Every peer with a queue counts as stalled.
    private static readonly string Settings = $"sockets.send-queue-size = {QueueBytes}b, sockets.send-stall-timeout = 0 s";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Full_queue_refuses_writes_until_the_peer_reads_and_loses_no_accepted_frame(bool usesTls)
    {
        using var certificate = usesTls ? new Certificate() : null;
        await using var node = await BareTransport.Start(Settings + certificate?.Settings);
        var (client, unread) = (await node.Connect(node.Address), await node.NextHandle());

        var accepted = Fill(client);

        // The loop still serves other connections.
        await (await node.Connect(node.Address)).AssertDelivers(await node.Accept());
        var server = new Link(unread);
        await Waiting.Until("the queue has room", () => client.Write(Frame(accepted)));
        for (var number = 0; number <= accepted; number++)
            Assert.Equal(Frame(number), await server.Read());
    }

    [Fact]
    public async Task Peer_that_has_not_stalled_is_refused_only_at_sixteen_times_the_queue_size()
    {
        await using var node = await BareTransport.Start(
            $"{Settings}, sockets.send-stall-timeout = 1 d, send-buffer-size = 32000b, receive-buffer-size = 32000b");
        var (client, unread) = (await node.Connect(node.Address), await node.NextHandle());

        var accepted = Fill(client, 16 * QueueBytes);

        var server = new Link(unread);
        for (var number = 0; number < accepted; number++)
            Assert.Equal(Frame(number), await server.Read());
    }

    [Fact]
    public async Task Peer_that_stops_reading_is_refused_after_the_stall_timeout()
    {
        await using var node = await BareTransport.Start($"{Settings}, sockets.send-stall-timeout = 200 ms", closeTimeout: "100 ms");
        using var stalled = await node.Dial();
        var link = await node.Accept();
        var channel = ((Connections.Connection)link.Handle).Channel;

        await Waiting.Until("a write is refused", () =>
        {
            while (link.QueuedBytes < 2 * QueueBytes)
            {
                if (!link.Write(Frame(0)))
                    return true;
            }

            return !channel.HasRoom;
        });
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Close_delivers_the_queue_first(bool usesTls, bool byShutdown)
    {
        using var certificate = usesTls ? new Certificate() : null;
        await using var receiver = await BareTransport.Start(certificate?.Settings ?? "");
        await using var sender = await BareTransport.Start(
            $"{Settings}, sockets.send-queue-size = 4 MiB" + certificate?.Settings);
        var (client, unread) = (await sender.Connect(receiver.Address), await receiver.NextHandle());
        var accepted = Fill(client, 4 << 20);

        if (byShutdown)
            _ = sender.Transport.Shutdown();
        else
            client.Close();

        var server = new Link(unread);
        for (var number = 0; number < accepted; number++)
            Assert.Equal(Frame(number), await server.Read());
        await server.AssertClosed();
        await client.AssertClosed();
    }

    [Fact]
    public async Task Shutdown_gives_up_on_a_peer_that_does_not_read()
    {
        await using var server = await BareTransport.Start(Settings, closeTimeout: "100 ms");
        using var stalled = await server.Dial();
        var link = await server.Accept();
        Fill(link);

        await server.Transport.Shutdown().WaitAsync(Waiting.Limit);

        await link.AssertClosed();
    }

    [Fact]
    public async Task Peer_that_closes_while_the_queue_is_full_is_reported()
    {
        await using var server = await BareTransport.Start(Settings);
        using var stalled = await server.Dial();
        var link = await server.Accept();
        Fill(link);

        stalled.Close();

        await link.AssertClosed();
        Assert.Equal(0, link.QueuedBytes);
    }

    [Theory]
    [InlineData(false, "on")]
    [InlineData(false, "off")]
    [InlineData(true, "on")]
    public async Task Concurrent_writers_in_both_directions_each_keep_their_order(bool usesTls, string batching)
    {
        const int Frames = 5000;
        using var certificate = usesTls ? new Certificate() : null;
        await using var node = await BareTransport.Start(
            $"{Settings}, sockets.io-threads = 2, batching.enabled = {batching}" + certificate?.Settings);
        Link[] links = [await node.Connect(node.Address), await node.Accept()];

        await Task.WhenAll(links.SelectMany(link => new[] { Task.Run(() => Write(link, 0)), Task.Run(() => Write(link, 1)), Read(link) }));

        static async Task Write(Link link, byte writer)
        {
            for (var number = 0; number < Frames; number++)
            {
                byte[] frame = [writer, .. BitConverter.GetBytes(number), .. new byte[number % 500 == 0 ? 40_000 : 0]];
                if (!link.Write(frame))
                    await Waiting.Until("the queue has room", () => link.Write(frame));
            }
        }

        static async Task Read(Link link)
        {
            for (var next = new int[2]; next.Sum() < 2 * Frames;)
            {
                var frame = await link.Read();
                Assert.Equal(next[frame[0]]++, BitConverter.ToInt32(frame, 1));
            }
        }
    }

    private static byte[] Frame(int number) => [.. BitConverter.GetBytes(number), .. new byte[PayloadBytes - sizeof(int)]];

    /// <summary>Writes until a write is refused, and returns the number of accepted frames.</summary>
    private static int Fill(Link link, int queueBytes = QueueBytes)
    {
        const int Overhead = 100;
        var accepted = 0;
        while (link.Write(Frame(accepted)))
        {
            Assert.InRange(link.QueuedBytes, 0, queueBytes + PayloadBytes + Overhead);
            Assert.InRange(++accepted, 0, MaxFrames);
        }

        Assert.InRange(accepted, queueBytes / (PayloadBytes + Overhead), MaxFrames);
        return accepted;
    }
}
