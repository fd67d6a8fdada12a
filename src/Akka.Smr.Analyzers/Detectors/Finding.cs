using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>A location in the code that would make replicas diverge if a state machine ran it.</summary>
/// <param name="rule">The violated rule.</param>
/// <param name="value">The offending operation.</param>
/// <param name="fix">The code fix, or null.</param>
internal sealed class Finding(Rule rule, IOperation value, Fix? fix = null)
{
    public Rule Rule => rule;

    public IOperation Value => value;

    public Fix? Fix => fix;

    /// <summary>True if the finding applies only where a handler itself returns the reply, and not in the methods that it calls.</summary>
    public bool AppliesToReplyOnly { get; init; }

    /// <summary>True if the finding applies only when the returned value enters the digest unchanged.</summary>
    public bool AppliesToDigestOnly { get; init; }

    /// <summary>The handler kinds in which the finding counts, as far as its rule applies to them.</summary>
    public HandlerKinds OnlyIn { get; init; } = HandlerKinds.All;

    /// <summary>
    /// True if the finding applies wherever its value flows: the operation has a side effect, or the detector has already checked the flow.
    /// </summary>
    public bool SkipsFlowCheck { get; init; }
}
