using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>The keys that a request selects: one key, a half-open range, or all keys from a key on. Keys are ordered bytewise.</summary>
internal readonly record struct KeyBounds
{
    private static readonly ByteString Unbounded = ByteString.CopyFrom(0);

    private KeyBounds(ByteString from, ByteString? end, bool isOne) => (From, End, IsOne) = (from, end, isOne);

    /// <summary>The inclusive lower bound.</summary>
    public ByteString From { get; }

    /// <summary>The exclusive upper bound; null for an unbounded range or a single key.</summary>
    public ByteString? End { get; }

    /// <summary>True if only <see cref="From"/> is selected.</summary>
    public bool IsOne { get; }

    /// <summary>All keys.</summary>
    public static KeyBounds All { get; } = new(ByteString.Empty, end: null, isOne: false);

    /// <summary>Creates bounds from the two fields of a request.</summary>
    /// <param name="key">The first key.</param>
    /// <param name="rangeEnd">The exclusive end. Empty selects only the first key; a zero byte means no upper bound.</param>
    public static KeyBounds Of(ByteString key, ByteString rangeEnd) =>
        rangeEnd.IsEmpty ? One(key) : new KeyBounds(key, rangeEnd.Equals(Unbounded) ? null : rangeEnd, isOne: false);

    /// <inheritdoc cref="Of(ByteString, ByteString)"/>
    public static KeyBounds Of(KeySpan span) => Of(span.Key, span.RangeEnd);

    /// <summary>One key.</summary>
    /// <param name="key">The key.</param>
    public static KeyBounds One(ByteString key) => new(key, end: null, isOne: true);

    /// <summary>Compares keys bytewise.</summary>
    public static int Compare(ByteString left, ByteString right) => left.Span.SequenceCompareTo(right.Span);

    /// <summary>Compares bounds in a total order: only identical bounds are equal.</summary>
    public static int Compare(KeyBounds left, KeyBounds right)
    {
        var order = Compare(left.From, right.From);
        if (order == 0)
            order = right.IsOne.CompareTo(left.IsOne);
        if (order == 0)
            order = (left.End is null).CompareTo(right.End is null);
        return order != 0 || left.End is null ? order : Compare(left.End, right.End!);
    }

    /// <summary>Returns true if the key is within the bounds.</summary>
    public bool Contains(ByteString key) => IsOne ? key.Equals(From) : Compare(key, From) >= 0 && !IsPast(key);

    /// <summary>Returns true if the key, and so every later key, comes after the bounds.</summary>
    public bool IsPast(ByteString key) => IsOne ? Compare(key, From) > 0 : End is not null && Compare(key, End) >= 0;

    /// <summary>Returns true if a key can be within both bounds.</summary>
    public bool Intersects(in KeyBounds other) =>
        IsOne ? other.Contains(From)
            : other.IsOne ? Contains(other.From)
            : !IsPast(other.From) && !other.IsPast(From) && !IsEmpty && !other.IsEmpty;

    /// <summary>Converts the bounds to their protobuf form.</summary>
    public KeySpan ToMessage() => new() { Key = From, RangeEnd = IsOne ? ByteString.Empty : End ?? Unbounded };

    /// <summary>True if the range ends at or before its first key.</summary>
    public bool IsEmpty => !IsOne && IsPast(From);
}
