namespace Akka.Smr.Simulation.Checkers;

/// <summary>Thrown when a checker detects a violation.</summary>
internal sealed class RuleViolationException(string rule, string detail) : Exception($"{rule}: {detail}")
{
    /// <summary>The name of the violated rule, usually the checker's name.</summary>
    public string Rule { get; } = rule;
}
