namespace Akka.Smr.Values.Hashes;

/// <summary>The hashes of a value in a <see cref="FullFingerprint"/>.</summary>
/// <param name="Exact">Comparable between replicas that have the same types.</param>
/// <param name="Named">Depends on the stored names of members and enum values, and not on members that are null, zero or empty.</param>
internal readonly record struct ContentHash(ulong Exact, ulong Named)
{
    public static ContentHash Of(ulong scalar) => new(scalar, scalar);

    public static ContentHash operator +(in ContentHash left, in ContentHash right) =>
        new(left.Exact + right.Exact, left.Named + right.Named);
}

/// <summary>
/// The hash of consecutive items: a polynomial with one coefficient for each. Concatenation is associative, so the result does not depend
/// on how items are grouped. The base is 1 for items without an order.
/// </summary>
/// <param name="Sum">The value of the polynomial.</param>
/// <param name="Power">The base to the power of the number of items.</param>
internal readonly record struct ItemsHash(ContentHash Sum, ulong Power)
{
    private const ulong Base = 0x9E3779B97F4A7C15;

    public static ItemsHash Empty => new(default, 1);

    /// <summary>Returns an item's coefficient, which is not zero for a zero.</summary>
    public static ulong OfItem(ulong hash) => Fingerprint.Mix(hash + Base);

    public static ItemsHash Of(in ContentHash item, bool isOrdered) =>
        new(new(OfItem(item.Exact), OfItem(item.Named)), isOrdered ? Base : 1);

    /// <summary>Returns the same as concatenating the bytes one by one.</summary>
    public static ItemsHash Of(ReadOnlySpan<byte> bytes, bool isOrdered)
    {
        var (sum, power, step) = (0UL, 1UL, isOrdered ? Base : 1);
        foreach (var one in bytes)
            (sum, power) = (sum + (OfItem(one) * power), power * step);
        return new(ContentHash.Of(sum), power);
    }

    public ItemsHash Concat(in ItemsHash next) =>
        new(Sum + new ContentHash(next.Sum.Exact * Power, next.Sum.Named * Power), Power * next.Power);
}
