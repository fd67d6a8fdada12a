using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>Which keys a message means: one, those from a key up to another, or all from a key on. They are ordered by their bytes.</summary>
internal readonly record struct KeyBounds
{
    private static readonly ByteString FromThereOn = ByteString.CopyFrom(0);

    private KeyBounds(ByteString from, ByteString? end, bool isOne) => (From, End, IsOne) = (from, end, isOne);

    /// <summary>The first key that may be meant.</summary>
    public ByteString From { get; }

    /// <summary>The first key after it that is not; null for no end, and for a single one.</summary>
    public ByteString? End { get; }

    /// <summary>Whether the first is the only one.</summary>
    public bool IsOne { get; }

    /// <summary>All keys.</summary>
    public static KeyBounds All { get; } = new(ByteString.Empty, end: null, isOne: false);

    /// <summary>Reads the two fields by which messages say it.</summary>
    /// <param name="key">The first.</param>
    /// <param name="rangeEnd">Empty for it alone; a zero byte for no end.</param>
    public static KeyBounds Of(ByteString key, ByteString rangeEnd) =>
        rangeEnd.IsEmpty ? One(key) : new KeyBounds(key, rangeEnd.Equals(FromThereOn) ? null : rangeEnd, isOne: false);

    /// <inheritdoc cref="Of(ByteString, ByteString)"/>
    public static KeyBounds Of(KeySpan span) => Of(span.Key, span.RangeEnd);

    /// <summary>One key.</summary>
    /// <param name="key">The key.</param>
    public static KeyBounds One(ByteString key) => new(key, end: null, isOne: true);

    /// <summary>Compares keys as they are ordered.</summary>
    public static int Compare(ByteString left, ByteString right) => left.Span.SequenceCompareTo(right.Span);

    /// <summary>An order in which no two are equal that differ.</summary>
    public static int Compare(KeyBounds left, KeyBounds right)
    {
        var order = Compare(left.From, right.From);
        if (order == 0)
            order = right.IsOne.CompareTo(left.IsOne);
        if (order == 0)
            order = (left.End is null).CompareTo(right.End is null);
        return order != 0 || left.End is null ? order : Compare(left.End, right.End!);
    }

    /// <summary>Whether the key is meant.</summary>
    public bool Contains(ByteString key) => IsOne ? key.Equals(From) : Compare(key, From) >= 0 && !IsPast(key);

    /// <summary>Whether the key and all after it come after those that are meant.</summary>
    public bool IsPast(ByteString key) => IsOne ? Compare(key, From) > 0 : End is not null && Compare(key, End) >= 0;

    /// <summary>Whether a key can be meant by both.</summary>
    public bool Intersects(in KeyBounds other) =>
        IsOne ? other.Contains(From)
            : other.IsOne ? Contains(other.From)
            : !IsPast(other.From) && !other.IsPast(From) && !IsEmpty && !other.IsEmpty;

    /// <summary>As messages say it.</summary>
    public KeySpan ToMessage() => new() { Key = From, RangeEnd = IsOne ? ByteString.Empty : End ?? FromThereOn };

    /// <summary>Whether the range ends at or before its first key.</summary>
    public bool IsEmpty => !IsOne && IsPast(From);
}
