using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// From a local caller to the group's proxy: a long poll, which any replica may answer as soon as it has something to report.
/// </summary>
/// <param name="Caller">Receives an <see cref="ILongPollResponse"/>.</param>
internal closed record LongPollRequest(RequestCompletion Caller) : ILocalMessage
{
    /// <summary>The replicas to try, with this node's first. The proxy fills them in.</summary>
    public IReadOnlyList<(string Address, IActorRef? Replica)> Replicas { get; init; } = [];

    /// <summary>The addresses of the healthy replicas in this node's zone. They follow this node's in <see cref="Replicas"/>.</summary>
    public IReadOnlyList<string> Nearby { get; init; } = [];

    /// <inheritdoc cref="ReadEvents.IsOutsideRegions" />
    public bool IsOutsideRegions { get; init; }

    /// <summary>Describes the operation, for the error message when no replica can serve it.</summary>
    public abstract string Purpose { get; }

    /// <summary>Creates the message for a replica.</summary>
    /// <param name="number">The id that correlates the reply.</param>
    /// <param name="wait">How long the replica may hold the poll when it has nothing to report.</param>
    public abstract ISmrMessage CreateMessage(long number, TimeSpan wait);
}

/// <summary>A long poll for the events after a sequence number.</summary>
/// <param name="After">See <see cref="ReadEvents.After"/>.</param>
/// <param name="Caller">Receives an <see cref="EventsPage"/>.</param>
internal sealed record EventsRequest(long After, RequestCompletion Caller) : LongPollRequest(Caller)
{
    public override string Purpose => "serve its events";

    /// <summary>Whether the replica answers at once if there are no events.</summary>
    public bool IsImmediate { get; init; }

    /// <inheritdoc cref="ReadEvents.Subscription" />
    public string Subscription { get; init; } = "";

    /// <inheritdoc cref="ReadEvents.Chain" />
    public Protocol.Records.EventChain? Chain { get; init; }

    /// <inheritdoc cref="ReadEvents.IgnoresHold" />
    public bool IgnoresHold { get; init; }

    public override ISmrMessage CreateMessage(long number, TimeSpan wait) =>
        new ReadEvents(number, After, IsImmediate ? TimeSpan.Zero : wait)
        {
            ChecksPosition = true,
            Subscription = Subscription,
            Chain = Chain,
            IgnoresHold = IgnoresHold,
            IsOutsideRegions = IsOutsideRegions,
        };
}

/// <summary>A long poll that completes when the applied index exceeds a value.</summary>
/// <param name="After">See <see cref="AwaitIndex.After"/>.</param>
/// <param name="Caller">Receives an <see cref="IndexKnown"/>.</param>
internal sealed record IndexRequest(long After, RequestCompletion Caller) : LongPollRequest(Caller)
{
    public override string Purpose => "report its applied index";

    public override ISmrMessage CreateMessage(long number, TimeSpan wait) => new AwaitIndex(number, After, wait);
}
