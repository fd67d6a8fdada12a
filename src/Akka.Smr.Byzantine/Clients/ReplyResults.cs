using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Byzantine.Clients;

/// <summary>Turns an agreed reply into a result. No other reply is ever deserialized.</summary>
internal static class ReplyResults
{
    public static SmrResult<object?> Of(Wire.Reply reply, Type expected, Akka.Serialization.Serialization serialization)
    {
        var at = new EntryId(new LogIndex(reply.Index), ExternalOrder.Term);
        try
        {
            return (ReplyKind)reply.Kind switch
            {
                ReplyKind.Done => Results.Done(UserPayload.DecodeReply(serialization, reply.Payload.Memory, expected), at),
                ReplyKind.Failed => Results.Failed(reply.Payload.ToStringUtf8(), at),
                ReplyKind.Invalid => Results.Rejected(SmrRejection.NotHandled, reply.Payload.ToStringUtf8()),
                ReplyKind.ReplyTooLarge => Unreadable($"exceeds {Limits.ReplyBytes} bytes. Return less."),
                ReplyKind.ReplyForgotten => Unreadable("is no longer retained."),

                // Not even a full session table is a rejection: a faulty proposer could order the request again when there is room.
                ReplyKind.SessionTableFull => Results.Unknown(
                    UnknownReason.SessionExpired,
                    $"This key has used up its share of the sessions, which expire after {Limits.Sessions.ExpireAfter.TotalMinutes} idle "
                    + "minutes. Share one ByzantineClient, and send fewer commands at once."),
                var kind => Results.Unknown(UnknownReason.SessionExpired, $"The group has no session for the command ({kind})."),
            };
        }
        catch (Exception thrown)
        {
            return Unreadable($"can't be read: {thrown.Message}");
        }
    }

    private static SmrResult<object?> Unreadable(string why) =>
        Results.Unknown(UnknownReason.UnreadableReply, $"It was done, but its reply {why}");
}
