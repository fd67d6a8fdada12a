namespace Akka.Smr.Aggregates.Protocol;

/// <summary>A query for one of a shard's aggregates. The shard returns the aggregate's reply.</summary>
/// <param name="Id">The aggregate's id within its region.</param>
/// <param name="Message">The user's query.</param>
internal sealed record AggregateQuery(string Id, object Message) : AggregateEnvelope(Id, Message)
{
    /// <summary>True if the reply is a <see cref="Transactions.TransactionReply"/> with the version. Version 1.3.0 ignores it.</summary>
    public bool WantsVersion { get; init; }
}
