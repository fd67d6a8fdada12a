using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas.Effects;

/// <summary>From a replica that leads: these calls are to be made from now on, and no others.</summary>
/// <param name="Group">What all their keys begin with.</param>
/// <param name="Calls">In the order in which they were asked for.</param>
internal sealed record StartEffects(string Group, IReadOnlyList<PendingEffect> Calls) : ILocalMessage;

/// <summary>From the replica: the state machine has asked for calls, or has answers.</summary>
/// <param name="Opened">Calls that are to be made as well.</param>
/// <param name="Closed">Calls whose answer is in the log.</param>
internal sealed record CallsChanged(IReadOnlyList<PendingEffect> Opened, IReadOnlyList<WorkId> Closed) : ILocalMessage;

/// <summary>From the replica: it leads no more, and another member makes the calls.</summary>
internal sealed record StopEffects : ILocalMessage
{
    public static StopEffects Instance { get; } = new();
}
