namespace Akka.Smr.Aggregates;

/// <summary>The work that a region has set aside. Each shard is read at another moment.</summary>
public sealed record SetAsideReport
{
    /// <summary>The timers and results, in the order of their last failures.</summary>
    public IReadOnlyList<SetAsideWork> Work { get; init; } = [];

    /// <summary>The shards that have not answered. Their work is missing.</summary>
    public IReadOnlyList<int> UnreachableShards { get; init; } = [];
}

/// <summary>A timer, or the result of an effect, whose handler has failed repeatedly. It waits for an operator.</summary>
public sealed record SetAsideWork
{
    /// <summary>The aggregate's id.</summary>
    public required string AggregateId { get; init; }

    /// <summary>Identifies the work within its aggregate: <c>timer:</c> and the timer's key, or <c>result:</c> and a number.</summary>
    public required string Name { get; init; }

    /// <summary>True for the result of an effect, and false for a timer.</summary>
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
