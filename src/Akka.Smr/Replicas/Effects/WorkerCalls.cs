using Akka.Smr.Calls;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas.Effects;

/// <summary>Builds the <see cref="EffectCall"/> that a worker gets.</summary>
internal static class WorkerCalls
{
    /// <summary>Opens the envelope of an entity's effect, and adds the entry that has started a call to an aggregate.</summary>
    public static EffectCall Of(EffectCall stored, string group, string keyPrefix, ForkHistory forks, WorkId effect)
    {
        var envelope = stored.Message as IEffectEnvelope;
        var call = envelope?.Open(stored) ?? stored;
        if (call.Message is not AggregateCall)
            return call;

        // The erasure of its caller starts a call again, with its first key.
        return call with
        {
            StartedAt = new(group, IsActor: envelope is null, forks.ForkIndexAt(effect.Index), effect.Index),
            PredatesRestore = IdempotencyKeys.PredatesRestore(stored.Key, keyPrefix, forks)
                || IdempotencyKeys.PredatesRestore(call.Key, keyPrefix, forks),
        };
    }
}
