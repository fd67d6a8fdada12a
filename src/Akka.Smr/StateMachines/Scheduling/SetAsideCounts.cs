using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>The numbers of timers, and of effects and their results, that wait for an operator.</summary>
/// <remarks>
/// Such work is a timer that is never due, and whose interval says which of the two it is. So snapshots, backups and handovers need no
/// format for it. A handover shifts the due time by the difference between two cluster times. The numbers have no limit: each item
/// replaces a pending timer or effect, and counts towards <see cref="WorkMemory"/> as that did.
/// </remarks>
[ExtensionApi]
internal readonly record struct SetAsideCounts(int Timers, int Results)
{
    /// <summary>The interval of a timer's command that is set aside.</summary>
    public const long TimerInterval = 1;

    /// <summary>The interval of an effect's result that is set aside.</summary>
    public const long ResultInterval = 2;

    public static bool Includes(PendingTimer timer) =>
        timer is { DueTicks: > long.MaxValue / 2, IntervalTicks: TimerInterval or ResultInterval };

    public SetAsideCounts Add(PendingTimer timer, int count) => timer.IntervalTicks == TimerInterval
        ? this with { Timers = Timers + count }
        : this with { Results = Results + count };
}
