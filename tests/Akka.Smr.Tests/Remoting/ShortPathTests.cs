using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.Remote.Sockets;
using Akka.Remote.Transport;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Serialization;
using Akka.Smr.Transport.Addressing;
using Akka.Smr.Transport.Batching;
using Akka.Smr.Transport.ShortPaths;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Tests.Remoting;

/// <summary>
/// Tests the short path. These nodes bind no serializer to the plugin's messages, so Akka.Remote drops them, and a message that arrives has
/// taken the short path.
/// </summary>
public sealed class ShortPathTests : RemotingTest
{
    private const string Name = "smr-probe";

    private static readonly DescribeGroup Probe = new("probe");
    private static readonly Address Peer = Address.Parse("akka.tcp://shop@127.0.0.1:1");

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Messages_and_replies_arrive_in_order_with_their_sender(bool usesTls, bool usesPassiveConnections)
    {
        using var certificates = new IssuedCertificates();
        var settings = $$"""
            akka.remote.use-passive-connections = {{(usesPassiveConnections ? "on" : "off")}}
            akka.remote.dot-netty.tcp {
              enable-ssl = {{(usesTls ? "true" : "false")}}
              ssl { suppress-validation = true, certificate { path = "{{certificates.WritePkcs12("secret")}}", password = secret } }
            }
            """;
        var (one, other) = (StartNode(settings), StartNode(settings));
        var target = await Connect(one, other);
        await UntilShort(one, target);
        await Polling.Until("the probe arrives", () => !other.Received.IsEmpty, WaitTimeout);
        var sender = other.Received.First().Sender;
        await UntilShort(other, sender);

        List<DescribeGroup> sent = [.. Enumerable.Range(0, 500).Select(static number => new DescribeGroup($"g{number}"))];
        sent.ForEach(message => one.Tell(target, message));
        other.Tell(sender, sent[0]);

        await Polling.Until("all messages arrive", () => other.Has(sent[^1]) && one.Has(sent[0]), WaitTimeout);
        Assert.Equal(sent, other.Received.Select(static received => received.Message).Where(static message => message != Probe));
        Assert.Equal((one.System.Provider.DefaultAddress, one.Actor.Path.Uid), (sender.Path.Address, sender.Path.Uid));
    }

    /// <summary>The node on DotNetty has the same handshake as a node of an earlier release.</summary>
    [Fact]
    public async Task Short_path_is_used_only_if_both_nodes_offer_it()
    {
        var node = StartNode("");
        Node[] others =
        [
            StartNode("akka.remote.dot-netty.tcp.applied-adapters = []"),
            StartNode("akka.remote.dot-netty.tcp.transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote\""),
        ];
        List<(Node From, IActorRef To)> routes = [];
        foreach (var other in others)
            routes.AddRange([(node, await Connect(node, other)), (other, await Connect(other, node))]);

        // This connection is the youngest, so the others have settled when it has.
        await UntilShort(node, await Connect(node, StartNode("")));

        Assert.All(routes, static route => Assert.False(route.From.TryTell(route.To)));
    }

    [Theory]
    [InlineData("log-buffer-size-exceeding = 1000", true)]
    [InlineData("untrusted-mode = on", false)]
    [InlineData("log-sent-messages = on", false)]
    [InlineData("log-received-messages = on", false)]
    [InlineData("dot-netty.tcp.applied-adapters = [check-address, trttl]", false)]
    [InlineData("enabled-transports = [akka.remote.dot-netty.tcp, akka.remote.test]", false)]
    public void Node_makes_no_offer_if_remoting_must_see_every_message(string setting, bool offers)
    {
        var defaults = ConfigurationFactory.FromResource<RemoteSettings>("Akka.Remote.Configuration.Remote.conf");
        var own = ConfigurationFactory.ParseString($"akka.actor.provider = local\nakka.remote.{setting}");
        var system = Start(own.WithFallback(SmrDefaults.Config).WithFallback(defaults));

        var transport = new SocketTransport(system, system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp"));

        Assert.Equal(offers, ShortPathOffer.For(transport, system) is not null);
    }

    [Fact]
    public async Task Quarantine_ends_the_short_path_in_both_directions()
    {
        var (one, other) = (StartNode(""), StartNode(""));
        var (forth, back) = (await Connect(one, other), await Connect(other, one));
        await Task.WhenAll(UntilShort(one, forth), UntilShort(other, back));

        ((IRemoteActorRefProvider)one.System.Provider).Quarantine(forth.Path.Address, AddressUidExtension.Uid(other.System));

        await Polling.Until("both connections have ended", () => !one.TryTell(forth) && !other.TryTell(back), WaitTimeout);
    }

    [Fact]
    public async Task Messages_to_a_distant_node_stay_on_the_path_that_compresses()
    {
        var (one, other) = (StartNode(""), StartNode(""));
        var target = await Connect(one, other);
        await UntilShort(one, target);
        var compressor = MessageCompressor.Of(one.System);
        compressor.Start(new SmrSettings(), ActorRefs.Nobody, new CompressionMetrics("one"));
        var (distant, last) = (new DescribeGroup("distant"), new DescribeGroup("last"));

        compressor.MarkDistant(target.Path.Address);
        one.Tell(target, distant);
        Assert.True(ShortPath.Of(one.System).TryTell(target, last, one.Actor));

        await Polling.Until("the later message arrives", () => other.Has(last), WaitTimeout);
        Assert.False(other.Has(distant));
    }

    [Fact]
    public void Short_frames_wait_until_remoting_has_sent_a_message_and_has_had_no_write_refused()
    {
        var clock = new ManualClock();
        var (node, connection, link) = StartLink(clock);
        var (heartbeat, message) = (ByteString.CopyFrom(0x12, 0), ByteString.CopyFrom(0x0A, 0));
        var far = new PeerRef(new RootActorPath(link.Peer) / "system" / Name, node.System.Provider);

        link.OnRemotingWrite(heartbeat, isWritten: true);
        clock.Advance(ShortPathLink.SettleTime);
        Assert.False(node.TryTell(far));
        link.OnRemotingWrite(message, isWritten: true);
        AssertPaused();

        link.OnRemotingWrite(message, isWritten: false);
        AssertPaused();

        connection.HasRoom = false;
        Assert.False(node.TryTell(far));
        connection.HasRoom = true;
        AssertPaused();

        Assert.False(link.TryTell(far, new DescribeGroup(new string('x', 1000)), node.Actor));
        Assert.False(link.TryTell(far, "no message of the plugin", node.Actor));
        Assert.True(node.TryTell(far));
        link.End();
        Assert.False(node.TryTell(far));

        void AssertPaused()
        {
            Assert.False(node.TryTell(far));
            clock.Advance(ShortPathLink.SettleTime);
            Assert.True(node.TryTell(far));
        }
    }

    /// <summary>An acknowledgement has the tag of a message, and Akka.Remote writes it on the connection that it only reads.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Outbound_connection_is_preferred_and_either_one_outlasts_the_other(bool endsInbound)
    {
        var clock = new ManualClock();
        var (node, dialled, outbound) = StartLink(clock);
        var accepted = new FakeConnection(Peer);
        var inbound = LinkOf(node, clock, accepted, isOutbound: false);
        var far = new PeerRef(new RootActorPath(Peer) / "system" / Name, node.System.Provider);
        outbound.OnRemotingWrite(ByteString.CopyFrom(0x0A, 0), isWritten: true);
        inbound.OnRemotingWrite(ByteString.CopyFrom(0x0A, 0), isWritten: true);
        clock.Advance(ShortPathLink.SettleTime);

        Assert.True(node.TryTell(far));
        Assert.Equal((1, 0), (dialled.Writes, accepted.Writes));
        (endsInbound ? inbound : outbound).End();

        Assert.True(node.TryTell(far));
        Assert.Equal(endsInbound ? (2, 0) : (1, 1), (dialled.Writes, accepted.Writes));
    }

    [Fact]
    public async Task Frames_that_are_malformed_or_for_another_incarnation_are_dropped()
    {
        var (node, _, link) = StartLink(new ManualClock());
        var body = DirectoryCodec.Write(Probe);
        var valid = new BatchedMessage(ActorEndpoint.Of(node.Actor), new ActorEndpoint(Name, 1), "DG1", body);
        var last = new DescribeGroup("last");

        Assert.False(link.TryReceive(ByteString.CopyFrom(0x0A, 0)));
        Assert.True(link.TryReceive(ByteString.CopyFrom(0, 0, 0x0A, 0x7F)));
        Receive(valid with { Manifest = "unknown" });
        Receive(valid with { To = valid.To with { Uid = valid.To.Uid + 1 } });
        Receive(valid with { Message = DirectoryCodec.Write(last) });

        await Polling.Until("the valid frame arrives", () => node.Has(last), WaitTimeout);
        Assert.Single(node.Received);

        void Receive(BatchedMessage item) =>
            Assert.True(link.TryReceive(ByteString.CopyFrom(MessageBatchCodec.WriterOfShortFrame(item).ToArray())));
    }

    [Fact]
    public void Offer_and_frame_keep_their_bytes()
    {
        var item = new BatchedMessage(new ActorEndpoint("a", 1), new ActorEndpoint("b", 2), "M", new byte[] { 7 });

        Assert.Equal("E80801", Convert.ToHexString(Handshakes.Extend(ByteString.Empty, intended: null, offersShortPath: true).Span));
        Assert.Equal("00000A100A016110011A016220022A014D320107", Convert.ToHexString(MessageBatchCodec.WriterOfShortFrame(item).ToArray()));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Only_message_of_a_batch_is_read_without_a_copy(int count, bool isShared)
    {
        var item = new BatchedMessage(new ActorEndpoint("a", 1), new ActorEndpoint("b", 2), "M", new byte[] { 7 });
        var bytes = MessageBatchCodec.Write(new MessageBatch([.. Enumerable.Repeat(item, count)]));

        Assert.All(MessageBatchCodec.Read(bytes).Messages, read => Assert.Equal(isShared, read.Message.Span.Overlaps(bytes)));
    }

    [Fact]
    public void Released_frame_is_overwritten_in_tests_and_has_the_bytes_of_the_serializer_until_then()
    {
        var (to, from) = (new ActorEndpoint("a", 1), new ActorEndpoint("b", 2));
        var batch = new CommandBatch([]) { Zone = "east" };

        var frame = SmrSerializer.WriterOfShortFrame(to, from, batch);
        var kept = frame.WrittenMemory;

        Assert.Equal(RequestCodec.Write(batch), Assert.Single(MessageBatchCodec.ReadShortFrame(kept).Messages).Message.ToArray());
        frame.ReleaseBuffer();
        Assert.False(kept.Span.ContainsAnyExcept(byte.MaxValue));
    }

    private static Task<IActorRef> Connect(Node from, Node to) =>
        from.System.ActorSelection($"{to.System.Provider.DefaultAddress}/system/{Name}").ResolveOne(WaitTimeout);

    private static Task UntilShort(Node from, IActorRef to) => Polling.Until("the short path is open", () => from.TryTell(to), WaitTimeout);

    private static ShortPathLink LinkOf(Node node, ManualClock clock, FakeConnection connection, bool isOutbound) =>
        new(new(node.System, clock, Peer.Protocol, MaxFrameBytes: 500), connection, Peer, isOutbound);

    private Node StartNode(string settings) => new(Start(ConfigurationFactory
        .ParseString($"akka.actor.serialization-settings.allow-unregistered-types = off\n{settings}")
        .WithFallback(SocketTransport.Selection)));

    private (Node Node, FakeConnection Connection, ShortPathLink Link) StartLink(ManualClock clock)
    {
        var node = StartNode("akka.actor.provider = local");
        var connection = new FakeConnection(Peer);
        return (node, connection, LinkOf(node, clock, connection, isOutbound: true));
    }

    private sealed class Node
    {
        public Node(ExtendedActorSystem system)
        {
            System = system;
            Actor = system.SystemActorOf(Props.Create<Receiver>(Received), Name);
        }

        public ExtendedActorSystem System { get; }

        public IActorRef Actor { get; }

        public ConcurrentQueue<(DescribeGroup Message, IActorRef Sender)> Received { get; } = [];

        public bool Has(DescribeGroup message) => Received.Any(received => received.Message == message);

        public bool TryTell(IActorRef to) => ShortPath.Of(System).TryTell(to, Probe, Actor);

        public void Tell(IActorRef to, DescribeGroup message) => MessageBatcher.Of(System).Tell(to, message, Actor);
    }

    private sealed class Receiver(ConcurrentQueue<(DescribeGroup Message, IActorRef Sender)> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Enqueue(((DescribeGroup)message, Sender));
    }

    private sealed class ManualClock : ITimeProvider
    {
        public DateTimeOffset Now => DateTimeOffset.UnixEpoch + MonotonicClock;

        public TimeSpan MonotonicClock { get; private set; }

        public TimeSpan HighResMonotonicClock => MonotonicClock;

        public void Advance(TimeSpan time) => MonotonicClock += time;
    }

    private sealed class PeerRef(ActorPath path, IActorRefProvider provider) : MinimalActorRef
    {
        public override ActorPath Path => path;

        public override IActorRefProvider Provider => provider;
    }

    private sealed class FakeConnection(Address peer) : AssociationHandle(peer, peer)
    {
        public bool HasRoom { get; set; } = true;

        public int Writes { get; private set; }

        public override bool Write(ByteString payload)
        {
            Writes++;
            return HasRoom;
        }

        [Obsolete("Use the overload that states a reason.")]
        public override void Disassociate() => HasRoom = false;
    }
}
