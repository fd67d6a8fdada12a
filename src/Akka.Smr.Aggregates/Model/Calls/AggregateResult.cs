using System.Diagnostics.CodeAnalysis;
using Akka.Smr.Aggregates;
using Akka.Smr.Retries;

namespace Akka.Smr.Calls;

/// <summary>The result of a typed call to an aggregate. Expected failures are returned as values instead of being thrown.</summary>
/// <typeparam name="T">The type of the reply.</typeparam>
public sealed record AggregateResult<T>
{
    /// <summary>The outcome, as far as it is known.</summary>
    public SmrOutcome Outcome { get; init; }

    /// <summary>The reply, if the outcome is <see cref="SmrOutcome.Done"/>.</summary>
    [MaybeNull]
    public T Value { get; init; } = default!;

    /// <summary>
    /// If it is done, the aggregate's version after the command, or the version that the query has read. It is
    /// <see cref="AggregateVersion.None"/> for an aggregate without events, and for a retry whose key was first sent with <c>Ask</c>.
    /// </summary>
    public AggregateVersion Version { get; init; }

    /// <summary>Tells a refusal, a conflict and an exception apart, if the outcome is <see cref="SmrOutcome.Failed"/>.</summary>
    public SmrFailure Failure { get; init; }

    /// <summary>The value that the handler has passed to <c>Refuse</c>; null if it gave none.</summary>
    public object? RefusalValue { get; init; }

    /// <summary>The reason, if the outcome is <see cref="SmrOutcome.Rejected"/>.</summary>
    public SmrRejection Rejection { get; init; }

    /// <summary>The reason, if the outcome is <see cref="SmrOutcome.Unknown"/>.</summary>
    public UnknownReason Unknown { get; init; }

    /// <summary>
    /// An explanation for every outcome except <see cref="SmrOutcome.Done"/>. For <see cref="SmrFailure.Threw"/> it is the exception's
    /// message, which is not meant for a client.
    /// </summary>
    public string? Detail { get; init; }

    /// <summary>The suggested delay before a retry, for <see cref="SmrRejection.Overloaded"/>.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>The outcome of the request that first used the key, for <see cref="SmrRejection.KeyReused"/>.</summary>
    public SmrKeyOutcome? FirstOutcome { get; init; }

    /// <summary>True if <see cref="Outcome"/> is <see cref="SmrOutcome.Done"/>.</summary>
    public bool IsDone => Outcome == SmrOutcome.Done;

    /// <inheritdoc cref="SmrResultExtensions.IsTransient{T}(SmrResult{T})" />
    public bool IsTransient() => WithoutVersion().IsTransient();

    /// <inheritdoc cref="SmrResultExtensions.ValueOrThrow" />
    public T ValueOrThrow() => WithoutVersion().ValueOrThrow();

    /// <summary>Prints only the members that apply to the outcome.</summary>
    public override string ToString() => $"AggregateResult {{ Outcome = {Outcome}, " + Outcome switch
    {
        SmrOutcome.Done => $"Value = {Value}, Version = {Version} }}",
        SmrOutcome.Failed => $"Failure = {Failure}, Detail = {Detail} }}",
        SmrOutcome.Rejected => $"Rejection = {Rejection}, Detail = {Detail} }}",
        _ => $"Unknown = {Unknown}, Detail = {Detail} }}",
    };

    internal SmrResult<T> WithoutVersion() => new()
    {
        Outcome = Outcome,
        Value = Value!,
        Failure = Failure,
        RefusalValue = RefusalValue,
        Rejection = Rejection,
        Unknown = Unknown,
        Detail = Detail,
        RetryAfter = RetryAfter,
        FirstOutcome = FirstOutcome,
    };
}
