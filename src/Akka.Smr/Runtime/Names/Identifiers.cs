using System.Runtime.CompilerServices;
using System.Text;

namespace Akka.Smr.Runtime.Names;

/// <summary>
/// Validates and prints ids, names and keys. They are stored as UTF-8, where all unpaired surrogates become the same character.
/// </summary>
[ExtensionApi]
internal static class Identifiers
{
    /// <summary>The limit on a new tag or timer key, and on the id in a call, in UTF-8. Longer ones that are stored stay valid.</summary>
    public const int MaxBytes = 4096;

    /// <summary>Returns the error for a new identifier that is too long, or null. It takes no longer for a longer text.</summary>
    /// <param name="text">The identifier.</param>
    /// <param name="kind">What it is, such as "timer key".</param>
    /// <param name="owner">An id that the text may contain, and whose length is therefore added to the limit.</param>
    public static string? Excess(string text, string kind, string owner = "")
    {
        var limit = MaxBytes + Encoding.UTF8.GetByteCount(owner);
        return text.Length > limit || Encoding.UTF8.GetByteCount(text) > limit
            ? $"The {kind} has {text.Length} characters, and exceeds the limit of {limit} bytes in UTF-8. Use a shorter one, or its hash."
            : null;
    }

    /// <summary>Throws an <see cref="ArgumentException"/> with the <see cref="Excess"/>, if there is one.</summary>
    public static void ThrowIfTooLong(string text, string kind, string owner = "")
    {
        if (Excess(text, kind, owner) is { } excess)
            throw new ArgumentException(excess);
    }

    /// <summary>
    /// Replaces line breaks and other control characters by spaces. A text from a caller could otherwise forge a line of a log, or send
    /// commands to a terminal.
    /// </summary>
    public static string OnOneLine(string text) =>
        text.Any(IsUnprintable) ? string.Concat(text.Select(static one => IsUnprintable(one) ? ' ' : one)) : text;

    /// <summary>Returns the error for a text with an unpaired surrogate, or null.</summary>
    /// <param name="text">The identifier.</param>
    /// <param name="kind">What it is, such as "session name".</param>
    public static string? Problem(string? text, string kind)
    {
        for (var i = text.AsSpan().IndexOfAnyInRange('\uD800', '\uDFFF'); i >= 0 && i < text!.Length; i++)
        {
            if (char.IsSurrogatePair(text, i))
            {
                i++;
            }
            else if (char.IsSurrogate(text[i]))
            {
                return $"The {kind} has the unpaired surrogate U+{(int)text[i]:X4} at index {i}, perhaps because a string was cut inside "
                    + "a character. Pass valid Unicode.";
            }
        }

        return null;
    }

    /// <summary>Throws an <see cref="ArgumentException"/> for a text with an unpaired surrogate.</summary>
    public static void ThrowIfMalformed(string? text, string kind, [CallerArgumentExpression(nameof(text))] string? parameter = null)
    {
        if (Problem(text, kind) is { } problem)
            throw new ArgumentException(problem, parameter);
    }

    private static bool IsUnprintable(char character) => char.IsControl(character) || character is '\u2028' or '\u2029';
}
