using System.Text;
using Akka.Smr.Coordination.Keys;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Model;

/// <summary>Converts keys and key ranges to the store's representation, which is UTF-8.</summary>
internal static class KeyBytes
{
    // Without strict encoding, two strings that are not valid Unicode could map to the same key.
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>A single zero byte. As a key it is the smallest possible key; as a range end it means "no upper bound".</summary>
    public static readonly ByteString Zero = ByteString.CopyFrom(0);

    /// <summary>Encodes a key. Throws <see cref="ArgumentException"/> if the key is empty or not valid Unicode.</summary>
    public static ByteString Of(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return ByteString.CopyFrom(key, Strict);
    }

    /// <summary>Returns the first key of a range and its exclusive end, as defined in <c>store.proto</c>.</summary>
    public static (ByteString Key, ByteString RangeEnd) Of(KeyRange keys)
    {
        if (!keys.IsPrefix)
            return (Of(keys.Key), ByteString.Empty);
        if (keys.Key.Length == 0)
            return (Zero, Zero);

        var first = Of(keys.Key);
        return (first, EndOf(first));
    }

    /// <summary>Returns the first key after all keys with the prefix, or <see cref="Zero"/> if there is none.</summary>
    public static ByteString EndOf(ByteString prefix)
    {
        var end = prefix.Span.TrimEnd(byte.MaxValue).ToArray();
        if (end.Length == 0)
            return Zero;
        end[^1]++;
        return UnsafeByteOperations.UnsafeWrap(end);
    }

    /// <summary>Returns true if a key is within a span.</summary>
    public static bool IsWithin(ByteString key, ByteString first, ByteString rangeEnd)
    {
        if (rangeEnd.IsEmpty)
            return key.Equals(first);
        return key.Span.SequenceCompareTo(first.Span) >= 0 && (rangeEnd.Equals(Zero) || key.Span.SequenceCompareTo(rangeEnd.Span) < 0);
    }
}
