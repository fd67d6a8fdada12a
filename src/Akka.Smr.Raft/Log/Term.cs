namespace Akka.Smr.Raft.Log;

/// <summary>A Raft term. At most one leader is elected in each term (§3.3).</summary>
/// <param name="Value">The term number; never negative.</param>
internal readonly record struct Term(long Value) : IComparable<Term>
{
    /// <summary>The term before the first election.</summary>
    public static Term Zero => default;

    /// <summary>
    /// The highest term that is accepted. No group comes near it. A higher number indicates corruption or an attack, and adopting it would
    /// leave no room for further elections.
    /// </summary>
    public static Term Latest => new(long.MaxValue / 2);

    /// <summary>The term after this one.</summary>
    public Term Next => new(Value + 1);

    /// <summary>The term before this one.</summary>
    public Term Previous => new(Value - 1);

    /// <summary>The smaller of the two.</summary>
    public static Term Min(Term left, Term right) => left.Value <= right.Value ? left : right;

    /// <summary>The greater of the two.</summary>
    public static Term Max(Term left, Term right) => left.Value >= right.Value ? left : right;

    /// <inheritdoc />
    public int CompareTo(Term other) => Value.CompareTo(other.Value);

    /// <inheritdoc />
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>True if <paramref name="left"/> is less than <paramref name="right"/>.</summary>
    public static bool operator <(Term left, Term right) => left.Value < right.Value;

    /// <summary>True if <paramref name="left"/> is greater than <paramref name="right"/>.</summary>
    public static bool operator >(Term left, Term right) => left.Value > right.Value;

    /// <summary>True if <paramref name="left"/> is less than or equal to <paramref name="right"/>.</summary>
    public static bool operator <=(Term left, Term right) => left.Value <= right.Value;

    /// <summary>True if <paramref name="left"/> is greater than or equal to <paramref name="right"/>.</summary>
    public static bool operator >=(Term left, Term right) => left.Value >= right.Value;
}
