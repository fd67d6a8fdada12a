namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>A timer that has yet to go off.</summary>
/// <param name="Key">The state machine's name for it.</param>
/// <param name="DueTicks">In cluster time.</param>
/// <param name="IntervalTicks">From one time to the next; zero for a timer that goes off once.</param>
/// <param name="Origin">Decides between timers that are due at the same time.</param>
/// <param name="Command">What it runs, as bytes.</param>
internal sealed record PendingTimer(string Key, long DueTicks, long IntervalTicks, WorkId Origin, ReadOnlyMemory<byte> Command) : IComparable<PendingTimer>
{
    public int CompareTo(PendingTimer? other) =>
        other is null ? 1 : DueTicks != other.DueTicks ? DueTicks.CompareTo(other.DueTicks) : Origin.CompareTo(other.Origin);

    /// <summary>The same timer, for the first of its times that is still to come: those that were missed are made up for once.</summary>
    public PendingTimer After(long nowTicks)
    {
        var periods = ((nowTicks - DueTicks) / IntervalTicks) + 1;
        return this with { DueTicks = DueTicks + (periods * IntervalTicks) };
    }
}
