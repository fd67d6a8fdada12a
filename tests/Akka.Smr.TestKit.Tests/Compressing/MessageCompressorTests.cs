using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Serialization;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Compressing;

/// <summary>Tests which messages one node compresses for another, over the real Akka.Remote stack.</summary>
public sealed class MessageCompressorTests
{
    private const int FrameBytes = 32_000;
    private const string Recipient = "smr-replica-a";

    private static readonly TimeSpan While = TimeSpan.FromSeconds(3);

    // It fits in a frame only when compressed.
    private static readonly byte[] Oversized = Text(FrameBytes + 1);

    private readonly List<object> _received = [];
    private SimulatedWorld _world = null!;
    private CompressionMeter _meter = null!;

    private MessageCompressor Compressor => MessageCompressor.Of(_world["n1"].System);

    private IActorRef Peer =>
        ((ExtendedActorSystem)_world["n1"].System).Provider.ResolveActorRef($"{SimulatedGroup.AddressOf("n2")}/system/{Recipient}");

    [Fact]
    public void Peer_gets_compressed_messages_only_while_its_version_reads_them() => Run(() =>
    {
        foreach (var reads in new[] { false, true, false, true })
        {
            StartPeer(reads);
            Assert.False(IsCompressed(Text(5000)));
            Assert.Equal(5000, _meter.Skipped("n1", "snapshot", "unsupported"));

            Assert.Equal(reads, IsCompressed(Text(5000)));
        }
    });

    [Fact]
    public void Peer_that_is_rolled_back_during_a_power_cut_gets_plain_messages_again() => Run(() =>
    {
        Negotiate();

        // The sender learns of the restart only when the new process resets its connection.
        _world["n2"].Crash();
        Listen(_world["n2"].Start());
        Send(Text(5000));
        _world.RunFor(While);

        Assert.False(IsCompressed(Text(5000)));
        Assert.False(IsCompressed(Text(5000)));
    });

    [Fact]
    public void Reply_to_a_probe_from_before_a_disconnect_is_ignored() => Run(() =>
    {
        StartPeer(reads: false);
        IsCompressed(Text(5000));
        StartPeer(reads: false);
        IsCompressed(Text(5000));

        Compressor.Confirm(Peer.Path.Address, probeId: 1);
        Assert.False(IsCompressed(Text(5000)));

        Compressor.Confirm(Peer.Path.Address, probeId: 2);
        Assert.True(IsCompressed(Text(5000)));
    });

    [Fact]
    public void Peer_that_loads_the_extension_late_is_probed_again() => Run(() =>
    {
        StartPeer(reads: false);
        IsCompressed(Text(5000));

        Smr.Get(_world["n2"].System);
        _world.RunFor(While);
        IsCompressed(Text(5000));

        Assert.True(IsCompressed(Text(5000)));
    });

    [Theory]
    [InlineData("", 1024)]
    [InlineData("akka.smr.compression-min-bytes = 3000", 3000)]
    public void Message_below_the_threshold_stays_plain(string settings, int threshold) => Run(
        () =>
        {
            Negotiate();

            Assert.False(IsCompressed(Text(threshold - 1)));
            Assert.True(IsCompressed(Text(threshold)));
        },
        settings);

    [Theory]
    [InlineData("auto", false, "Snapshot Tables Feed")]
    [InlineData("auto", true, "Entries Events Snapshot Tables Feed")]
    [InlineData("on", false, "Entries Events Snapshot Tables Feed")]
    [InlineData("off", true, "")]
    public void Mode_and_distance_select_the_compressed_traffic(string mode, bool isDistant, string expected) => Run(
        () =>
        {
            StartPeer(reads: true);
            IsCompressed(Text(5000));
            Compressor.MarkDistant(isDistant ? Peer.Path.Address : Address.Parse(SimulatedGroup.AddressOf("n3")));

            var compressed = Enum.GetValues<Traffic>().Except([Traffic.Standby]).Where(traffic => IsCompressed(Text(5000), traffic));

            Assert.Equal(expected, string.Join(' ', compressed));
        },
        $"akka.smr.compression = {mode}");

    [Theory]
    [InlineData("auto", 5000, 1)]
    [InlineData("auto", 500, 0)]
    [InlineData("off", 5000, 0)]
    public void Message_for_a_standby_is_compressed_without_a_probe(string mode, int bytes, int expected) => Run(
        () =>
        {
            StartPeer(reads: true);

            Compressor.TellCompressed(Peer, Page(Text(bytes)), ActorRefs.NoSender);

            _world.RunFor(While);
            AssertReceived(Text(bytes));
            Assert.Equal(expected, _meter.Messages);
        },
        $"akka.smr.compression = {mode}");

    [Fact]
    public void Node_with_compression_off_still_reads_compressed_messages() => Run(Negotiate, ofPeer: "akka.smr.compression = off");

    [Fact]
    public void Incompressible_data_is_sent_plain_and_backs_off_only_its_own_traffic() => Run(() =>
    {
        Negotiate();
        var noise = new byte[5000];
        new Random(1).NextBytes(noise);

        // The attempts are followed by 1, 2, 4 and so on skipped messages, up to the limit. The last one here is the eighth.
        for (var i = 0; i < 8 + 1 + 2 + 4 + 8 + 16 + 32 + 64; i++)
            Assert.False(IsCompressed(noise));
        Assert.InRange(_meter.Skipped("incompressible"), 5000, 5100);

        Assert.True(IsCompressed(Text(5000), Traffic.Tables));
        Assert.Equal(CompressionLink.MaxBackoff, Enumerable.Range(0, 200).TakeWhile(_ => !IsCompressed(Text(5000))).Count());
        Assert.True(IsCompressed(Text(5000)));
    });

    [Fact]
    public void Message_that_exceeds_the_frame_is_not_compressed() => Run(() =>
    {
        Negotiate();

        Send(Oversized);

        Assert.Equal(0, _meter.Messages);
    });

    [Fact]
    public void Corrupt_message_is_dropped_and_the_connection_continues() => Run(() =>
    {
        Negotiate();
        var serializer = new SmrSerializer((ExtendedActorSystem)_world["n1"].System);
        _received.Clear();

        foreach (var (content, error) in new[] { (Text(5000), -1), (Text(5000), 1), (Text(5000), 2_000_000_000), (Oversized, 0) })
        {
            var plain = serializer.ToBinary(Page(content));
            Assert.True(Compression.TryCompress(plain, out var compressed));
            Peer.Tell(new CompressedMessage("EP1", plain.Length + error, compressed), ActorRefs.NoSender);
        }

        _world.RunFor(While);
        Assert.Empty(_received);

        // A disconnect would have made the sender probe again.
        Assert.True(IsCompressed(Text(5000)));
    });

    private static byte[] Text(int bytes) =>
        Encoding.ASCII.GetBytes(string.Concat(Enumerable.Range(0, bytes).Select(static i => $"{{\"Price\":{i}}}")), 0, bytes);

    private static EventsPage Page(byte[] content) => new(7, EventsAnswer.Events, 1, content);

    private static Config Settings(string node, string settings) => ConfigurationFactory.ParseString($"""
        akka.remote.dot-netty.tcp.maximum-frame-size = {FrameBytes}b
        akka.smr.node-name = {node}
        {settings}
        """).WithFallback(SimulatedGroup.NodeSettings).WithFallback(SmrSettings.Reference);

    private void Run(Action script, string settings = "", string ofPeer = "") => SimulatedWorld.Run(1, world =>
    {
        using var meter = new CompressionMeter();
        (_world, _meter) = (world, meter);
        world.AddNode("n1", Settings("n1", settings));
        world.AddNode("n2", Settings("n2", ofPeer));
        Smr.Get(world["n1"].Start());
        script();
    });

    /// <summary>Starts the peer. Without the extension it has no <see cref="GroupPaths.Compression"/>, like an earlier version.</summary>
    private void StartPeer(bool reads)
    {
        if (_world["n2"].State != NodeState.Down)
            _world["n2"].Kill();
        _world.RunFor(While);
        Listen(_world["n2"].Start());
        if (reads)
            Smr.Get(_world["n2"].System);
    }

    private void Listen(ActorSystem system) =>
        ((ExtendedActorSystem)system).SystemActorOf(Props.Create(() => new Listener(_received)), Recipient);

    private void Negotiate()
    {
        StartPeer(reads: true);
        IsCompressed(Text(5000));
        Assert.True(IsCompressed(Text(5000)));
    }

    private void Send(byte[] content, Traffic traffic = Traffic.Snapshot)
    {
        _meter.Clear();
        _received.Clear();
        Compressor.Tell(Peer, Page(content), ActorRefs.NoSender, traffic, content.Length);
        _world.RunFor(While);
    }

    /// <summary>Sends a message, checks that it arrives intact, and returns true if it was compressed.</summary>
    private bool IsCompressed(byte[] content, Traffic traffic = Traffic.Snapshot)
    {
        Send(content, traffic);
        AssertReceived(content);
        return _meter.Messages == 1;
    }

    private void AssertReceived(byte[] content) =>
        Assert.Equal(content, Assert.IsType<EventsPage>(Assert.Single(_received)).Events.ToArray());

    private sealed class Listener(List<object> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Add(message);
    }
}
