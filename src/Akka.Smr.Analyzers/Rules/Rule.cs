using Akka.Smr.Analyzers.CallGraph;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>A cause of divergence between replicas, and the handler kinds to which it applies.</summary>
/// <param name="descriptor">
/// The diagnostic. Its message has three arguments: the reported code, the advice, and the call path from the handler.
/// </param>
/// <param name="advice">The alternative that a handler should use.</param>
/// <param name="kinds">The handler kinds to which the rule applies.</param>
internal sealed class Rule(DiagnosticDescriptor descriptor, string advice, HandlerKinds kinds)
{
    public const string UpgradeAdvice = "compute the new state from the old state only, and do the rest in a command";
    private const string ConstructionAdvice = "start with a fixed value, and set it in a command";

    public DiagnosticDescriptor Descriptor => descriptor;

    /// <summary>Returns true if the rule applies to this kind of handler.</summary>
    public bool AppliesTo(HandlerKinds kind) => (kinds & kind) != 0;

    /// <summary>
    /// Returns the advice for a kind of handler. Replicated time, random numbers and effects are not available during construction or in an
    /// upgrade.
    /// </summary>
    public string AdviceFor(HandlerKinds kind) => kind switch
    {
        HandlerKinds.Construction when this != Catalogue.Comparison => ConstructionAdvice,
        HandlerKinds.Upgrade when advice.Contains("Apply.") || advice.Contains("Effects.") => UpgradeAdvice,
        _ => advice,
    };
}
