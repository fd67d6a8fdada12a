using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates;

/// <summary>
/// The result of a command handler: the events to persist and the reply. Created by the aggregate's <c>Persist</c>, <c>Reply</c> and
/// <c>Refuse</c>. It is immutable: each method returns a new instance.
/// </summary>
/// <typeparam name="TState">The state of the aggregate.</typeparam>
public sealed record Decision<TState> : IDecision
{
    private Func<TState, object?>? _reply;
    private object? _constant;

    internal Decision()
    {
    }

    internal IReadOnlyList<object> Events { get; init; } = [];

    internal CommandFailure? Refusal { get; init; }

    internal bool IsEnd { get; init; }

    internal bool IsEmptyPersist { get; init; }

    IReadOnlyList<object> IDecision.Events => Events;

    CommandFailure? IDecision.Refusal => Refusal;

    bool IDecision.IsEnd => IsEnd;

    bool IDecision.IsEmptyPersist => IsEmptyPersist;

    bool IDecision.ReadsState => _reply is not null;

    /// <summary>Sets the reply to the caller. The default reply is null.</summary>
    /// <param name="reply">Computes the reply from the state after the events.</param>
    public Decision<TState> Reply(Func<TState, object?> reply)
    {
        if (reply is null)
            throw new ArgumentNullException(nameof(reply), "The reply must not be null. To reply with null, omit Reply.");
        return Refusal is null ? this with { _reply = reply } : throw Refused();
    }

    /// <summary>Sets the reply to the caller.</summary>
    /// <param name="reply">
    /// The reply. It may be null, but the literal <c>null</c> binds to the function overload: omit the call instead.
    /// </param>
    public Decision<TState> Reply(object? reply) => Refusal is null ? this with { _reply = null, _constant = reply } : throw Refused();

    /// <summary>
    /// Ends the aggregate after these events and deletes its state and timers. Its pending effects still run. The replies to those of
    /// this command are discarded. Other replies, and the refusal of any call, are set aside for an operator, unless their type is
    /// <see cref="MayBeDroppedAttribute"/>. A later message to the same id starts a new aggregate, whose events are numbered from 1.
    /// Sessions belong to the id and continue.
    /// </summary>
    /// <exception cref="InvalidOperationException">The decision has no event from which readers could learn of the end.</exception>
    public Decision<TState> End() => Events.Count > 0
        ? this with { IsEnd = true }
        : throw new InvalidOperationException(
            "End requires an event, so that event readers learn that the aggregate has ended. For example: Persist(new Closed()).End().");

    object? IDecision.ReplyTo(object? state) => _reply is null ? _constant : _reply((TState)state!);

    private static InvalidOperationException Refused() =>
        new("Reply cannot be combined with Refuse: the caller of a refused command receives only the refusal.");
}
