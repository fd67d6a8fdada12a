using Akka.Actor;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>An aggregate's declared upgrade from its previous version.</summary>
/// <param name="Before">Creates the previous version of the aggregate.</param>
/// <param name="OldState">The type of its state.</param>
/// <param name="Convert">Converts a state of that type to the current type.</param>
internal sealed record StateUpgrade(Props Before, Type OldState, Func<object?, object?> Convert);
