using Akka.Shared.Listeners;
using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>The protocol state of one connection. It turns requests into responses, and does no I/O.</summary>
internal sealed class ClientSession(ListenerContext listener, Passwords passwords, string host, CancellationToken disconnected)
{
    public SaslHandler Sasl { get; } = new(passwords, disconnected);

    public ProduceHandler Producer { get; } = new(listener, disconnected);

    public FetchHandler Reader { get; } = new(listener, disconnected);

    public PositionHandler Positions { get; } = new(listener, disconnected);

    public TransactionHandler Transactions { get; } = new(listener);

    public GroupHandler Groups { get; } = new(listener, host, disconnected);

    public MetadataHandler Metadata { get; } = new(listener);

    public AdminHandler Admin { get; } = new(listener);

    public ConfigHandler Configs { get; } = new(listener);

    /// <summary>The reason to close the connection after the responses so far; null to continue.</summary>
    public string? CloseReason => Sasl.Failure ?? Producer.Failure ?? Transactions.Failure;

    /// <summary>Serves one request, or consecutive produce requests. Throws if the connection must close without a response.</summary>
    public async Task Serve(List<byte[]> requests, WireWriter to)
    {
        // A client keeps asking any node that has answered its first request, and would never try the other site.
        if (listener.Topics.IsCopy)
            throw new SmrRejectedException(SmrRejection.NotPrimary, "This site is not the primary. Connect Kafka's clients to the other.");
        if (Sasl.ExpectsBareToken)
        {
            await Sasl.AuthenticateBare(requests[0], to).ConfigureAwait(false);
            return;
        }

        var key = (ApiKey)new WireReader(requests[0]).Int16();
        if (!Sasl.IsAuthenticated && key is not (ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate))
            throw new InvalidDataException($"The client sent {key} before it authenticated. Configure it for SASL PLAIN.");
        foreach (var request in requests)
            await Api.Parse(request)(this, to).ConfigureAwait(false);
        await Producer.Flush(to).ConfigureAwait(false);
    }
}
