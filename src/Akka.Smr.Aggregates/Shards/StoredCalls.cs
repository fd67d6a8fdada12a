using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Reads the calls of <c>Effects.Execute</c> and their answers in a shard's scheduled work. It runs no user code.</summary>
internal static class StoredCalls
{
    public static bool IsCall(ReadOnlyMemory<byte> effect) => AggregateCallCodec.IsCall(MessageOf(effect).Span);

    /// <summary>Returns true if a timer's command is the refusal of a call.</summary>
    public static bool IsRefusal(ReadOnlyMemory<byte> timer) => AggregateCallCodec.IsRefusal(MessageOf(timer));

    /// <inheritdoc cref="EffectWorkers.CallOf" />
    public static CallPair? PairOf(ReadOnlyMemory<byte> effect) =>
        IsCall(effect) ? CallPair.Of(AggregateEnvelopeCodec.OwnerOf(effect).Id, MessageOf(effect)) : null;

    /// <inheritdoc cref="EffectWorkers.CompletionOf" />
    public static AggregateEffectResult CompletionOf(ReadOnlyMemory<byte> effect)
    {
        var (id, createdAtIndex) = AggregateEnvelopeCodec.OwnerOf(effect);
        return new AggregateEffectResult(id, EffectCompleted.Instance, createdAtIndex);
    }

    /// <summary>Returns the caller's id for each pending call that expects no answer, as all those of erased aggregates do.</summary>
    public static IEnumerable<string> EndedCallers(StateMachineApi shard) =>
        from effect in shard.Effects
        where IsCall(effect.Message)
        let owner = AggregateEnvelopeCodec.OwnerOf(effect.Message)
        where owner.CreatedAtIndex == 0
        select owner.Id;

    private static ReadOnlyMemory<byte> MessageOf(ReadOnlyMemory<byte> envelope) => AggregateEnvelopeCodec.Find(envelope, 2);
}
