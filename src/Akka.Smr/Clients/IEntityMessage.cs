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

    /// <summary>True if its sender holds locks, for which earlier commands of the same proxy may be waiting.</summary>
    bool HoldsLocks => false;

    /// <summary>Returns the envelope to send to the state machine, as a command or as a query.</summary>
    object For(MessageKind kind);
}
