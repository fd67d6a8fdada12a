using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Newtonsoft.Json;

namespace Akka.Smr.StateMachines;

/// <summary>
/// One attempt to execute a side effect, for an <see cref="IEffectHandler{TEffect}"/> or an effect actor. An actor replies to the sender
/// with a command for the state machine, and has until the setting <c>effects.attempt-timeout</c> to do so. The attempt fails if the actor
/// replies with <see cref="Status.Failure"/>, throws, or stops without replying.
/// </summary>
/// <param name="Message">The message that was passed to <see cref="ReplicatedEffects.Run"/>.</param>
/// <param name="Key">
/// The idempotency key: unique to this effect and the same in every attempt. Pass it to the external system for deduplication.
/// </param>
/// <param name="Attempt">The number of this attempt on the current leader, starting at 1.</param>
public sealed record EffectCall(object Message, string Key, int Attempt) : INoSerializationVerificationNeeded
{
    // Akka's JSON serializer cannot read an immutable dictionary that has a reference id. Without metadata, the JSON is that of 1.3.0.
    [JsonProperty(NullValueHandling = NullValueHandling.Ignore, TypeNameHandling = TypeNameHandling.None, IsReference = false)]
    private readonly IReadOnlyDictionary<string, string>? _metadata;

    /// <summary>
    /// For an aggregate's effect, the metadata of the command that has started it, with that command's region, id and version as
    /// <c>causation</c>. Empty if the command had none, and for the effect of a replicated actor.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyDictionary<string, string> Metadata
    {
        get => _metadata ?? ImmutableDictionary<string, string>.Empty;
        init => _metadata = value is { Count: > 0 } ? value : null;
    }

    /// <summary>For a call to an aggregate, the entry that has started it in this group; null for any other effect.</summary>
    internal GroupPosition? StartedAt { get; init; }

    /// <summary>True for a call to an aggregate that was pending in the backup from which this group was restored.</summary>
    internal bool PredatesRestore { get; init; }

    /// <summary>For a call to an aggregate, the id of the calling aggregate; null for an actor, and for any other effect.</summary>
    internal string? CallerId { get; init; }
}

/// <summary>
/// A command to a state machine that uses <see cref="ReplicatedEffects.Run"/>: <c>effects.max-attempts</c> attempts of an effect have
/// failed, and it will not be retried. Handle it only to compensate: without a handler, the effect is retried until it succeeds.
/// </summary>
/// <param name="Message">The message of the effect. The effect may nevertheless have been executed.</param>
/// <param name="Reason">The reason why the last attempt failed.</param>
public sealed record EffectGivenUp(object Message, string Reason);
