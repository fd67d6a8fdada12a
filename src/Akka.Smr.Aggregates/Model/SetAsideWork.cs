namespace Akka.Smr.Aggregates;

/// <summary>The work that a region has set aside. Each shard is read at another moment.</summary>
public sealed record SetAsideReport
{
    /// <summary>The work, in the order of its last failures.</summary>
    public IReadOnlyList<SetAsideWork> Work { get; init; } = [];

    /// <summary>
    /// The calls of <c>Effects.Execute</c> whose last attempt has failed. They are still retried, and hold back their caller's later calls
    /// to the same aggregate. Each shard lists its oldest ones, as many as fit in half a command.
    /// </summary>
    public IReadOnlyList<SetAsideWork> FailingCalls { get; init; } = [];

    /// <summary>The shards that have not answered. Their work is missing.</summary>
    public IReadOnlyList<int> UnreachableShards { get; init; } = [];
}

/// <summary>A timer, an effect or its result that the aggregate has not handled. It waits for an operator.</summary>
public sealed record SetAsideWork
{
    /// <summary>The aggregate's id.</summary>
    public required string AggregateId { get; init; }

    /// <summary>
    /// Identifies the work within its aggregate. <c>timer:</c> and the timer's key, or <c>result:</c> and a number, if the handler keeps
    /// failing. <c>effect:</c> and a number if the effect was given up. <c>late:</c> and a number for a result whose aggregate has ended: a
    /// retry gives it to the aggregate that has the id now. <c>call:</c> and two numbers for one of the
    /// <see cref="SetAsideReport.FailingCalls"/>.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>True for an effect or its result, and false for a timer.</summary>
    public bool IsEffectResult { get; init; }

    /// <summary>The name of the message's type.</summary>
    public required string MessageType { get; init; }

    /// <summary>The number of times that the handler has failed.</summary>
    public int Attempts { get; init; }

    /// <summary>The beginning of the last failure's text.</summary>
    public required string Failure { get; init; }

    /// <summary>The time of the last failure.</summary>
    public DateTimeOffset FailedAt { get; init; }
}
