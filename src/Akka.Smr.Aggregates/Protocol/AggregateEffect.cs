namespace Akka.Smr.Aggregates.Protocol;

/// <summary>An effect requested by an aggregate.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Message">Describes the effect.</param>
/// <param name="CreatedAtIndex">
/// Distinguishes the aggregate from earlier and later ones with the same id. Zero if the command that has ended it has requested the
/// effect, and so expects no result.
/// </param>
internal sealed record AggregateEffect(string Id, object Message, long CreatedAtIndex) : AggregateEnvelope(Id, Message)
{
    /// <summary>
    /// The idempotency key from a transaction, or from before the aggregate moved; empty if the key is that of the shard's entry.
    /// </summary>
    public string Key { get; init; } = "";

    /// <summary>Returns the command that delivers the effect's reply to its aggregate.</summary>
    public AggregateEffectResult ResultOf(object reply) => new(Id, reply, CreatedAtIndex) { Metadata = CallMetadata.Inherited(Metadata) };
}
