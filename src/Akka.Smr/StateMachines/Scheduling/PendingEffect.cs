using Akka.Actor;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>A call to the outside whose answer is not in the log yet.</summary>
/// <param name="Origin">Names it.</param>
/// <param name="Message">What is to be done, as bytes.</param>
internal sealed record PendingEffect(WorkId Origin, ReadOnlyMemory<byte> Message);

/// <summary>A message that is told once its command is committed, by whoever leads then, and by nobody else.</summary>
/// <param name="Target">Whom, if that was said by a ref.</param>
/// <param name="Path">Whom, otherwise.</param>
/// <param name="Message">What.</param>
internal sealed record PendingTell(IActorRef? Target, string? Path, object Message);
