using Akka.Smr.Calls;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Effects;

/// <summary>Builds the <see cref="EffectCall"/> that a worker gets.</summary>
internal static class WorkerCalls
{
    /// <summary>Opens the envelope of an entity's effect, and adds the entry that has started a call to an aggregate.</summary>
    public static EffectCall Of(EffectCall stored, string group, ForkHistory forks, WorkId effect)
    {
        var envelope = stored.Message as IEffectEnvelope;
        var call = envelope?.Open(stored) ?? stored;
        return call.Message is AggregateCall
            ? call with { StartedAt = new(group, IsActor: envelope is null, forks.ForkIndexAt(effect.Index), effect.Index) }
            : call;
    }
}
