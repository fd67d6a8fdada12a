namespace Akka.Smr.Analyzers.Rules;

/// <summary>A library member that makes replicas diverge.</summary>
/// <param name="rule">The violated rule.</param>
/// <param name="replacement">The code that a handler can use instead, or null.</param>
internal sealed class Api(Rule rule, string? replacement)
{
    public Rule Rule => rule;

    public string? Replacement => replacement;
}
