using System.Collections.Immutable;
using Akka.Actor;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Asks a group's effect actor to execute a side effect. The actor replies to the sender with a command for the state machine, and has
/// until <see cref="EffectOptions.AttemptTimeout"/> to do so. The attempt fails if the actor replies with <see cref="Status.Failure"/>,
/// throws, or stops without replying.
/// </summary>
/// <param name="Message">The message that was passed to <see cref="ReplicatedEffects.Run"/>.</param>
/// <param name="Key">
/// The idempotency key: unique to this effect and the same in every attempt. Pass it to the external system for deduplication.
/// </param>
/// <param name="Attempt">The number of this attempt on the current leader, starting at 1.</param>
public sealed record EffectCall(object Message, string Key, int Attempt) : INoSerializationVerificationNeeded
{
    /// <summary>
    /// For an aggregate's effect, the metadata of the command that has started it, with that command's region, id and version as
    /// <c>causation</c>. Empty if the command had none, and for the effect of a replicated actor.
    /// </summary>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = ImmutableDictionary<string, string>.Empty;
}

/// <summary>
/// A command to a state machine that uses <see cref="ReplicatedEffects.Run"/>: all attempts of an effect have failed, and it will not be
/// retried.
/// </summary>
/// <param name="Message">The message of the effect. The effect may nevertheless have been executed.</param>
/// <param name="Reason">The reason why the last attempt failed.</param>
public sealed record EffectGivenUp(object Message, string Reason);
