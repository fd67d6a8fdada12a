using System.Numerics;

namespace Akka.Smr.Values.Hashes;

/// <summary>
/// Hashes scalars for a <see cref="FullFingerprint"/>, with the parts that <see cref="Fingerprint.OfScalar"/> leaves out. The results are
/// stored in the log, so they must never change.
/// </summary>
internal static class ScalarContent
{
    private const int SampledDecimalPlaces = 18;

    /// <summary>Hashes a text. Half of a surrogate pair counts as the replacement character, as which it is stored.</summary>
    public static ContentHash OfText(ReadOnlySpan<char> text)
    {
        var hash = Fingerprint.OfText(text);
        if (HasSurrogates(text))
        {
            foreach (var rune in text.EnumerateRunes())
                hash = rune.IsBmp ? hash : Fingerprint.Append(hash, (ulong)rune.Value);
        }

        return ContentHash.Of(hash);
    }

    /// <summary>Hashes any other scalar except an enum.</summary>
    public static ContentHash Of(object value) => ContentHash.Of(Fingerprint.OfScalar(value) + Fingerprint.Mix(RestOf(value)));

    private static bool HasSurrogates(ReadOnlySpan<char> text) => text.ContainsAnyInRange('\uD800', '\uDFFF');

    private static ulong RestOf(object value) => value switch
    {
        DateTimeOffset time => (ulong)time.TotalOffsetMinutes,
        decimal { Scale: > SampledDecimalPlaces } number => (ulong)(long)(number % 1e-18m * 1e28m),
        BigInteger number => RestOfInteger(number),
        Int128 number => RestOfInteger(number),
        UInt128 number => RestOfInteger(number),
        _ => 0,
    };

    // A small number that is declared as object may be read back as a long.
    private static ulong RestOfInteger(BigInteger number) =>
        number >= long.MinValue && number <= ulong.MaxValue ? 0 : ItemsHash.Of(number.ToByteArray(), isOrdered: true).Sum.Exact;
}
