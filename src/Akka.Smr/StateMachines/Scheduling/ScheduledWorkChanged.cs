using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>From the state machine: changes to its timers and effects. Only the leader uses them.</summary>
/// <param name="Due">The due times of the first timers, in cluster time, in ascending order.</param>
internal sealed record ScheduledWorkChanged(ReadOnlyMemory<long> Due) : ILocalMessage
{
    /// <summary>The number of timer entries that were applied since the last update.</summary>
    public int Elapsed { get; init; }

    /// <summary>The effects that were started since the last update, or all pending effects in a full update.</summary>
    public IReadOnlyList<PendingEffect> Opened { get; init; } = [];

    /// <summary>The effects that got a result since the last update.</summary>
    public IReadOnlyList<WorkId> Closed { get; init; } = [];

    /// <summary>Those of <see cref="Closed"/> that had no result. They may continue elsewhere, or under another id.</summary>
    public IReadOnlyList<WorkId> Withdrawn { get; init; } = [];

    /// <summary>The number of effects without a result.</summary>
    public int PendingEffects { get; init; }

    /// <summary>The messages to send now.</summary>
    public IReadOnlyList<PendingTell> Tells { get; init; } = [];

    /// <summary>The work that is set aside now.</summary>
    public SetAsideCounts SetAside { get; init; }

    /// <summary>The number of timers and results that were lost since the last update, and a description of the last one.</summary>
    public (int Count, string? Last) Lost { get; init; }

    /// <summary>True if this is a full update, as requested by <see cref="DescribeScheduledWork"/>.</summary>
    public bool IsFull { get; init; }

    /// <summary>True if all work is suspended after a restore, until an operator resumes it.</summary>
    public bool IsSuspended { get; init; }
}

/// <summary>To the state machine: report all pending timers and effects. The reply is <see cref="ScheduledWorkChanged"/>.</summary>
internal sealed record DescribeScheduledWork : ILocalMessage
{
    public static DescribeScheduledWork Instance { get; } = new();
}
