namespace Akka.Smr;

/// <summary>
/// Selects a historical state by log index or by time, for example for an audit. See
/// <see cref="SmrClient.Query{T}(object, StateAt, CancellationToken)"/>.
/// </summary>
public sealed record StateAt
{
    /// <summary>Selects the state immediately after the log entry at this index was applied.</summary>
    /// <param name="index">The <see cref="SmrResult{T}.Index"/> of a result; at least 1.</param>
    public StateAt(long index) => Index = index > 0
        ? index
        : throw new ArgumentOutOfRangeException(nameof(index), index, "The log begins at 1. Pass the Index of a result.");

    /// <summary>
    /// Selects the state after the last entry whose timestamp is not later than this time. Timestamps come from the leaders' clocks.
    /// </summary>
    /// <param name="time">A time in the past.</param>
    public StateAt(DateTimeOffset time) => Time = time;

    /// <summary>The log index; zero if the state is selected by time.</summary>
    public long Index { get; }

    /// <summary>The time; null if the state is selected by index.</summary>
    public DateTimeOffset? Time { get; }

    /// <inheritdoc />
    public override string ToString() => Time is { } time ? $"the state at {time.UtcDateTime:O}" : $"the state at index {Index}";
}
