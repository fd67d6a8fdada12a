using Akka.Smr.Analyzers.CallGraph;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>A kind of thing that makes replicas differ, and where it does.</summary>
/// <param name="descriptor">Its message takes what is marked, what to do instead, and the way on which a handler reaches it.</param>
/// <param name="advice">What a handler does instead.</param>
/// <param name="roles">The code in which it matters.</param>
internal sealed class Rule(DiagnosticDescriptor descriptor, string advice, HandlerKinds roles)
{
    public const string InUpgrade = "make the new state of the old one alone, and leave the rest to a command";
    private const string Begin = "begin with a fixed value, and let a command set it";

    public DiagnosticDescriptor Descriptor => descriptor;

    /// <summary>Whether it matters in code of this role.</summary>
    public bool MattersIn(HandlerKinds role) => (roles & role) != 0;

    /// <summary>What to do instead. Before the first command there is nothing replicated to draw from, and neither is there in an upgrade.</summary>
    public string AdviceFor(HandlerKinds role) => role switch
    {
        HandlerKinds.Construction when this != Catalogue.Comparison => Begin,
        HandlerKinds.Upgrade when advice.Contains("Apply.") || advice.Contains("Effects.") => InUpgrade,
        _ => advice,
    };
}
