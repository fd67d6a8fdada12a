using System.Diagnostics.CodeAnalysis;
using System.Text;
using Akka.Smr.Calls;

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

    /// <summary>Tells a refusal from an exception, if the outcome is <see cref="SmrOutcome.Failed"/>.</summary>
    public SmrFailure Failure { get; init; }

    /// <summary>The value with which the handler has refused the request; null if it gave none.</summary>
    public object? RefusalValue { get; init; }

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

    /// <summary>The outcome of the request that first used the key, for <see cref="SmrRejection.KeyReused"/>.</summary>
    public SmrKeyOutcome? FirstOutcome { get; init; }

    /// <summary>True if <see cref="Outcome"/> is <see cref="SmrOutcome.Done"/>.</summary>
    public bool IsDone => Outcome == SmrOutcome.Done;

    /// <summary>The cause that <see cref="Detail"/> describes, for an administrative request or a cut.</summary>
    internal ReasonCode Code { get; init; }

    /// <summary>True for <see cref="UnknownReason.UnreadableReply"/> if the group no longer has the reply.</summary>
    internal bool IsReplyEvicted { get; init; }

    /// <summary>True if the outcome is unknown because an attempt got no reply, and the group cannot handle the last attempt.</summary>
    internal bool IsLastAttemptUnhandled { get; init; }

    /// <summary>Returns the members that apply to the outcome. The others have defaults that would mislead.</summary>
    public override string ToString()
    {
        var builder = new StringBuilder("SmrResult { Outcome = ").Append(Outcome).Append(Outcome switch
        {
            SmrOutcome.Done => $", Value = {Value}",
            SmrOutcome.Failed when Failure != SmrFailure.Unspecified => $", Failure = {Failure}",
            SmrOutcome.Rejected => $", Rejection = {Rejection}",
            SmrOutcome.Unknown => $", Unknown = {Unknown}",
            _ => "",
        });
        if (Index != 0)
            builder.Append(", Index = ").Append(Index).Append(", Term = ").Append(Term);
        if (Detail is not null)
            builder.Append(", Detail = ").Append(Detail);
        if (Leader is not null)
            builder.Append(", Leader = ").Append(Leader);
        if (RetryAfter != TimeSpan.Zero)
            builder.Append(", RetryAfter = ").Append(RetryAfter);
        return builder.Append(" }").ToString();
    }
}
