using Akka.Smr.Aggregates.Protocol.Keys;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>A command for one of a shard's aggregates. The shard returns the aggregate's reply.</summary>
/// <param name="Id">The aggregate's id within its region.</param>
/// <param name="Message">The user's command.</param>
internal sealed record AggregateCommand(string Id, object Message) : AggregateEnvelope(Id, Message)
{
    /// <summary>The idempotency key; null for none. With a key, the reply is a <see cref="Transactions.TransactionReply"/>.</summary>
    public RequestKey? Key { get; init; }

    /// <summary>
    /// An index that the shard had reached when the sender chose it for the slice; null for none. The shard redirects the command if the
    /// slice has returned since: an earlier command may have been redirected, or a later one may have run elsewhere.
    /// </summary>
    public long? RouteIndex { get; init; }

    /// <summary>Null unless it is a typed call, whose reply is a <see cref="Transactions.TransactionReply"/> with the version.</summary>
    public TypedCall? Call { get; init; }
}

/// <summary>Marks a request whose caller gets the aggregate's version.</summary>
/// <param name="IfVersion">The version that the aggregate must have before a command; null for any.</param>
internal sealed record TypedCall(AggregateVersion? IfVersion)
{
    public static TypedCall Unconditional { get; } = new(IfVersion: null);

    /// <summary>The call of <c>Effects.Execute</c>.</summary>
    public static TypedCall OfEffect { get; } = new(IfVersion: null) { RetriesException = true };

    /// <summary>True if an exception leaves the key unused, because the caller can neither give up nor choose another key.</summary>
    public bool RetriesException { get; init; }

    /// <summary>True if the call was pending in its caller's backup. It must not bring back a target that was purged since.</summary>
    public bool PredatesRestore { get; init; }
}
