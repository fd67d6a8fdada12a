using Akka.Actor;

namespace Akka.Smr.StateMachines;

/// <summary>
/// To the actor that works outside for a group: do this, and tell the sender the answer, which is a command of the state machine. It may take as
/// long as it likes. A <see cref="Status.Failure"/> for an answer, an exception, and its end without an answer count as a failed attempt.
/// </summary>
/// <param name="Message">What <see cref="ReplicatedEffects.Run"/> was given.</param>
/// <param name="Key">The same at each attempt, and of no other call: let whoever is called do nothing twice for one key.</param>
/// <param name="Attempt">Counts the attempts of the member that leads, from 1.</param>
public sealed record EffectCall(object Message, string Key, int Attempt) : INoSerializationVerificationNeeded;

/// <summary>A command to a state machine that uses <see cref="ReplicatedEffects.Run"/>: nobody has answered, and nobody is asked any more.</summary>
/// <param name="Message">What was to be done. It may have been done all the same.</param>
/// <param name="Reason">What the last attempt has ended with.</param>
public sealed record EffectGivenUp(object Message, string Reason);
