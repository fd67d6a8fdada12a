using System.Text;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Clients;

/// <summary>The action to take after a reply to one of a request's send attempts.</summary>
internal enum NextStep : byte
{
    /// <summary>Complete the request.</summary>
    Finish = 0,

    /// <summary>Retry the request unchanged.</summary>
    Retry = 1,

    /// <summary>
    /// Retry the request in a new session. Its session is gone or has no room for it, and it certainly did not run there.
    /// </summary>
    RetryInNewSession = 2,
}

/// <summary>
/// Decides from a reply whether to complete or retry a request. A refusal rules out only the attempt that it answers. While another attempt
/// is in doubt, a reply about a single attempt must not be reported as "certainly had no effect".
/// </summary>
internal static class RetryDecision
{
    private const string NoLeaderAdvice = $"That is normal until enough nodes have started. {RecoveryAdvice.Text}";

    /// <summary>
    /// Evaluates the reply to an attempt that has already been removed from the request's open attempts. <paramref name="result"/> is set
    /// for <see cref="NextStep.Finish"/>.
    /// </summary>
    public static NextStep Decide(
        PendingRequest request,
        in Reply reply,
        ReplyBatch batch,
        Func<ReadOnlyMemory<byte>, Type?, object?> decode,
        out SmrResult<object?> result)
    {
        result = default;
        switch (reply.Kind)
        {
            case ReplyKind.Done or ReplyKind.Failed when request.Bound is { } bound && reply.At.Index.Value < bound.Index:
                // The leader confirmed this state after the query was sent, so any index from an earlier result would be covered by it.
                result = Results.Rejected(
                    SmrRejection.StateTooOld,
                    $"Index {bound.Index} lies beyond the end of the log, which is at {reply.At.Index}. "
                    + $"The index cannot come from a result of this group.", batch.LeaderName);
                return NextStep.Finish;
            case ReplyKind.OutOfOrder when request.KeepsEpoch && reply.ReadEpoch() != request.Epoch:
                result = Results.Unknown(
                    UnknownReason.TimedOut,
                    "An attempt got no reply, and the group does not know the order of this node's commands. Send the command again.");
                return NextStep.Finish;
            case ReplyKind.OutOfOrder:
                request.WasEarly = true;
                return NextStep.Retry;
            case ReplyKind.TooOld:
                return NextStep.Retry;
            case ReplyKind.Done:
                result = request.Kind == RequestKind.Opening ? Results.Done(null, reply.At) : Done(reply, request.Caller?.Expected, decode);
                return NextStep.Finish;
            case ReplyKind.Failed:
                result = Failed(reply, decode);
                return NextStep.Finish;
            case ReplyKind.ReplyTooLarge or ReplyKind.ReplyForgotten:
                result = Results.Unknown(UnknownReason.UnreadableReply, Text(reply)) with
                {
                    IsReplyEvicted = reply.Kind == ReplyKind.ReplyForgotten,
                };
                return NextStep.Finish;
            case ReplyKind.KeyRecord:
                var first = FirstOutcome(reply, decode);
                result = request.Kind == RequestKind.Query ? Results.Done(first, reply.At) : Results.KeyReused(first);
                return NextStep.Finish;
            case ReplyKind.Refused when reply.Reason == RefusalReason.TooLarge:
                result = RejectUnlessInDoubt(
                    request, SmrRejection.TooLarge, "The command exceeds the group's size limit; see max-command-bytes.", batch);
                return NextStep.Finish;
            case ReplyKind.Refused:
                request.LastRefusal = reply.Reason;
                request.RetryAfter = batch.RetryAfter;
                request.Fault = batch.Fault;
                request.LacksSiteLease |= batch.FaultCode == ReasonCode.NoSiteLease;
                return NextStep.Retry;
            case ReplyKind.SessionExpired when request.Kind == RequestKind.OwnSession && !request.InDoubt:
                return NextStep.RetryInNewSession;
            case ReplyKind.SessionExpired:
                result = Results.Unknown(
                    UnknownReason.SessionExpired, "The command's session has expired, so it is unknown whether the command was applied.");
                return NextStep.Finish;
            case ReplyKind.StaleSequence:
                result = Results.Unknown(
                    UnknownReason.StaleSequence,
                    "The session has advanced past the command's sequence number, so it is unknown whether the command was applied.");
                return NextStep.Finish;
            case ReplyKind.OutsideWindow when request.Kind == RequestKind.OwnSession && !request.InDoubt:
                // The group has since agreed on a narrower window.
                return NextStep.RetryInNewSession;
            case ReplyKind.OutsideWindow:
                result = RejectUnlessInDoubt(
                    request,
                    SmrRejection.InvalidSession,
                    "The command's sequence number is beyond the session's window; see sessions.window-commands.",
                    batch);
                return NextStep.Finish;
            case ReplyKind.SessionTableFull:
                result = RejectUnlessInDoubt(
                    request, SmrRejection.TooManySessions, "The group has no room for another session; see sessions.max-sessions.", batch);
                return NextStep.Finish;
            case ReplyKind.Invalid:
                result = RejectUnlessInDoubt(request, RejectionOf(request, reply, decode), Text(reply), batch);
                if (reply.Code is ReasonCode.FullDisk or ReasonCode.FullMemory)
                    result = result with { Code = reply.Code };
                return NextStep.Finish;
            default:
                // The outcome is unknown. A reply kind that this version does not know is treated the same way.
                request.MarkPossiblyLogged();
                request.LacksSiteLease |= batch.FaultCode == ReasonCode.NoSiteLease;
                return NextStep.Retry;
        }
    }

    /// <summary>Returns the result of a request whose deadline has passed.</summary>
    public static SmrResult<object?> TimedOut(PendingRequest request, bool hasLeader, string? leader, TimeSpan retryAfter)
    {
        if (request.LacksSiteLease)
        {
            return request.InDoubt
                ? Results.Unknown(UnknownReason.TimedOut, $"{SiteLease.Missing} The command may have been applied.")
                : Results.Rejected(SmrRejection.Unavailable, SiteLease.Missing, leader);
        }

        if (request.Fetch is not null)
        {
            const string Detail = "The request was answered, but its large reply has not arrived in time. Retry, or raise request-timeout.";
            return request.InDoubt
                ? Results.Unknown(UnknownReason.TimedOut, Detail)
                : Results.Rejected(SmrRejection.Unavailable, Detail, leader);
        }

        if (request.InDoubt)
            return Results.Unknown(
                UnknownReason.TimedOut, "The command was sent, but no reply arrived in time. It may have been applied, or may still be.");
        return request.LastRefusal switch
        {
            RefusalReason.Overloaded => Results.Rejected(
                SmrRejection.Overloaded, Overloaded(request), leader, request.RetryAfter > TimeSpan.Zero ? request.RetryAfter : retryAfter),
            RefusalReason.StorageStalled or RefusalReason.Halted =>
                Results.Rejected(
                    SmrRejection.Unavailable, $"The last replica that was tried is unhealthy. {request.Fault}".TrimEnd(), leader),
            _ when request is { Bound: { } bound, WasSent: true } =>
                Results.Rejected(
                    SmrRejection.StateTooOld, $"No replica answered in time with a state that {bound}. {request.Fault}".TrimEnd(), leader),
            _ when hasLeader && request.WasEarly =>
                Results.Rejected(
                    SmrRejection.Overloaded, "The command timed out while it waited for an earlier one of this node.", leader, retryAfter),
            _ when hasLeader && !request.WasSent =>
                Results.Rejected(
                    SmrRejection.Overloaded,
                    "The request was never sent: it timed out while queued after too many other requests.",
                    leader,
                    retryAfter),
            _ => Results.Rejected(SmrRejection.NoLeader, $"No leader was found in time. {request.Fault ?? NoLeaderAdvice}", leader),
        };
    }

    /// <summary>Returns the result of a request whose proxy is stopping.</summary>
    public static SmrResult<object?> Stopped(PendingRequest request) =>
        request.InDoubt
            ? Results.Unknown(UnknownReason.TimedOut, "The command was sent, but the proxy stopped before a reply arrived.")
            : Results.Rejected(SmrRejection.Unavailable, "The proxy is stopping.");

    private static SmrResult<object?> Done(in Reply reply, Type? expected, Func<ReadOnlyMemory<byte>, Type?, object?> decode)
    {
        if (reply.Payload.IsEmpty)
            return Results.Done(null, reply.At);
        try
        {
            return Results.Done(decode(reply.Payload, expected), reply.At);
        }
        catch (Exception unreadable)
        {
            return Results.Unknown(
                UnknownReason.UnreadableReply, $"It was done, but its reply can't be read on this node: {unreadable.Message}");
        }
    }

    private static SmrResult<object?> Failed(in Reply reply, Func<ReadOnlyMemory<byte>, Type?, object?> decode) =>
        FailureCause.ToResult(reply.Cause, Text(reply), value => decode(value, null)) with
        {
            Index = reply.At.Index.Value,
            Term = reply.At.Term.Value,
        };

    private static SmrKeyOutcome FirstOutcome(in Reply reply, Func<ReadOnlyMemory<byte>, Type?, object?> decode)
    {
        if (KeyReply.Decode(reply.Payload) is not { } recorded)
            return SmrKeyOutcome.NotFound;
        var first = reply with { Payload = recorded.Payload };
        var result = recorded.Kind switch
        {
            ReplyKind.Done => Done(first, expected: null, decode),
            ReplyKind.ReplyTooLarge or ReplyKind.ReplyForgotten => Results.Unknown(UnknownReason.UnreadableReply, Text(first)),
            _ => Failed(first, decode),
        };
        return SmrKeyOutcome.Of(result with { Index = recorded.Index });
    }

    private static SmrRejection RejectionOf(PendingRequest request, in Reply reply, Func<ReadOnlyMemory<byte>, Type?, object?> decode) =>
        reply.Code switch
        {
            ReasonCode.FullDisk or ReasonCode.FullMemory or ReasonCode.ArchiveBacklog => SmrRejection.Overloaded,
            ReasonCode.SessionWasKey => SmrRejection.InvalidSession,
            ReasonCode.LowFeatureLevel or ReasonCode.UnknownProperty => SmrRejection.NotYetHandled,
            _ => reply.IsUnsupportedByMember && CanRead(request, decode) ? SmrRejection.NotYetHandled : SmrRejection.NotHandled,
        };

    // A leader can report a fault and keep running: its snapshots fail, so its log cannot be compacted.
    private static string Overloaded(PendingRequest request) =>
        string.IsNullOrEmpty(request.Fault)
            ? "The group is overloaded."
            : $"The group is overloaded. Its leader's log may be full, because its last snapshot failed: {request.Fault}";

    private static SmrResult<object?> RejectUnlessInDoubt(PendingRequest request, SmrRejection reason, string detail, ReplyBatch batch) =>
        request.InDoubt
            ? Results.Unknown(
                UnknownReason.TimedOut,
                $"The command was sent more than once, and one attempt got no reply, so its outcome is unknown. "
                + $"The last reply was: {detail}") with
            {
                IsLastAttemptUnhandled = reason is SmrRejection.NotYetHandled or SmrRejection.NotHandled,
            }
            : Results.Rejected(reason, detail, batch.LeaderName, batch.RetryAfter);

    /// <summary>
    /// Returns true if this node can deserialize the command, in which case a member that cannot must run another version. Otherwise the
    /// payload is at fault.
    /// </summary>
    private static bool CanRead(PendingRequest request, Func<ReadOnlyMemory<byte>, Type?, object?> decode)
    {
        using var rules = PayloadSession.Enter(RulesFor.ReadingFromClient(restriction: null));
        try
        {
            return decode(KeyedPayload.CommandOf(request.Body), null) is not null;
        }
        catch (Exception)
        {
            return false;
        }
    }

    private static string Text(in Reply reply) => Encoding.UTF8.GetString(reply.Payload.Span);
}
