using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Losses;

namespace Akka.Smr.Extensibility;

/// <summary>
/// Thrown when this node cannot deserialize an entity's stored state. In a logged entry it stops the replica, because replicas that still
/// hold the state as objects continue. See also <see cref="NonDeterministicFailure.OutsideLog"/>.
/// </summary>
[ExtensionApi]
internal sealed class UnreadableStateException : TypeLoadException
{
    public UnreadableStateException(UnreadablePartException cause)
        : base($"{cause.Message} {UnreadablePartException.RemedyForStoredState}", cause)
    {
    }

    public UnreadableStateException(Type state, string reason)
        : this(new UnreadablePartException(state, reason))
    {
    }

    /// <summary>Repeats an exception with the entity's name, such as <c>aggregate "ann"</c>.</summary>
    public UnreadableStateException(string entity, UnreadableStateException unnamed)
        : base($"The state of the {entity} is unreadable: {unnamed.Message}", unnamed.InnerException)
    {
    }
}
