using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Extensibility;

/// <summary>
/// Thrown when this node cannot deserialize an entity's stored state because a type or serializer is missing. It stops the replica instead
/// of failing the command, because replicas that still hold the state as objects continue.
/// </summary>
[ExtensionApi]
internal sealed class UnreadableStateException(UnreadablePartException cause)
    : TypeLoadException($"{cause.Message} {UnreadablePartException.RemedyForStoredState}", cause)
{
    public UnreadableStateException(Type state, string reason)
        : this(new UnreadablePartException(state, reason))
    {
    }
}
