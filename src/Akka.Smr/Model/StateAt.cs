namespace Akka.Smr;

/// <summary>A state of the past, for audits: as of a place in the log, or of a time. See <see cref="SmrClient.Query{T}(object, StateAt, CancellationToken)"/>.</summary>
public sealed record StateAt
{
    /// <summary>The state as it was when the entry of the log at this index had been applied, and none after it.</summary>
    /// <param name="index">The <see cref="SmrResult{T}.Index"/> of an answer; from 1.</param>
    public StateAt(long index) => Index = index > 0
        ? index
        : throw new ArgumentOutOfRangeException(nameof(index), index, "The log begins at 1: give the index of an answer.");

    /// <summary>The state as it was at a time, by the clocks of those who led: that of the last entry which carries no later one.</summary>
    /// <param name="time">A time that has passed.</param>
    public StateAt(DateTimeOffset time) => Time = time;

    /// <summary>The place in the log; zero if a time is meant.</summary>
    public long Index { get; }

    /// <summary>The time; null if a place in the log is meant.</summary>
    public DateTimeOffset? Time { get; }

    /// <inheritdoc />
    public override string ToString() => Time is { } time ? $"the state at {time.UtcDateTime:O}" : $"the state at index {Index}";
}
