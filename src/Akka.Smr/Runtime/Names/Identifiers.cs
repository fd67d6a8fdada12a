using System.Runtime.CompilerServices;

namespace Akka.Smr.Runtime.Names;

/// <summary>Validates the ids, names and keys that are stored as UTF-8, where all unpaired surrogates become the same character.</summary>
[ExtensionApi]
internal static class Identifiers
{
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
}
