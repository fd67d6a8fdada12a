using System.Diagnostics.CodeAnalysis;

namespace Akka.Smr;

/// <summary>
/// The result of a request made with <see cref="SmrClient"/>. Expected failures are returned as values instead of being thrown.
/// </summary>
/// <typeparam name="T">The type of the reply.</typeparam>
public readonly record struct SmrResult<T>
{
    /// <summary>The outcome, as far as it is known.</summary>
    public SmrOutcome Outcome { get; init; }

    /// <summary>The reply, if the outcome is <see cref="SmrOutcome.Done"/>.</summary>
    [MaybeNull]
    public T Value { get; init; }

    /// <summary>
    /// The log index of the command, or the applied index at which a query was served. For <see cref="SmrRejection.StateGone"/>, the first
    /// index that can still be queried.
    /// </summary>
    public long Index { get; init; }

    /// <summary>The term of the entry at <see cref="Index"/>.</summary>
    public long Term { get; init; }

    /// <summary>The reason, if the outcome is <see cref="SmrOutcome.Rejected"/>.</summary>
    public SmrRejection Rejection { get; init; }

    /// <summary>The reason, if the outcome is <see cref="SmrOutcome.Unknown"/>.</summary>
    public UnknownReason Unknown { get; init; }

    /// <summary>A human-readable explanation, for every outcome except <see cref="SmrOutcome.Done"/>.</summary>
    public string? Detail { get; init; }

    /// <summary>The name of the leader, if it is known and the outcome is <see cref="SmrOutcome.Rejected"/>.</summary>
    public string? Leader { get; init; }

    /// <summary>The suggested delay before a retry, for <see cref="SmrRejection.Overloaded"/>.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>True if <see cref="Outcome"/> is <see cref="SmrOutcome.Done"/>.</summary>
    public bool IsDone => Outcome == SmrOutcome.Done;
}
