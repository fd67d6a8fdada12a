namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>A timer that has not fired yet.</summary>
/// <param name="Key">The state machine's name for it.</param>
/// <param name="DueTicks">The due time, in cluster time.</param>
/// <param name="IntervalTicks">The period; zero for a timer that fires once.</param>
/// <param name="Id">The timer's id, which orders timers that are due at the same time.</param>
/// <param name="Command">The serialized command that it runs.</param>
internal sealed record PendingTimer(string Key, long DueTicks, long IntervalTicks, WorkId Id, ReadOnlyMemory<byte> Command)
    : IComparable<PendingTimer>
{
    public int CompareTo(PendingTimer? other) =>
        other is null ? 1 : DueTicks != other.DueTicks ? DueTicks.CompareTo(other.DueTicks) : Id.CompareTo(other.Id);

    /// <summary>
    /// Returns this timer at its next due time in the future. Missed periods are skipped, so it fires once for all of them.
    /// </summary>
    /// <param name="nowTicks">The cluster time.</param>
    /// <param name="saturate">
    /// True to limit the due time to <see cref="long.MaxValue"/>. False for entries that are not checked: 1.0.0 lets the due time overflow,
    /// so that the timer fires again, and its entries must keep their results.
    /// </param>
    public PendingTimer After(long nowTicks, bool saturate)
    {
        if (saturate)
        {
            // The due time may have overflowed in an earlier entry, so the difference needs more than 64 bits.
            var untilNext = IntervalTicks - (long)(((Int128)nowTicks - DueTicks) % IntervalTicks);
            return this with { DueTicks = untilNext > long.MaxValue - nowTicks ? long.MaxValue : nowTicks + untilNext };
        }

        var periods = ((nowTicks - DueTicks) / IntervalTicks) + 1;
        return this with { DueTicks = DueTicks + (periods * IntervalTicks) };
    }
}
