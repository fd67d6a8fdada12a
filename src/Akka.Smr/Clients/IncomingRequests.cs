using System.Text;
using Akka.Smr.Protocol.Keys;

namespace Akka.Smr.Clients;

/// <summary>Converts the messages that a proxy receives into requests, and validates their sessions and keys.</summary>
internal static class IncomingRequests
{
    public static PendingRequest Unwrap(
        object message, MessageKind intent, RequestCompletion? caller, long arrival, TimeSpan deadline, ReadConsistency defaultRead) =>
        message switch
        {
            SmrCommand command => new(arrival, deadline, command.Message, MessageKind.Command, caller)
            {
                Kind = RequestKind.CallersSession,
                SessionName = Encoding.UTF8.GetBytes(command.Session ?? ""),
                Sequence = command.Sequence,
            },
            IdempotentCommand command =>
                new(arrival, deadline, command.Message, MessageKind.Command, caller) { Kind = RequestKind.Idempotent },
            SmrKeyedCommand command => new(arrival, deadline, command.Message, MessageKind.Command, caller)
            {
                Key = command.Key ?? "",
                Reader = command.Reader,
            },
            SmrKeyLookup lookup => new(arrival, deadline, lookup, MessageKind.Query, caller)
            {
                Key = lookup.Key ?? "",
                Reader = lookup.NamesReader ? lookup.Reader : null,
                Consistency = ReadConsistency.Linearizable,
            },
            SmrQuery query => new(arrival, deadline, query.Message, MessageKind.Query, caller)
            {
                Consistency = Enum.IsDefined(query.Consistency) ? query.Consistency : defaultRead,
            },
            SmrBoundedQuery query => new(arrival, deadline, query.Message, MessageKind.Query, caller)
            {
                Consistency = query.Bound.IsNone ? ReadConsistency.Local : ReadConsistency.Linearizable,
                Bound = query.Bound.IsNone ? null : query.Bound,
            },
            _ => new(arrival, deadline, message, intent, caller) { Consistency = defaultRead },
        };

    public static string? ValidateKey(PendingRequest request) => request switch
    {
        { Message: SmrKeyedCommand } or { Key: not null, Message: SmrCommand } =>
            "A command can have either one idempotency key or a session. Remove the other wrapper.",
        { Key: null, Message: SmrKeyLookup } => "The lookup of a key is always linearizable. Send it without a consistency or a bound.",
        { Key: { } key } => KeyText.Problem(key),
        _ => null,
    };

    public static string? ValidateSession(PendingRequest request, GroupSettings settings)
    {
        if (request.Kind != RequestKind.CallersSession)
            return null;
        if (request.Sequence < 1)
            return $"A session's sequence number must be at least 1, but was {request.Sequence}.";
        if (request.SessionName.IsEmpty)
            return "The session name must not be empty.";
        return request.SessionName.Length > settings.Sessions.MaxNameBytes
            ? $"The session's name has {request.SessionName.Length} bytes, but the limit is {settings.Sessions.MaxNameBytes}; see "
                + $"sessions.max-name-bytes."
            : null;
    }
}
