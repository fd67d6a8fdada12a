namespace Akka.Smr.Aggregates.Protocol;

/// <summary>An effect requested by an aggregate.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Message">Describes the effect.</param>
/// <param name="CreatedAtIndex">Distinguishes the aggregate from earlier and later ones with the same id.</param>
internal sealed record AggregateEffect(string Id, object Message, long CreatedAtIndex) : AggregateEnvelope(Id, Message)
{
    /// <summary>
    /// The idempotency key that the effect had before its aggregate moved, and keeps; empty if the aggregate has not moved.
    /// </summary>
    public string Key { get; init; } = "";
}
