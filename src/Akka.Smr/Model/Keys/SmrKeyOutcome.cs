using Akka.Smr.Calls;

namespace Akka.Smr;

/// <summary>The state of an idempotency key.</summary>
public enum SmrKeyState : byte
{
    /// <summary>The key has not been used, or has expired. A request that is still in transit may use it later.</summary>
    NotFound = 0,

    /// <summary>The first request with the key was applied.</summary>
    Done = 1,

    /// <summary>A handler refused the first request with the key, or threw. The request changed nothing.</summary>
    Failed = 2,
}

/// <summary>The recorded outcome of the first request with an idempotency key.</summary>
public sealed record SmrKeyOutcome
{
    /// <summary>The outcome of a key that has no record.</summary>
    public static SmrKeyOutcome NotFound { get; } = new();

    /// <summary>Whether the request was applied.</summary>
    public SmrKeyState State { get; init; }

    /// <summary>True if <see cref="Reply"/> is the request's reply. If a request was done and this is false, the detail says why.</summary>
    public bool HasReply { get; init; }

    /// <summary>The reply, if <see cref="HasReply"/> is true.</summary>
    public object? Reply { get; init; }

    /// <summary>The reason for the failure, or the reason why the reply is not available.</summary>
    public string? Detail { get; init; }

    /// <summary>Tells a refusal from an exception, if the request has failed.</summary>
    public SmrFailure Failure { get; init; }

    /// <summary>The value with which the handler has refused the request; null if it gave none.</summary>
    public object? RefusalValue { get; init; }

    /// <summary>The log index of the request.</summary>
    public long Index { get; init; }

    /// <summary>Converts the result of a request that has run. An unreadable reply means that the request was done.</summary>
    internal static SmrKeyOutcome Of(in SmrResult<object?> first) => new()
    {
        State = first switch
        {
            { IsDone: true } or { Outcome: SmrOutcome.Unknown, Unknown: UnknownReason.UnreadableReply } => SmrKeyState.Done,
            { Outcome: SmrOutcome.Failed } => SmrKeyState.Failed,
            _ => throw new ArgumentException($"A key cannot record the outcome {first.Outcome}.", nameof(first)),
        },
        HasReply = first.IsDone,
        Reply = first.Value,
        Detail = first.Detail,
        Failure = first.Failure,
        RefusalValue = first.RefusalValue,
        Index = first.Index,
    };
}
