using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>
/// The version whose rules a project has chosen as warnings. A later rule is only a suggestion there, so that an update of the package
/// breaks no build that treats warnings as errors. The descriptor of such a rule therefore has the severity of a suggestion.
/// </summary>
internal static class RuleLevel
{
    private const string Key = "akka_smr.rule_level";

    /// <summary>Its argument is the value. It is a warning at every level, because only a project that sets the key can get it.</summary>
    public static readonly DiagnosticDescriptor Invalid = new(
        "SMR0020", "The rule level is invalid",
        "akka_smr.rule_level is '{0}', so only the rules of 1.1.0 are warnings: set it to a version, such as 1.3.0",
        "Akka.Smr", DiagnosticSeverity.Warning, true, customTags: WellKnownDiagnosticTags.CompilationEnd);

    // The template of 1.2.0 sets "latest". Its users have not chosen later rules, so the word keeps the meaning that it had then.
    private static readonly Version Latest = new(1, 2, 0);

    /// <summary>Returns the severity in a file of a rule that a version has introduced.</summary>
    public static DiagnosticSeverity SeverityOf(Version introduced, AnalyzerConfigOptions file) =>
        Includes(introduced, file) ? DiagnosticSeverity.Warning : DiagnosticSeverity.Info;

    /// <summary>Returns true if a file's level includes the rules that a version has introduced.</summary>
    public static bool Includes(Version introduced, AnalyzerConfigOptions file) =>
        file.TryGetValue(Key, out var text) && Parse(text) is { } level && level >= introduced;

    /// <summary>Reports each invalid value once, in the first file that has it.</summary>
    public static void Check(CompilationAnalysisContext context)
    {
        var reported = new HashSet<string>(StringComparer.Ordinal);
        foreach (var file in context.Compilation.SyntaxTrees)
        {
            if (context.Options.AnalyzerConfigOptionsProvider.GetOptions(file).TryGetValue(Key, out var text) && Parse(text) is null
                && reported.Add(text))
                context.ReportDiagnostic(Diagnostic.Create(Invalid, Location.Create(file, default), text));
        }
    }

    private static Version? Parse(string text) => string.Equals(text, "latest", StringComparison.OrdinalIgnoreCase) ? Latest
        : Version.TryParse(text, out var version) ? version : null;
}
