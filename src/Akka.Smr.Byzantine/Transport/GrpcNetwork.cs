using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Ledger.Verification;
using Grpc.Core;
using Grpc.Net.Client;

namespace Akka.Smr.Byzantine.Transport;

/// <summary>Connects to validators with gRPC over mutual TLS. A <see cref="GrpcListener"/> adds the incoming connections.</summary>
internal sealed class GrpcNetwork(SigningKey key, Signatures signatures) : Wire.Peering.PeeringBase, INetwork
{
    private const string RefusalHeader = "smr-refusal";

    public static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RedialDelay = TimeSpan.FromMilliseconds(500);

    // Lets the last frames reach a key that an amendment has removed: its block, or the reply to the operator that submitted it.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(2);

    // Replaced, never changed: the receiver's thread writes it, and those of the connections read it.
    private volatile Dictionary<VerifyingKey, RemotePeer> _peers = [];
    private IActorRef _receiver = ActorRefs.Nobody;

    public SslStreamCertificateContext Certificate { get; } =
        SslStreamCertificateContext.Create(PeerCertificates.Create(key, signatures), null, offline: true);

    public void Connect(IActorRef receiver, IReadOnlyList<ValidatorEndpoint> validators, IEnumerable<VerifyingKey> clients)
    {
        var before = _peers;
        _receiver = receiver;
        _peers = validators.Select(one => PeerFor(one.Key, one.Address)).Concat(clients.Select(client => PeerFor(client, null)))
            .DistinctBy(static peer => peer.Key).ToDictionary(static peer => peer.Key);
        foreach (var removed in before.Values.Except(_peers.Values))
            _ = CloseAfter(_peers.Count == 0 ? TimeSpan.Zero : Linger, removed);
        foreach (var added in _peers.Values.Except(before.Values).Where(static peer => peer.Address is not null))
            _ = KeepDialing(added);

        RemotePeer PeerFor(VerifyingKey peer, Uri? address) =>
            before.TryGetValue(peer, out var known) && known.Address == address ? known : new RemotePeer(peer, address);
    }

    public void Send(VerifyingKey validator, Wire.Frame frame) => _peers.GetValueOrDefault(validator)?.Send(frame);

    public string? ProblemOf(VerifyingKey validator) => _peers.GetValueOrDefault(validator)?.Problem;

    public RemotePeer? OwnerOf(X509Certificate? certificate) =>
        PeerCertificates.OwnerOf(certificate, _peers.Keys, signatures) is { } owner ? _peers.GetValueOrDefault(owner) : null;

    public override async Task Exchange(
        IAsyncStreamReader<Wire.Frame> requestStream, IServerStreamWriter<Wire.Frame> responseStream, ServerCallContext context)
    {
        var http = context.GetHttpContext();
        if (OwnerOf(http.Connection.ClientCertificate) is not { IsClosed: false } peer)
            throw new RpcException(new Grpc.Core.Status(StatusCode.PermissionDenied, "The roster does not list this key."));
        if (peer.Accept() is not { } link)
        {
            var refusal = $"The key {peer.Key.Name} already has {RemotePeer.ClientLinks} connections, which is the limit. Use one "
                + "ByzantineClient in each process, or add another client key to the roster.";
            await context.WriteResponseHeadersAsync(new Metadata { { RefusalHeader, refusal } }).ConfigureAwait(false);
            throw new RpcException(new Grpc.Core.Status(StatusCode.ResourceExhausted, refusal));
        }

        try
        {
            await context.WriteResponseHeadersAsync([]).ConfigureAwait(false);
            await link.Run(requestStream, responseStream, _receiver, http.Abort).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            peer.Remove(link);
        }
    }

    private static async Task CloseAfter(TimeSpan delay, RemotePeer peer)
    {
        await Task.Delay(delay).ConfigureAwait(false);
        peer.Close();
    }

    private async Task KeepDialing(RemotePeer peer)
    {
        while (peer.Dial() is { } link)
        {
            // The link already queues frames. The rest must not run on the receiver's thread.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var delay = RedialDelay;
            try
            {
                using var channel = Open(peer);
                using var call = new Wire.Peering.PeeringClient(channel).Exchange();
                var refusal = (await call.ResponseHeadersAsync.WaitAsync(3 * KeepAlive).ConfigureAwait(false)).GetValue(RefusalHeader);
                (peer.Problem, delay) = refusal is null ? (null, RedialDelay) : (PeerText.Of(refusal), KeepAlive);
                if (refusal is null)
                    await link.Run(call.ResponseStream, call.RequestStream, _receiver, call.Dispose).ConfigureAwait(false);
            }
            catch (Exception thrown)
            {
                peer.Problem = $"No connection to {peer.Address} ({PeerText.Of(thrown.GetBaseException().Message)}). "
                    + "It must run with this genesis, and its roster must list this key.";
            }

            link.Close();
            await Task.Delay(delay).ConfigureAwait(false);
        }
    }

    private GrpcChannel Open(RemotePeer peer) => GrpcChannel.ForAddress(peer.Address!, new GrpcChannelOptions
    {
        MaxReceiveMessageSize = Limits.FrameBytes,
        CompressionProviders = [],
        DisposeHttpClient = true,
        HttpHandler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = 2 * KeepAlive,
            KeepAlivePingDelay = KeepAlive,
            KeepAlivePingTimeout = KeepAlive,
            SslOptions = new SslClientAuthenticationOptions
            {
                ClientCertificateContext = Certificate,
                AllowTlsResume = false,
                CertificateChainPolicy = PeerCertificates.OfflinePolicy(),
                RemoteCertificateValidationCallback = (_, certificate, _, _) => OwnerOf(certificate) == peer,
            },
        },
    });
}
