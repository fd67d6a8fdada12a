using Akka.Smr.Protocol.Keys;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Clients;

/// <summary>Creates untyped results, which are later converted to the caller's reply type.</summary>
[ExtensionApi]
internal static class Results
{
    public static SmrResult<object?> Done(object? value, EntryId at) =>
        new() { Outcome = SmrOutcome.Done, Value = value, Index = at.Index.Value, Term = at.Term.Value };

    public static SmrResult<object?> Failed(string detail, EntryId at) =>
        new() { Outcome = SmrOutcome.Failed, Detail = detail, Index = at.Index.Value, Term = at.Term.Value };

    public static SmrResult<object?> Rejected(SmrRejection reason, string detail, string? leader = null, TimeSpan retryAfter = default) =>
        new() { Outcome = SmrOutcome.Rejected, Rejection = reason, Detail = detail, Leader = leader, RetryAfter = retryAfter };

    public static SmrResult<object?> KeyReused(SmrKeyOutcome first, string subject = "The idempotency key") => new()
    {
        Outcome = SmrOutcome.Rejected,
        Rejection = SmrRejection.KeyReused,
        FirstOutcome = first,
        Detail = first.State == SmrKeyState.NotFound
            ? KeyText.WasSession
            : $"{subject} was first used for a different request, which {(first.State == SmrKeyState.Done ? "was done" : "failed")}. "
                + "This request was not applied, and sending it again gives the same error.",
    };

    public static SmrResult<object?> Unknown(UnknownReason reason, string detail) =>
        new() { Outcome = SmrOutcome.Unknown, Unknown = reason, Detail = detail };

    /// <summary>
    /// Converts a result to the expected reply type, which may be a union or its case. A successful result with another type becomes an
    /// unreadable reply: the request was executed, but its reply cannot be delivered.
    /// </summary>
    public static SmrResult<object?> OfType(in SmrResult<object?> result, Type expected)
    {
        if (!result.IsDone || expected.IsInstanceOfType(result.Value))
            return result;
        if (UnionType.TryConvert(result.Value, expected, out var converted))
            return result with { Value = converted };
        return result with
        {
            Value = null,
            Outcome = SmrOutcome.Unknown,
            Unknown = UnknownReason.UnreadableReply,
            Detail = $"It was done, but its reply is {UnionType.Describe(result.Value)} where {expected} was expected.",
        };
    }
}
