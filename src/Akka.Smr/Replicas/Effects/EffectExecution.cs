using Akka.Actor;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Effects;

/// <summary>The state of one pending effect on the leader.</summary>
internal sealed class EffectExecution(PendingEffect pending)
{
    public PendingEffect Pending => pending;

    /// <summary>Null until the effect's type is known.</summary>
    public EffectPolicy? Policy { get; set; }

    /// <summary>Null until the effect's type is known, and unless it is a call of <c>Effects.Execute</c>.</summary>
    public CallPair? Call { get; set; }

    /// <summary>The last failure of a call; null if it has had none.</summary>
    public FailingCall? Failure { get; set; }

    /// <summary>The requesters that wait for the discard of a call; null unless that is its <see cref="Answer"/>.</summary>
    public List<IActorRef>? Discarders { get; set; }

    /// <summary>Null until its first retry.</summary>
    public Backoff? Backoff { get; set; }

    /// <summary>The effect's message during an attempt. An effect that waits keeps only its bytes.</summary>
    public object? Message { get; set; }

    public int Attempts { get; set; }

    /// <summary>The type of the last failed attempt's exception; null if it had none.</summary>
    public Type? LastException { get; set; }

    /// <summary>The attempt in progress.</summary>
    public IActorRef? Worker { get; set; }

    /// <summary>The serialized result to propose.</summary>
    public byte[]? Answer { get; set; }

    /// <summary>The request id of the last proposal.</summary>
    public long Proposal { get; set; }

    /// <summary>True once an attempt has answered. See <see cref="LostAnswersSetup"/>.</summary>
    public bool HasAnswered { get; set; }

    public bool IsGivenUp { get; set; }

    /// <summary>True once it is retried although its attempts are used up.</summary>
    public bool IsOverdue { get; set; }

    /// <summary>Its place in the <see cref="EffectBacklog"/>; null until its type is known.</summary>
    public EffectBacklog.Place? Place { get; set; }

    /// <summary>Deserializes the effect's message. Returns null and the reason if this node cannot.</summary>
    public object? TryRead(Akka.Serialization.Serialization serialization, out string error)
    {
        try
        {
            error = "Its serializer returns null.";
            return UserPayload.Decode(serialization, pending.Message);
        }
        catch (Exception unreadable)
        {
            error = unreadable.Message;
            return null;
        }
    }

    public void AnswerDiscarders(object answer)
    {
        foreach (var requester in Discarders ?? Enumerable.Empty<IActorRef>())
            requester.Tell(answer);
    }
}

/// <summary>How the effects of one type are executed.</summary>
/// <param name="Type">The type of the user's message; <see cref="object"/> if it cannot be deserialized.</param>
/// <param name="Options">The limits.</param>
/// <param name="Attempt">Creates the actor for one attempt; null if nothing executes this type.</param>
/// <param name="Route">The handler; null if there is none.</param>
internal sealed record EffectPolicy(Type Type, EffectOptions Options, Props? Attempt, EffectRoute? Route)
{
    public bool IsUnhandled => Attempt is null && Type != typeof(object);

    /// <summary>Returns the queue of a message. A number in <c>effects.max-concurrent</c> limits all types without their own.</summary>
    public EffectQueueKey QueueOf(object? message)
    {
        var partner = Route?.PartnerOf?.Invoke(message!);
        var sharesLimit = Options.MaxConcurrent is not null && Route?.Limits.MaxConcurrent is null && partner is null;
        return new EffectQueueKey(sharesLimit ? null : Route?.EffectType ?? Type, partner, Options.MaxConcurrent);
    }
}

/// <summary>Identifies the effects that share a limit on their concurrent attempts.</summary>
/// <param name="Type">Their type; null for the group's common queue.</param>
/// <param name="Partner">See <see cref="EffectRoute.PartnerOf"/>.</param>
/// <param name="Limit">The limit that the user has set; null for none.</param>
internal readonly record struct EffectQueueKey(Type? Type, string? Partner, int? Limit);
