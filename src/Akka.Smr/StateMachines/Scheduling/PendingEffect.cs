using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>An effect whose result is not in the log yet.</summary>
/// <param name="Id">The effect's id.</param>
/// <param name="Message">The serialized effect message.</param>
/// <param name="IsOrdered">True if it starts only after the group's earlier ordered effects have ended.</param>
internal sealed record PendingEffect(WorkId Id, ReadOnlyMemory<byte> Message, bool IsOrdered = false);

/// <summary>A message that only the current leader sends, once its command is committed.</summary>
/// <param name="Target">The recipient, if it was given as an actor ref.</param>
/// <param name="Path">The recipient's path otherwise.</param>
/// <param name="Message">The message.</param>
[ExtensionApi]
internal sealed record PendingTell(IActorRef? Target, string? Path, object Message);
