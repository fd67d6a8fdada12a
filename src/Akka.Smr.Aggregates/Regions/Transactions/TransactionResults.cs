using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>Builds the results that callers get.</summary>
internal static class TransactionResults
{
    public static TransactionResult Rejected(SmrRejection reason, string detail, int? step = null) =>
        new() { Outcome = SmrOutcome.Rejected, Rejection = reason, Detail = detail, FailedStep = step };

    /// <summary>Converts the result of a request that has no reply.</summary>
    public static TransactionResult Of<T>(in SmrResult<T> result, int? step = null) => new()
    {
        Outcome = result.Outcome,
        Rejection = result.Rejection,
        Unknown = result.Unknown,
        Detail = result.Detail,
        Failure = result.Failure,
        RefusalValue = result.RefusalValue,
        FailedStep = result.Outcome == SmrOutcome.Unknown ? null : step,
    };

    /// <summary>Converts a result that is not done to that of a single request.</summary>
    public static SmrResult<object?> AsSingle(TransactionResult result) => new()
    {
        Outcome = result.Outcome,
        Rejection = result.Rejection,
        Unknown = result.Unknown,
        Detail = result.Detail,
        Failure = result.Failure,
        RefusalValue = result.RefusalValue,
    };

    /// <summary>Returns the reply that records the failure of a step, for which the shard has given none.</summary>
    public static TransactionReply AsRefusal(TransactionResult failed) =>
        new(ReplyStatus.Refused) { Step = failed.FailedStep, Detail = failed.Detail ?? "", Cause = FailureCause.Of(failed.Failure) };

    /// <summary>Converts the result of a request that cannot have committed anything, so that its outcome is never unknown.</summary>
    public static TransactionResult OfHarmless(in SmrResult<object?> result, int? step) => result.Outcome == SmrOutcome.Unknown
        ? Rejected(
            result.Unknown == UnknownReason.UnreadableReply ? SmrRejection.NotSerializable : SmrRejection.Unavailable,
            result.Unknown == UnknownReason.TimedOut
                ? "A shard has not answered in time, so the transaction has had no effect. Check that the shard has a majority."
                : $"The reply to a step is not available, so the transaction has had no effect. The step's result was: {result.Detail}",
            step)
        : Of(result, step);

    /// <summary>Converts a reply that ends the transaction. A reply that is done must have the results of all steps.</summary>
    public static TransactionResult Of(TransactionReply reply, int steps, Akka.Serialization.Serialization serialization) =>
        reply.Status switch
        {
            ReplyStatus.Done => Done(reply, steps, serialization),
            ReplyStatus.Refused => Refused(reply, serialization),
            ReplyStatus.Conflict => new TransactionResult
            {
                Outcome = SmrOutcome.Failed,
                FailedStep = reply.Step,
                IsConflict = true,
                Failure = SmrFailure.Conflict,
                Detail = reply.Detail,
            },
            ReplyStatus.Locked => Rejected(SmrRejection.Overloaded, reply.Detail, reply.Step),
            _ => Rejected(SmrRejection.Unavailable, reply.Detail, reply.Step),
        };

    /// <summary>
    /// Corrects the result of a request whose reply a session has evicted. It says that the request was done, but the reply may have been a
    /// refusal.
    /// </summary>
    public static SmrResult<object?> WithoutAssumedOutcome(in SmrResult<object?> result, bool hasKey) =>
        !result.IsReplyEvicted ? result
        : hasKey ? Results.Unknown(UnknownReason.TimedOut, "The reply was lost. Send the request again to get its outcome.")
        : Results.Unknown(
            UnknownReason.SessionExpired,
            "It is no longer known whether the transaction was done or refused; see sessions.max-reply-bytes. Read its aggregates.");

    public static TransactionResult Stale(TransactionRequest request) => Of(Results.Unknown(
        UnknownReason.StaleSequence,
        $"The number {request.Sequence} of the session \"{request.Session}\" is older than the outcomes that are kept; see "
        + "group.idempotency-key-retention. This call has had no effect, but an earlier one may have been done. Do not retry."));

    /// <summary>Builds the rejection of a request whose key belongs to another request. That one may have no outcome yet.</summary>
    public static SmrResult<object?> KeyReused(SmrKeyOutcome first, string subject) => first.State != SmrKeyState.NotFound
        ? Results.KeyReused(first, subject)
        : Results.KeyReused(first, subject) with
        {
            Detail = $"{subject} was first used for a transaction with other aggregates, whose outcome is not known. This request was not "
                + "applied, and sending it again gives the same error.",
        };

    /// <summary>Converts a reply with the verdict that the key belongs to another request.</summary>
    public static TransactionResult Mismatch(
        TransactionReply first, TransactionRequest request, Akka.Serialization.Serialization serialization)
    {
        var state = !first.IsFinal ? SmrKeyState.NotFound : first.Status == ReplyStatus.Done ? SmrKeyState.Done : SmrKeyState.Failed;
        var subject = request.Session is { } name ? $"The number {request.Sequence} of the session \"{name}\"" : "The idempotency key";
        return Of(KeyReused(new SmrKeyOutcome { State = state }, subject)) with
        {
            FirstOutcome = first.IsFinal ? Of(first, first.Results.Count, serialization) with { Id = request.Id! } : null,
        };
    }

    private static TransactionResult Refused(TransactionReply reply, Akka.Serialization.Serialization serialization) =>
        Of(FailureCause.ToResult(reply.Cause, reply.Detail, value => UserPayload.Decode(serialization, value)), reply.Step);

    private static TransactionResult Done(TransactionReply reply, int steps, Akka.Serialization.Serialization serialization)
    {
        if (reply.Results.Any(static result => result.IsPurged))
            return DoneWithoutReplies(reply, "It was done, but Purge has removed its replies.");
        if (reply.Results.Count == 0)
            return DoneWithoutReplies(reply, "It was done, but its replies are too large to be included here. Look up the key.");
        var (replies, versions) = (new object?[steps], new AggregateVersion[steps]);
        try
        {
            foreach (var (index, bytes, version) in reply.Results)
                (replies[index], versions[index]) = (bytes.Length == 0 ? null : UserPayload.Decode(serialization, bytes), version);
        }
        catch (Exception unreadable)
        {
            return DoneWithoutReplies(reply, $"It was done, but a reply can't be read on this node: {unreadable.Message}");
        }

        return new TransactionResult { Outcome = SmrOutcome.Done, Stamp = reply.Stamp, Replies = replies, Versions = versions };
    }

    private static TransactionResult DoneWithoutReplies(TransactionReply reply, string detail) =>
        new() { Outcome = SmrOutcome.Unknown, Unknown = UnknownReason.UnreadableReply, Stamp = reply.Stamp, Detail = detail };
}
