using Akka.Actor;

namespace Akka.Smr.StateMachines;

/// <summary>A state machine's declaration of how to upgrade from its previous version.</summary>
/// <param name="Previous">Creates the state machine of the previous version.</param>
/// <param name="Import">Imports the previous version's snapshot objects, one at a time, into the new version's initial state.</param>
internal sealed record DeclaredUpgrade(Props Previous, Action<object?> Import)
{
    /// <summary>Runs before the import, and may take objects directly from the previous version's state machine.</summary>
    public Action<StateMachineBase>? Prepare { get; init; }
}
