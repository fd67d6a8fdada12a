using System.Collections.Immutable;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>How a marked place is mended. It goes from the analyzer to the code fix as properties of the diagnostic.</summary>
/// <param name="kind">What is done with the text.</param>
/// <param name="text">Code, with full names.</param>
/// <param name="at">For <see cref="FixKind.Argument"/> the place among the arguments; -1 is the last.</param>
public sealed class Fix(FixKind kind, string text, int at = -1)
{
    private const string KindKey = "fix";
    private const string TextKey = "text";
    private const string AtKey = "at";

    /// <summary>What is done with the text.</summary>
    public FixKind Kind => kind;

    /// <summary>Code, with full names.</summary>
    public string Text => text;

    /// <summary>The place among the arguments; -1 is the last.</summary>
    public int At => at;

    /// <summary>The fix that a diagnostic carries, or null.</summary>
    public static Fix? From(ImmutableDictionary<string, string?> properties) =>
        properties.TryGetValue(KindKey, out var kind) && Enum.TryParse<FixKind>(kind, out var known)
        && properties.TryGetValue(TextKey, out var text) && text is not null
        && properties.TryGetValue(AtKey, out var at) && int.TryParse(at, out var place)
            ? new Fix(known, text, place)
            : null;

    /// <summary>What a diagnostic carries of it.</summary>
    public ImmutableDictionary<string, string?> ToProperties() => ImmutableDictionary<string, string?>.Empty
        .Add(KindKey, kind.ToString())
        .Add(TextKey, text)
        .Add(AtKey, at.ToString(System.Globalization.CultureInfo.InvariantCulture));
}
