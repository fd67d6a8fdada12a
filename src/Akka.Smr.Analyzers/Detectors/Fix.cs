using System.Collections.Immutable;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Describes the fix for a diagnostic. The analyzer passes it to the code fix provider in the diagnostic's properties.</summary>
/// <param name="kind">Specifies how the text is applied.</param>
/// <param name="text">Source code, with fully qualified names.</param>
/// <param name="at">For <see cref="FixKind.Argument"/>, the position in the argument list; -1 means last.</param>
public sealed class Fix(FixKind kind, string text, int at = -1)
{
    private const string KindKey = "fix";
    private const string TextKey = "text";
    private const string AtKey = "at";

    /// <summary>Specifies how the text is applied.</summary>
    public FixKind Kind => kind;

    /// <summary>Source code, with fully qualified names.</summary>
    public string Text => text;

    /// <summary>The position in the argument list; -1 means last.</summary>
    public int At => at;

    /// <summary>Reads the fix from a diagnostic's properties, or returns null if there is none.</summary>
    public static Fix? From(ImmutableDictionary<string, string?> properties) =>
        properties.TryGetValue(KindKey, out var kind) && Enum.TryParse<FixKind>(kind, out var known)
        && properties.TryGetValue(TextKey, out var text) && text is not null
        && properties.TryGetValue(AtKey, out var at) && int.TryParse(at, out var position)
            ? new Fix(known, text, position)
            : null;

    /// <summary>Converts the fix to diagnostic properties.</summary>
    public ImmutableDictionary<string, string?> ToProperties() => ImmutableDictionary<string, string?>.Empty
        .Add(KindKey, kind.ToString())
        .Add(TextKey, text)
        .Add(AtKey, at.ToString(System.Globalization.CultureInfo.InvariantCulture));
}
