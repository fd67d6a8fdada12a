using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Tells the state machine where and when a connection began, so that it can refuse late copies of requests.</summary>
internal sealed class ConnectionOrigin(ListenerContext listener)
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);

    public Origin Value { get; } = new() { Listener = listener.Id, ConnectedAfter = listener.Topics.KnownIndex };

    /// <summary>The reason why the connection must not serve further requests; null for none.</summary>
    public string? Failure { get; private set; }

    /// <summary>
    /// Takes the replica's commit index, because a node that has had no clients knows only an old one. Call it only while the client waits
    /// for its first response, and so has sent nothing else.
    /// </summary>
    public async Task Update()
    {
        using var timeout = new CancellationTokenSource(StatusTimeout);
        try
        {
            var status = await listener.Topics.Group.Status(timeout.Token).ConfigureAwait(false);
            Value.ConnectedAfter = Math.Max(Value.ConnectedAfter, status.CommitIndex);
        }
        catch (Exception failure) when (failure is OperationCanceledException or SmrRejectedException)
        {
            // With the older index, the client may have to repeat one request.
        }
    }

    /// <summary>Returns an error for the client. For a late copy, that is <paramref name="retry"/>, and the connection closes.</summary>
    public KafkaError Translate(ErrorCode error, KafkaError retry)
    {
        if (error != ErrorCode.StaleConnection)
            return (KafkaError)error;
        Failure = "Its request may be a late copy of one that was repeated elsewhere. A running client repeats it on a new connection.";
        return retry;
    }
}
