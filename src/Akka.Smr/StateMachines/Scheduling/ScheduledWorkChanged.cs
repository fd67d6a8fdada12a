using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>From the machine: what has changed on its agenda. Only a leader has a use for it.</summary>
/// <param name="Due">When the first timers are due, in cluster time, in order.</param>
internal sealed record ScheduledWorkChanged(ReadOnlyMemory<long> Due) : ILocalMessage
{
    /// <summary>How many entries have let time pass since the last news.</summary>
    public int Elapsed { get; init; }

    /// <summary>The calls that were asked for since the last news, or all of them if that was wanted.</summary>
    public IReadOnlyList<PendingEffect> Opened { get; init; } = [];

    /// <summary>The calls that were answered since the last news.</summary>
    public IReadOnlyList<WorkId> Closed { get; init; } = [];

    /// <summary>What is to be told now.</summary>
    public IReadOnlyList<PendingTell> Told { get; init; } = [];

    /// <summary>Whether this is the whole agenda, as <see cref="DescribeAgenda"/> asks for.</summary>
    public bool IsWhole { get; init; }

    /// <summary>Whether all of it waits for an operator's word, since the group was restored.</summary>
    public bool IsResting { get; init; }
}

/// <summary>To the machine: say all that is on the agenda. Answered by <see cref="ScheduledWorkChanged"/>.</summary>
internal sealed record DescribeAgenda : ILocalMessage
{
    public static DescribeAgenda Instance { get; } = new();
}
