using System.Numerics;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// Hashes scalars for a <see cref="FullFingerprint"/>, with the parts that <see cref="Fingerprint.OfScalar"/> leaves out. The results are
/// stored in the log, so they must never change.
/// </summary>
internal static class ScalarContent
{
    private const int SampledDecimalPlaces = 18;

    /// <summary>Returns true if another value with the same <see cref="Fingerprint.OfScalar"/> may have another hash here.</summary>
    public static bool ExceedsSample(object value) => value is string text
        ? HasSurrogates(text)
        : value is Enum or DateTimeOffset or BigInteger or Int128 or UInt128 or decimal { Scale: > SampledDecimalPlaces };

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

    /// <summary>Hashes any other scalar. A fraction keeps its summary when its member changes to a more precise type.</summary>
    public static ContentHash Of(object value)
    {
        var sample = Fingerprint.OfScalar(value);
        var summary = value switch
        {
            double number when FitsDecimal(number) => Fingerprint.OfDecimal((decimal)number),
            float number when FitsDecimal(number) => Fingerprint.OfDecimal((decimal)number),
            _ => sample,
        };
        return new ContentHash(sample + Fingerprint.Mix(RestOf(value)), summary, summary);
    }

    /// <summary>Hashes an enum. Its name is the summary, because a deployment may renumber the members.</summary>
    public static ContentHash OfEnum(Enum value, HashedType type)
    {
        var number = Fingerprint.OfScalar(value);
        var summary = number != 0 && type.HasStableNames ? Fingerprint.OfText(value.ToString()) : number;
        return new ContentHash(number, summary, summary);
    }

    private static bool HasSurrogates(ReadOnlySpan<char> text) => text.ContainsAnyInRange('\uD800', '\uDFFF');

    private static bool FitsDecimal(double number) => double.IsFinite(number) && !double.IsInteger(number) && Math.Abs(number) > 1e-9;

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
        number >= long.MinValue && number <= ulong.MaxValue ? 0 : ItemsHash.Of(number.ToByteArray()).Ordered;
}
