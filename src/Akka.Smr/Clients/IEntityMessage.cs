using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// A message for one entity inside a state machine. The type of the inner message, which the state machine declares along with its own
/// types, determines whether it is a command or a query. The proxy classifies it and sends the matching envelope.
/// </summary>
[ExtensionApi]
internal interface IEntityMessage
{
    /// <summary>The message for the entity.</summary>
    object Message { get; }

    /// <summary>The entity among whose commands this one keeps its order; null if it has no order.</summary>
    string? OrderedEntity => null;

    /// <summary>True if its sender holds locks, for which earlier commands of the same proxy may be waiting.</summary>
    bool HoldsLocks => false;

    /// <summary>Returns the envelope to send to the state machine, as a command or as a query.</summary>
    object For(MessageKind kind);
}
