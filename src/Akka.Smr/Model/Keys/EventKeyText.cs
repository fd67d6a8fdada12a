using Akka.Smr.Runtime;

namespace Akka.Smr.Model.Keys;

/// <summary>Recognizes the key of an aggregate's event, <c>REGION/FEED:SEQUENCE:TICKS</c>, within an idempotency key.</summary>
[ExtensionApi]
internal static class EventKeyText
{
    // The UTC ticks of every time from the year 318 to 3168 have this length.
    private const int TicksDigits = 18;

    /// <summary>Returns the position of the slash after the region, and that after the ticks; null if the text has no such key.</summary>
    public static (int Slash, int End)? FindIn(string text)
    {
        for (var slash = text.IndexOf('/'); slash >= 0; slash = text.IndexOf('/', slash + 1))
        {
            // A history's feed has a negative number.
            var rest = text.AsSpan(slash + 1).TrimStart('-');
            if (TrySkipNumber(ref rest) && TrySkipNumber(ref rest) && CountDigits(rest) >= TicksDigits)
                return (slash, text.Length - rest.Length + TicksDigits);
        }

        return null;
    }

    private static bool TrySkipNumber(ref ReadOnlySpan<char> text)
    {
        var digits = CountDigits(text);
        if (digits == 0 || text[digits..] is not [':', ..])
            return false;
        text = text[(digits + 1)..];
        return true;
    }

    private static int CountDigits(ReadOnlySpan<char> text) =>
        text.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? end : text.Length;
}
