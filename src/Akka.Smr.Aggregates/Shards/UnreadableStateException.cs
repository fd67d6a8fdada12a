using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Thrown when this node cannot deserialize a stored aggregate state because a type or serializer is missing. It stops the replica instead
/// of failing the command, because replicas that still hold the state as objects continue.
/// </summary>
internal sealed class UnreadableStateException(UnreadablePartException cause)
    : TypeLoadException($"{cause.Message} {UnreadablePartException.RemedyForStoredState}", cause);
