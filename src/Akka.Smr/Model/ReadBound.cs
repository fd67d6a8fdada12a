namespace Akka.Smr;

/// <summary>
/// A limit on the staleness of the state that a query reads. Any replica that is fresh enough answers from its local state, without a
/// leader. The nearest replica is tried first.
/// <list type="bullet">
/// <item>Read-your-writes: <c>AtLeast(written.Index)</c>, with the <see cref="SmrResult{T}.Index"/> of the write.</item>
/// <item>Monotonic reads: <c>AtLeast(seen.Index)</c>, with the index of the last result, from any client or node.</item>
/// <item>Bounded staleness: <c>NoOlderThan(TimeSpan.FromSeconds(2))</c>.</item>
/// </list>
/// </summary>
public sealed record ReadBound
{
    private ReadBound(long index, TimeSpan? age) => (Index, Age) = (index, age);

    /// <summary>The minimum log index that the state must include; zero for no minimum.</summary>
    public long Index { get; }

    /// <summary>The maximum age of the state; null for no limit.</summary>
    public TimeSpan? Age { get; }

    /// <summary>True if any state satisfies the bound.</summary>
    internal bool IsNone => Index == 0 && Age is null;

    /// <summary>
    /// Requires a state that includes the log up to this index. An index that the group has not reached is rejected immediately
    /// (<see cref="SmrRejection.StateTooOld"/>), because no result can have carried it.
    /// </summary>
    /// <param name="index">The <see cref="SmrResult{T}.Index"/> of a result; zero for any state.</param>
    public static ReadBound AtLeast(long index) => index >= 0
        ? new ReadBound(index, age: null)
        : throw new ArgumentOutOfRangeException(
            nameof(index), index, "The log begins at 1. Pass the Index of a result, or 0 for any state.");

    /// <summary>
    /// Requires a state that includes every command that was acknowledged to any client more than this long before the query was sent. This
    /// relies only on the clock of the replica that answers.
    /// </summary>
    /// <param name="age">A positive duration. To read the latest state, use <see cref="ReadConsistency.Linearizable"/>.</param>
    public static ReadBound NoOlderThan(TimeSpan age) => age > TimeSpan.Zero
        ? new ReadBound(index: 0, age)
        : throw new ArgumentOutOfRangeException(
            nameof(age), age, "The age must be greater than zero. To read the latest state, use ReadConsistency.Linearizable.");

    /// <summary>Creates a bound from its wire format, in which zero means no limit.</summary>
    internal static ReadBound Of(long index, long ageTicks) => new(index, ageTicks > 0 ? TimeSpan.FromTicks(ageTicks) : null);

    /// <summary>Returns a bound that requires both this bound and the other one.</summary>
    public ReadBound And(ReadBound other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new ReadBound(Math.Max(Index, other.Index), Age is null || other.Age < Age ? other.Age : Age);
    }

    /// <summary>Describes the bound as a phrase that follows "a state that".</summary>
    public override string ToString() => (Index, Age) switch
    {
        (_, null) => $"goes up to index {Index} of the log",
        (0, { } age) => $"is no older than {age}",
        var (index, age) => $"goes up to index {index} of the log and is no older than {age}",
    };
}
