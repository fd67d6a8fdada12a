using Akka.Smr.Aggregates.Definitions;

namespace Akka.Smr.Aggregates;

/// <summary>
/// What a handler of a command returns: what has happened, and what the caller is told. It is made by <c>Persist</c>, <c>Reply</c> and <c>Refuse</c> of the
/// aggregate, and never changes: each method returns another one.
/// </summary>
/// <typeparam name="TState">The state of the aggregate.</typeparam>
public sealed record Decision<TState> : IDecision
{
    private Func<TState, object?>? _reply;

    internal Decision()
    {
    }

    internal IReadOnlyList<object> Events { get; init; } = [];

    internal string? Refusal { get; init; }

    internal bool IsEnd { get; init; }

    IReadOnlyList<object> IDecision.Events => Events;

    string? IDecision.Refusal => Refusal;

    bool IDecision.IsEnd => IsEnd;

    /// <summary>Answers the caller. Without an answer of its own a command is answered with null.</summary>
    /// <param name="reply">Is given the state as it is after the events.</param>
    public Decision<TState> Reply(Func<TState, object?> reply)
    {
        if (reply is null)
            throw new ArgumentNullException(nameof(reply), "To answer with null, leave Reply out.");
        return Refusal is null ? this with { _reply = reply } : throw Refused();
    }

    /// <summary>Answers the caller.</summary>
    /// <param name="reply">The answer. It may be null, but the word <c>null</c> is taken for a function: leave the call out then.</param>
    public Decision<TState> Reply(object? reply) => Refusal is null ? this with { _reply = _ => reply } : throw Refused();

    /// <summary>
    /// These events are the aggregate's last: it is gone, with its state and timers. Its calls to the outside are still made, and nobody hears their answers.
    /// Whoever speaks to the same id again begins another aggregate, whose events count from 1; sessions belong to the id, and go on.
    /// </summary>
    /// <exception cref="InvalidOperationException">There is no event that would tell others of it.</exception>
    public Decision<TState> End() => Events.Count > 0
        ? this with { IsEnd = true }
        : throw new InvalidOperationException("An aggregate ends with an event, by which others hear of it: Persist(new Closed()).End().");

    object? IDecision.ReplyTo(object? state) => _reply?.Invoke((TState)state!);

    private static InvalidOperationException Refused() => new("Who is refused gets no reply but the reason.");
}
