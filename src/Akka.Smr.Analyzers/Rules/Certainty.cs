using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>Splits the findings of a rule that is a warning. They keep one id, so that one suppression covers both kinds.</summary>
internal static class Certainty
{
    /// <summary>Creates an error if the finding is certainly a wrong result, and otherwise a diagnostic of the rule's severity.</summary>
    public static Diagnostic Diagnose(
        this DiagnosticDescriptor rule, bool isCertain, Location location, ImmutableDictionary<string, string?>? properties,
        params object[] arguments) => Diagnostic.Create(
        rule, location, isCertain ? DiagnosticSeverity.Error : rule.DefaultSeverity, additionalLocations: null, properties, arguments);
}
