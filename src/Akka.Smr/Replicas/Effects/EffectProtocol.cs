using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas.Effects;

/// <summary>From a replica that has become the leader: execute exactly these effects from now on.</summary>
/// <param name="KeyPrefix">The prefix of their idempotency keys.</param>
/// <param name="Effects">The effects, in the order in which they were requested.</param>
internal sealed record StartEffects(string KeyPrefix, IReadOnlyList<PendingEffect> Effects) : ILocalMessage
{
    /// <summary>The group's forks, which determine the prefixes of the effects that earlier groups have started.</summary>
    public ForkHistory Forks { get; init; } = ForkHistory.None;
}

/// <summary>From the replica: effects were started or completed.</summary>
/// <param name="Opened">The new effects to execute.</param>
/// <param name="Closed">The effects whose result is in the log.</param>
internal sealed record EffectsChanged(IReadOnlyList<PendingEffect> Opened, IReadOnlyList<WorkId> Closed) : ILocalMessage;

/// <summary>To the replica: the number of effects that are still retried after <c>effects.max-attempts</c> has changed.</summary>
internal sealed record EffectsOverdue(int Count) : ILocalMessage;

/// <summary>From the replica: it is no longer the leader, and another member executes the effects.</summary>
internal sealed record StopEffects : ILocalMessage
{
    public static StopEffects Instance { get; } = new();
}
