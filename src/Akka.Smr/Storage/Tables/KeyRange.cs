namespace Akka.Smr.Storage.Tables;

/// <summary>The keys from one key up to another, which is excluded. Keys are ordered by their unsigned bytes.</summary>
internal readonly record struct KeyRange(byte[] From, byte[] To)
{
    /// <summary>The maximum length of a key.</summary>
    public const int MaxKeyBytes = 8192;

    /// <summary>A bound that is above every key.</summary>
    public static byte[] End { get; } = [.. Enumerable.Repeat(byte.MaxValue, MaxKeyBytes + 2)];

    public static KeyRange All => new([], End);

    public bool IsEmpty => Compare(From, To) >= 0;

    public static int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => left.SequenceCompareTo(right);

    /// <summary>Returns the lowest key that is above a key.</summary>
    public static byte[] After(ReadOnlySpan<byte> key) => [.. key, 0];

    public static byte[] Min(byte[] left, byte[] right) => Compare(left, right) <= 0 ? left : right;

    public static byte[] Max(byte[] left, byte[] right) => Compare(left, right) >= 0 ? left : right;

    /// <summary>Returns the part of this range that a scan has yet to read after a key.</summary>
    public KeyRange Beyond(byte[] key, bool descending) => descending ? this with { To = key } : this with { From = After(key) };
}
