using Akka.Smr.Calls;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Newtonsoft.Json;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>An effect requested by an aggregate.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Message">Describes the effect.</param>
/// <param name="CreatedAtIndex">
/// Distinguishes the aggregate from earlier and later ones with the same id. Zero if the command that has ended it has requested the
/// effect, or if it was erased, and so expects no result.
/// </param>
internal sealed record AggregateEffect(string Id, object Message, long CreatedAtIndex) : AggregateEnvelope(Id, Message), IEffectEnvelope
{
    /// <summary>
    /// The idempotency key from a transaction, or from before the aggregate moved; empty if the key is that of the shard's entry.
    /// </summary>
    public string Key { get; init; } = "";

    /// <summary>True if it starts only after the earlier ordered effects of its id have ended.</summary>
    /// <remarks>Earlier versions read the JSON of an effect that is given up. An ordered one is then logged in another form.</remarks>
    [JsonIgnore]
    public bool IsOrdered { get; init; }

    public EffectCall Open(EffectCall call) => call with
    {
        Message = Message,
        Key = Key.Length > 0 ? Key : call.Key,
        Metadata = Metadata ?? CallMetadata.None,
        CallerId = Message is AggregateCall ? Id : null,
    };

    object IEffectEnvelope.Wrap(object reply, GroupPosition? cause) =>
        cause is null ? ResultOf(reply) : ResultOf(reply) with { Cause = cause };

    /// <summary>Returns the command that delivers the effect's reply to its aggregate.</summary>
    public AggregateEffectResult ResultOf(object reply) => new(Id, reply, CreatedAtIndex) { Metadata = CallMetadata.Inherited(Metadata) };
}
