using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>The non-generic view of a <see cref="Decision{TState}"/>.</summary>
internal interface IDecision
{
    /// <summary>The events to persist, in order.</summary>
    IReadOnlyList<object> Events { get; }

    /// <summary>The reason for refusing the command; null if it is accepted.</summary>
    CommandFailure? Refusal { get; }

    /// <summary>True if the aggregate ends after these events.</summary>
    bool IsEnd { get; }

    /// <summary>True if <c>Persist</c> got no events, which fails the command in version 1.3.0.</summary>
    bool IsEmptyPersist { get; }

    /// <summary>True if the reply is computed from the state.</summary>
    bool ReadsState { get; }

    /// <summary>Computes the reply from the state after the events.</summary>
    object? ReplyTo(object? state);
}
