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
internal sealed record EffectsChanged(IReadOnlyList<PendingEffect> Opened, IReadOnlyList<WorkId> Closed) : ILocalMessage
{
    /// <inheritdoc cref="ScheduledWorkChanged.Withdrawn" />
    public IReadOnlyList<WorkId> Withdrawn { get; init; } = [];
}

/// <summary>To the replica: the effects that degrade the health have changed.</summary>
/// <param name="Count">The number of effects, other than calls, that are still retried after <c>effects.max-attempts</c>.</param>
internal sealed record EffectsOverdue(int Count) : ILocalMessage
{
    /// <summary>The type of an effect that has waited too long for its first attempt; null if there is none.</summary>
    public Type? Delayed { get; init; }

    /// <summary>The type of an effect that nothing executes; null if there is none.</summary>
    public Type? Unhandled { get; init; }

    /// <summary>Names the oldest call that keeps failing; null if there is none.</summary>
    public string? Calls { get; init; }

    public static string DescribeUnhandled(Type effect) =>
        $"The effect {effect} has no handler, and no actor is configured to execute it. Register one with the options' WithEffect, or "
        + "pass EffectHandlers when you start the group. Such effects stay pending until then.";

    /// <summary>Returns the text for the health; null if no effect degrades it.</summary>
    public string? Describe() =>
        Unhandled is not null ? DescribeUnhandled(Unhandled)
        : Calls is not null ? Calls
        : Count > 0
            ? $"Effects that have reached effects.max-attempts, and are still retried: {Count}. The log has the failures. Remove their "
                + "cause, or declare Command<EffectGivenUp>(...) to compensate for such effects."
        : Delayed is not null
            ? $"An effect {Delayed} has waited more than a minute for its first attempt, because earlier effects have not ended. Check "
                + "the system that they call. Then shorten their AttemptTimeout, or raise their MaxConcurrent."
        : null;
}

/// <summary>From the replica: it is no longer the leader, and another member executes the effects.</summary>
internal sealed record StopEffects : ILocalMessage
{
    public static StopEffects Instance { get; } = new();
}

/// <summary>From the executor's timer: repeat an effect's attempt, or the proposal of its result.</summary>
internal sealed record RetryEffect(WorkId EffectId) : ILocalMessage;
