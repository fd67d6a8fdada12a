namespace Akka.Smr.TestSupport.Exploration;

/// <summary>Thrown for an explored state or step that violates a safety property.</summary>
/// <param name="property">The property that is broken.</param>
/// <param name="detail">A description of the violation.</param>
public sealed class SafetyViolationException(string property, string detail) : Exception($"{property}: {detail}")
{
    /// <summary>The property that is broken.</summary>
    public string Property { get; } = property;
}
