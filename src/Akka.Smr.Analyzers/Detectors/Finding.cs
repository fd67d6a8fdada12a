using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>A place in the code that would make replicas differ, if a state machine runs it.</summary>
/// <param name="rule">Why.</param>
/// <param name="value">What it is about.</param>
/// <param name="fix">How to mend it, or null.</param>
internal sealed class Finding(Rule rule, IOperation value, Fix? fix = null)
{
    public Rule Rule => rule;

    public IOperation Value => value;

    public Fix? Fix => fix;

    /// <summary>Whether it matters only where a handler itself answers, and not in what it calls.</summary>
    public bool IsOfReply { get; init; }

    /// <summary>Whether it matters only if what is returned goes into the digest as it is.</summary>
    public bool IsOfBytes { get; init; }

    /// <summary>Of the code in which its rule matters, that in which it does.</summary>
    public HandlerKinds Only { get; init; } = HandlerKinds.All;

    /// <summary>Whether it matters wherever its value goes: it does something, or its rule has looked already.</summary>
    public bool IsDeed { get; init; }
}
