using System.Text;
using Akka.Smr.Coordination.Keys;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Model;

/// <summary>Keys and spans of keys as the store has them: in UTF-8.</summary>
internal static class KeyBytes
{
    // Two texts that are no Unicode would otherwise become the same key.
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>As a key the least there is, and as the end of a span all keys from there on.</summary>
    public static readonly ByteString Zero = ByteString.CopyFrom(0);

    /// <summary>Throws <see cref="ArgumentException"/> for what can't be a key.</summary>
    public static ByteString Of(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return ByteString.CopyFrom(key, Strict);
    }

    /// <summary>The first key of a span, and the first behind it, as <c>store.proto</c> has them.</summary>
    public static (ByteString Key, ByteString RangeEnd) Of(KeyRange keys)
    {
        if (!keys.IsPrefix)
            return (Of(keys.Key), ByteString.Empty);
        if (keys.Key.Length == 0)
            return (Zero, Zero);

        var first = Of(keys.Key);
        return (first, EndOf(first));
    }

    /// <summary>The first key behind all that begin so; <see cref="Zero"/> if there is none.</summary>
    public static ByteString EndOf(ByteString prefix)
    {
        var end = prefix.Span.TrimEnd(byte.MaxValue).ToArray();
        if (end.Length == 0)
            return Zero;
        end[^1]++;
        return UnsafeByteOperations.UnsafeWrap(end);
    }

    /// <summary>Whether a key lies in a span.</summary>
    public static bool IsWithin(ByteString key, ByteString first, ByteString rangeEnd)
    {
        if (rangeEnd.IsEmpty)
            return key.Equals(first);
        return key.Span.SequenceCompareTo(first.Span) >= 0 && (rangeEnd.Equals(Zero) || key.Span.SequenceCompareTo(rangeEnd.Span) < 0);
    }
}
