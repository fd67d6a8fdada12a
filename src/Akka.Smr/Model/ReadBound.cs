namespace Akka.Smr;

/// <summary>
/// How new the state must be that a query sees, where it need not be the newest. Whichever replica is new enough answers from its own state,
/// the nearest one first, and needs no leader for that.
/// <list type="bullet">
/// <item>To read what was written: <c>AtLeast(written.Index)</c>, with the <see cref="SmrResult{T}.Index"/> of the write.</item>
/// <item>Never to see less than before: <c>AtLeast(seen.Index)</c>, with that of the last answer, whoever has got it and through whichever node.</item>
/// <item>To see what was so a moment ago: <c>NoOlderThan(TimeSpan.FromSeconds(2))</c>.</item>
/// </list>
/// </summary>
public sealed record ReadBound
{
    private ReadBound(long index, TimeSpan? age) => (Index, Age) = (index, age);

    /// <summary>The place in the log up to which the state must go at least; zero for any.</summary>
    public long Index { get; }

    /// <summary>How old the state may be; null for any age.</summary>
    public TimeSpan? Age { get; }

    /// <summary>Whether every state will do.</summary>
    internal bool IsNone => Index == 0 && Age is null;

    /// <summary>
    /// The state includes everything up to this place in the log. An index that the group has not reached is refused at once
    /// (<see cref="SmrRejection.StateTooOld"/>), for no answer can have named it.
    /// </summary>
    /// <param name="index">The <see cref="SmrResult{T}.Index"/> of an answer; zero for any state.</param>
    public static ReadBound AtLeast(long index) => index >= 0
        ? new ReadBound(index, age: null)
        : throw new ArgumentOutOfRangeException(nameof(index), index, "The log begins at 1: give the index of an answer, or 0 for any state.");

    /// <summary>
    /// The state includes everything that was acknowledged, to anybody, longer than this before the query was asked. That relies on the clock
    /// of the one replica that answers, and on no other.
    /// </summary>
    /// <param name="age">More than nothing. For a state that is up to date ask with <see cref="ReadConsistency.Linearizable"/>.</param>
    public static ReadBound NoOlderThan(TimeSpan age) => age > TimeSpan.Zero
        ? new ReadBound(index: 0, age)
        : throw new ArgumentOutOfRangeException(nameof(age), age, "A state is always a little old: give a time above zero, or ask with ReadConsistency.Linearizable.");

    /// <summary>From numbers that came over the wire, of which zero is none.</summary>
    internal static ReadBound Of(long index, long ageTicks) => new(index, ageTicks > 0 ? TimeSpan.FromTicks(ageTicks) : null);

    /// <summary>Both this bound and the other one.</summary>
    public ReadBound And(ReadBound other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new ReadBound(Math.Max(Index, other.Index), Age is null || other.Age < Age ? other.Age : Age);
    }

    /// <summary>The bound in words that follow "a state that".</summary>
    public override string ToString() => (Index, Age) switch
    {
        (_, null) => $"goes up to index {Index} of the log",
        (0, { } age) => $"is no older than {age}",
        var (index, age) => $"goes up to index {index} of the log and is no older than {age}",
    };
}
