namespace Akka.Smr.StateMachines;

/// <summary>
/// Declares that a <see cref="TableStateMachine"/> no longer needs the rows of a table. Without it, code that omits a table with rows and
/// also adds a table is refused, because it may have renamed the table. A new version is refused only if the two tables have the same key
/// and value types. The rows stay on disk.
/// </summary>
/// <param name="name">The name of the omitted table.</param>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
public sealed class DroppedTableAttribute(string name) : Attribute
{
    /// <summary>The name of the omitted table.</summary>
    public string Name { get; } = name;
}
