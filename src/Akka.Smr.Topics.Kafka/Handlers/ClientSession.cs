using Akka.Shared.Listeners;
using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>The protocol state of one connection. It turns requests into responses, and does no I/O.</summary>
internal sealed class ClientSession
{
    private readonly ListenerContext _listener;
    private readonly ConnectionOrigin _origin;
    private readonly ClientPeer _peer;
    private bool _hasServed;

    public ClientSession(ListenerContext listener, Passwords passwords, ClientPeer peer, CancellationToken disconnected)
    {
        (_listener, _origin, _peer) = (listener, new(listener), peer);
        Sasl = new(passwords, peer, listener.Audit, disconnected);
        (Metadata, Admin, Configs) = (new(listener), new(listener), new(listener));
        (Producer, Reader, Positions) = (new(listener, _origin, disconnected), new(listener, disconnected), new(listener, disconnected));
        (Transactions, Groups) = (new(listener, _origin), new(listener, _origin, peer.Host, disconnected));
    }

    public SaslHandler Sasl { get; }

    public ProduceHandler Producer { get; }

    public FetchHandler Reader { get; }

    public PositionHandler Positions { get; }

    public TransactionHandler Transactions { get; }

    public GroupHandler Groups { get; }

    public MetadataHandler Metadata { get; }

    public AdminHandler Admin { get; }

    public ConfigHandler Configs { get; }

    /// <summary>The reason to close the connection after the responses so far; null to continue.</summary>
    public string? CloseReason => Sasl.Failure ?? Producer.Failure ?? Transactions.Failure ?? _origin.Failure;

    /// <summary>Serves one request, or consecutive produce requests. Throws if the connection must close without a response.</summary>
    public async Task Serve(List<byte[]> requests, WireWriter to)
    {
        // A client keeps asking any node that has answered its first request, and would never try the other site.
        if (_listener.Topics.IsCopy)
            throw new SmrRejectedException(SmrRejection.NotPrimary, "This site is not the primary. Connect Kafka's clients to the other.");
        if (Sasl.ExpectsBareToken)
        {
            await Sasl.AuthenticateBare(requests[0], to).ConfigureAwait(false);
            return;
        }

        var key = (ApiKey)new WireReader(requests[0]).Int16();
        if (!Sasl.IsAuthenticated && key is not (ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate))
        {
            _peer.Refuse(_listener.Audit, $"Kafka's {key}: it has not logged in");
            throw new InvalidDataException($"The client sent {key} before it authenticated. Configure it for SASL PLAIN.");
        }

        if (!_hasServed && key == ApiKey.ApiVersions)
            await _origin.Update().ConfigureAwait(false);
        _hasServed = true;
        foreach (var request in requests)
            await Api.Parse(request)(this, to).ConfigureAwait(false);
        await Producer.Flush(to).ConfigureAwait(false);
    }
}
