using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>The types that one version of an entity declares. A state machine that hosts the entity stores them.</summary>
/// <param name="Handlers">Its commands and queries.</param>
/// <param name="Events">The types of its events, or their base types.</param>
/// <param name="States">The type of its state, and that of the state which it converts.</param>
/// <param name="Previous">Creates its previous version; null if there is none.</param>
[ExtensionApi]
internal sealed record HostedTypes(HandlerTable Handlers, IReadOnlyList<Type> Events, IReadOnlyList<Type> States, Props? Previous)
{
    /// <summary>Describes each handler that never runs.</summary>
    public IEnumerable<string> UnreachableHandlers { get; init; } = [];
}

/// <summary>An actor that runs only inside a state machine, as an aggregate does.</summary>
[ExtensionApi]
internal interface IHostedEntity
{
    HostedTypes Types { get; }
}
