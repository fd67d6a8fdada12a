namespace Akka.Smr.Simulation.Clients;

/// <summary>The kinds of response from a node to a client.</summary>
internal enum AnswerKind : byte
{
    /// <summary>The operation is done, and the response includes its reply.</summary>
    Done,

    /// <summary>The session is open; its id is the reply.</summary>
    Opened,

    /// <summary>The table of sessions is full.</summary>
    SessionsFull,

    /// <summary>The session has expired: whether an earlier attempt was run is unknown.</summary>
    Expired,

    /// <summary>The sequence number lies outside the window: whether an earlier attempt was run is unknown.</summary>
    Stale,

    /// <summary>The operation ran before, but its reply was evicted.</summary>
    Forgotten,

    /// <summary>The request was definitely not admitted. The response may name the leader.</summary>
    Refused,

    /// <summary>The request was admitted and then lost: the outcome is unknown.</summary>
    Lost,
}

/// <summary>One answer to one attempt.</summary>
/// <param name="Request">The request.</param>
/// <param name="Attempt">The attempt number.</param>
/// <param name="Kind">The outcome.</param>
/// <param name="Value">The reply.</param>
/// <param name="Leader">The node that leads, as far as is known, or -1.</param>
internal sealed record Answer(Request Request, int Attempt, AnswerKind Kind, ulong Value, int Leader);
