using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>From somebody on this node to the group's proxy: a question that any replica may answer, as soon as there is something to tell.</summary>
/// <param name="Caller">Is given an <see cref="ILongPollResponse"/>.</param>
internal abstract record LongPollRequest(RequestCompletion Caller) : ILocalMessage
{
    /// <summary>Whom to ask, by their addresses, this node's own first. The proxy knows.</summary>
    public IReadOnlyList<(string Address, IActorRef? Replica)> Replicas { get; init; } = [];

    /// <summary>What replicas should do, for the sentence that says that none can.</summary>
    public abstract string Purpose { get; }

    /// <summary>The question.</summary>
    /// <param name="number">By which its answer is known.</param>
    /// <param name="wait">How long the answer may take if there is nothing to tell.</param>
    public abstract ISmrMessage Ask(long number, TimeSpan wait);
}

/// <summary>The events behind this one.</summary>
/// <param name="After">See <see cref="ReadEvents.After"/>.</param>
/// <param name="Caller">Is given an <see cref="EventsPage"/>.</param>
internal sealed record EventsRequest(long After, RequestCompletion Caller) : LongPollRequest(Caller)
{
    public override string Purpose => "serve its events";

    /// <summary>Whether the replica answers at once if there are no events.</summary>
    public bool IsImmediate { get; init; }

    /// <inheritdoc cref="ReadEvents.Subscription" />
    public string Subscription { get; init; } = "";

    public override ISmrMessage Ask(long number, TimeSpan wait) =>
        new ReadEvents(number, After, IsImmediate ? TimeSpan.Zero : wait) { ChecksPosition = true, Subscription = Subscription };
}

/// <summary>Whether more than this index was applied.</summary>
/// <param name="After">See <see cref="AwaitIndex.After"/>.</param>
/// <param name="Caller">Is given an <see cref="IndexKnown"/>.</param>
internal sealed record IndexRequest(long After, RequestCompletion Caller) : LongPollRequest(Caller)
{
    public override string Purpose => "say what is new";

    public override ISmrMessage Ask(long number, TimeSpan wait) => new AwaitIndex(number, After, wait);
}
