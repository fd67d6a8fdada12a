using Akka.Smr.Analyzers.CallGraph;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>A cause of divergence between replicas, and the handler kinds to which it applies.</summary>
/// <param name="descriptor">
/// The diagnostic. Its message has four arguments: the reported code, the advice, the call path from the handler, and the reason.
/// </param>
/// <param name="advice">The alternative that a handler should use.</param>
/// <param name="kinds">The handler kinds to which the rule applies.</param>
internal sealed class Rule(DiagnosticDescriptor descriptor, string advice, HandlerKinds kinds)
{
    public const string UpgradeAdvice = "compute the new state from the old state only, and do the rest in a command";
    private const string ConstructionAdvice = "start with a fixed value, and set it in a command";

    public DiagnosticDescriptor Descriptor => descriptor;

    /// <summary>The reason, for a rule that has another one in an aggregate's command handlers.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The reason and the advice in an aggregate's command handlers; null if they are the same as elsewhere.</summary>
    public (string Reason, string Advice)? InDecisions { get; init; }

    /// <summary>True if the advice also holds for the initial state.</summary>
    public bool AdvisesConstruction { get; init; }

    public string ReasonFor(HandlerKinds kind) => (kind & HandlerKinds.Decisions) != 0 && InDecisions is { } own ? own.Reason : Reason;

    /// <summary>Returns true if the rule applies to this kind of handler.</summary>
    public bool AppliesTo(HandlerKinds kind) => (kinds & kind) != 0;

    /// <summary>
    /// Returns the advice for a kind of handler. Replicated time, random numbers and effects are not available during construction or in an
    /// upgrade.
    /// </summary>
    public string AdviceFor(HandlerKinds kind) => kind switch
    {
        HandlerKinds.Construction when !AdvisesConstruction => ConstructionAdvice,
        HandlerKinds.Upgrade when advice.Contains("Apply.") || advice.Contains("Effects.") => UpgradeAdvice,
        HandlerKinds.Decision or HandlerKinds.AsyncDecision when InDecisions is { } own => own.Advice,
        _ => advice,
    };
}
