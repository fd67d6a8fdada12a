namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>The hashes of a value in a <see cref="FullFingerprint"/>.</summary>
/// <param name="Exact">Depends on the position of every member and item.</param>
/// <param name="Summary">Stays the same when a member is renamed, or is added and stays unset.</param>
/// <param name="WithoutDefaults">The summary without the members that have their declared defaults.</param>
internal readonly record struct ContentHash(ulong Exact, ulong Summary, ulong WithoutDefaults)
{
    public static ContentHash Of(ulong scalar) => new(scalar, scalar, scalar);

    public static ContentHash operator +(in ContentHash left, in ContentHash right) =>
        new(left.Exact + right.Exact, left.Summary + right.Summary, left.WithoutDefaults + right.WithoutDefaults);
}

/// <summary>The hash of consecutive items. Concatenation is associative, so the result does not depend on how items are grouped.</summary>
/// <param name="Sum">The hashes that ignore the order.</param>
/// <param name="Ordered">A polynomial with one coefficient for each item.</param>
/// <param name="Power">The polynomial's base to the power of the number of items.</param>
internal readonly record struct ItemsHash(ContentHash Sum, ulong Ordered, ulong Power)
{
    private const ulong Base = 0x9E3779B97F4A7C15;

    public static ItemsHash Empty => new(default, 0, 1);

    public static ItemsHash Of(in ContentHash item)
    {
        var exact = Fingerprint.Mix(item.Exact + Base);
        return new(new(exact, Fingerprint.Mix(item.Summary + Base), Fingerprint.Mix(item.WithoutDefaults + Base)), exact, Base);
    }

    /// <summary>Returns the same as concatenating the bytes one by one.</summary>
    public static ItemsHash Of(ReadOnlySpan<byte> bytes)
    {
        var (sum, ordered, power) = (0UL, 0UL, 1UL);
        foreach (var one in bytes)
        {
            var mixed = Fingerprint.Mix(one + Base);
            (sum, ordered, power) = (sum + mixed, (ordered * Base) + mixed, power * Base);
        }

        return new(ContentHash.Of(sum), ordered, power);
    }

    public ItemsHash Concat(in ItemsHash next) => new(Sum + next.Sum, (Ordered * next.Power) + next.Ordered, Power * next.Power);
}
