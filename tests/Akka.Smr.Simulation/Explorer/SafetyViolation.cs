namespace Akka.Smr.Simulation.Explorer;

/// <summary>Thrown for a state or step that violates one of Raft's safety properties.</summary>
/// <param name="property">The property that is broken.</param>
/// <param name="detail">A description of the violation.</param>
internal sealed class SafetyViolation(string property, string detail) : Exception($"{property}: {detail}")
{
    /// <summary>The property that is broken.</summary>
    public string Property { get; } = property;
}
