using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Tests.Support;
using Akka.Smr.Byzantine.Transport;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Transport;

[Trait("Category", "Slow")]
public sealed class GrpcNetworkTests : IAsyncLifetime
{
    private static readonly Signatures Signatures = new(default);
    private static readonly Ledger.Verification.VerifyingKey Server = Parties.Key("v0").PublicKey;

    private readonly IPEndPoint _endpoint = new(IPAddress.Loopback, FreePorts.Take(1)[0]);
    private readonly List<GrpcNetwork> _networks = [new(Parties.Key("v0"), Signatures)];
    private readonly Mailbox _mailbox = new();
    private IAsyncDisposable _listener = null!;

    public async Task InitializeAsync()
    {
        _networks[0].Connect(_mailbox, [], Parties.Roster().Clients);
        _listener = await GrpcListener.Start(_endpoint, _networks[0]);
    }

    public async Task DisposeAsync()
    {
        _networks.ForEach(static network => network.Connect(ActorRefs.Nobody, [], []));
        await _listener.DisposeAsync();
    }

    [Theory]
    [InlineData(1, 16)]
    [InlineData(20_000, 2)]
    public async Task Flood_on_several_connections_of_one_key_does_not_keep_another_out_of_the_mailbox(int bytes, int admitted)
    {
        GrpcNetwork[] flooders = [Dial("ann"), Dial("ann")];
        await Polling.Until("the flood", () =>
        {
            for (var i = 0; i < 100; i++)
                flooders[i % 2].Send(Server, new Wire.Frame { Notice = new Wire.Notice { Text = new string('x', bytes + i) } });
            return _mailbox.From("ann") >= admitted;
        });
        await Deliver(Dial("bob"), "bob");
        Assert.Equal(admitted, _mailbox.From("ann"));
    }

    [Theory]
    [InlineData("eve", "v0")]
    [InlineData("ann", "v1")]
    public async Task Unlisted_client_or_unexpected_server_gets_no_connection(string client, string expected)
    {
        var (network, key) = (Dial(client, expected), Parties.Key(expected).PublicKey);
        network.Send(key, new Wire.Frame { Height = 1 });
        await Polling.Until("a refusal", () => network.ProblemOf(key) is not null);
        Assert.Empty(_mailbox.Deliveries);
    }

    [Fact]
    public async Task Oversized_frame_is_not_delivered_and_a_removed_key_is_disconnected()
    {
        var network = Dial("ann");
        network.Send(Server, new Wire.Frame { Request = new Wire.Signed { Content = ByteString.CopyFrom(new byte[Limits.FrameBytes]) } });
        await Deliver(network, "ann");
        Assert.All(_mailbox.Deliveries, static delivery => Assert.Null(delivery.Frame.Request));
        await Polling.Until("a connection", () => network.ProblemOf(Server) is null);
        _networks[0].Connect(_mailbox, [], []);
        await Polling.Until("its end", () => network.ProblemOf(Server) is not null);
    }

    [Fact]
    public async Task Key_that_an_amendment_removes_gets_its_last_frame_and_is_disconnected()
    {
        var (network, received) = (Dial("ann", receiver: _mailbox), _mailbox.Deliveries);
        await Deliver(network, "ann");
        received.First().Link.Send(new Wire.Frame { Notice = new Wire.Notice { Text = new string('x', 200_000) } });
        _networks[0].Connect(_mailbox, [], [Parties.Key("bob").PublicKey]);
        await Polling.Until("its end", () => network.ProblemOf(Server) is not null);
        Assert.Equal(1, _mailbox.From("v0"));
    }

    [Fact]
    public async Task Client_above_the_limit_of_its_key_is_told_so_and_evicts_no_other()
    {
        using var certificate = PeerCertificates.Create(Parties.Key("ann"), Signatures);
        var peer = _networks[0].OwnerOf(certificate)!;
        var links = Enumerable.Range(0, 256).Select(_ => peer.Accept()!).ToList();
        var network = Dial("ann");
        await Polling.Until("the refusal", () => network.ProblemOf(Server)?.Contains("256 connections", StringComparison.Ordinal) == true);
        peer.Send(new Wire.Frame { Height = 1 });
        Assert.All(links, static link => Assert.NotEqual(0, link.QueuedBytes));
        peer.Remove(links[0]);
        await Deliver(network, "ann");
    }

    [Fact]
    public void Queues_of_one_key_share_a_limit_that_lets_small_frames_pass()
    {
        var (peer, block) = (new RemotePeer(Server, null), ByteString.CopyFrom(new byte[Limits.BlockBytes]));
        var links = Enumerable.Range(0, 256).Select(_ => peer.Accept()!).ToList();
        peer.Send(new Wire.Frame { Proposal = new Wire.Proposal { Block = block } });
        peer.Send(new Wire.Frame { Height = 1 });
        Assert.InRange(links.Sum(static link => link.QueuedBytes), 64 << 20, 66 << 20);
        Assert.NotEqual(0, links[^1].QueuedBytes);
        links.ForEach(peer.Remove);
        Assert.False(peer.IsCongested);
    }

    [Fact]
    public void Proof_that_is_copied_to_another_TLS_key_names_no_owner()
    {
        using var genuine = PeerCertificates.Create(Parties.Key("v0"), Signatures);
        using var other = ECDsa.Create();
        var request = new CertificateRequest("CN=copy", other, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(genuine.Extensions[0]);
        using var copy = request.CreateSelfSigned(genuine.NotBefore, genuine.NotAfter);
        Assert.Equal([Server, null], new[] { genuine, copy }.Select(static one => PeerCertificates.OwnerOf(one, [Server], Signatures)));
    }

    [Fact]
    public void Queue_for_a_slow_peer_is_bounded_and_holds_a_repeated_block_once()
    {
        var (link, block) = (new GrpcLink(new RemotePeer(Server, null)), ByteString.CopyFrom(new byte[Limits.BlockBytes]));
        for (var i = 0; i < 3; i++)
            link.Send(new Wire.Frame { Proposal = new Wire.Proposal { Block = block } });
        Assert.InRange(link.QueuedBytes, Limits.BlockBytes, Limits.FrameBytes);
        for (var i = 0; i < 100_000; i++)
            link.Send(new Wire.Frame { Height = i });
        Assert.InRange(link.QueuedBytes, 3 * Limits.FrameBytes, 4 * Limits.FrameBytes);
    }

    private Task Deliver(GrpcNetwork network, string name) => Polling.Until("a delivery", () =>
    {
        network.Send(Server, new Wire.Frame { Height = 1 });
        return _mailbox.From(name) > 0;
    });

    private GrpcNetwork Dial(string name, string server = "v0", IActorRef? receiver = null)
    {
        _networks.Add(new GrpcNetwork(Parties.Key(name), Signatures));
        _networks[^1].Connect(receiver ?? ActorRefs.Nobody, [new(Parties.Key(server).PublicKey, new Uri($"https://{_endpoint}"))], []);
        return _networks[^1];
    }

    /// <summary>A receiver that never finishes a delivery.</summary>
    private sealed class Mailbox : MinimalActorRef
    {
        public ConcurrentQueue<ReceivedFrame> Deliveries { get; } = [];

        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems);

        public override IActorRefProvider Provider => throw new NotSupportedException();

        public int From(string name) => Deliveries.Count(delivery => delivery.Link.Peer.Name == name);

        protected override void TellInternal(object message, IActorRef sender) => Deliveries.Enqueue((ReceivedFrame)message);
    }
}
