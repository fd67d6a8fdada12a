using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>The numbers of timers, and of effects and their results, that wait for an operator.</summary>
/// <remarks>
/// Such work is a timer that is never due, and whose interval says which of the two it is. So snapshots, backups and handovers need no
/// format for it. A handover shifts the due time by the difference between two cluster times.
/// </remarks>
[ExtensionApi]
internal readonly record struct SetAsideCounts(int Timers, int Results)
{
    /// <summary>The interval of a timer's command that is set aside.</summary>
    public const long TimerInterval = 1;

    /// <summary>The interval of an effect's result that is set aside.</summary>
    public const long ResultInterval = 2;

    // These limits affect replicated state, so they must never change. Timers have their own, so that they cannot displace results.
    private const int MaxTimers = 1000;
    private const int MaxResults = 10_000;

    public static int LimitOf(bool isResult) => isResult ? MaxResults : MaxTimers;

    public bool IsFull(bool isResult) => (isResult ? Results : Timers) >= LimitOf(isResult);

    public static bool Includes(PendingTimer timer) =>
        timer is { DueTicks: > long.MaxValue / 2, IntervalTicks: TimerInterval or ResultInterval };

    public SetAsideCounts Add(PendingTimer timer, int count) => timer.IntervalTicks == TimerInterval
        ? this with { Timers = Timers + count }
        : this with { Results = Results + count };
}
