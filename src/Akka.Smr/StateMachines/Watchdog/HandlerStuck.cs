using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Watchdog;

/// <summary>The kinds of user code that a state machine's actor runs.</summary>
internal enum HandlerKind
{
    /// <summary>The handler of a committed command or event, or the serializers and checkpoints that applying an entry needs.</summary>
    Committed,

    /// <summary>The handler of a command that is not in the log yet.</summary>
    Decision,

    Query,

    Digest,

    /// <summary>The callback that takes a snapshot, or the serializer of its parts.</summary>
    Snapshot,

    /// <summary>The callback that restores a snapshot, or the serializer of its parts.</summary>
    Restore,

    Upgrade,

    /// <summary>The read or compute step of a command that is not being applied yet.</summary>
    Speculation,

    /// <summary>The first snapshot of the initial state. In a new process, it also loads and compiles the serializers.</summary>
    Start,

    /// <summary>The indexing or moving of all idempotency keys. It runs no user code, and is slow without being stuck.</summary>
    Keys,
}

/// <summary>
/// To the parent of a state machine's actor, with that actor as the sender: a handler has not returned. It is sent after
/// <see cref="GroupSettings.StuckHandlerReportAfter"/>, and then about every second. The handler may have returned since.
/// </summary>
/// <param name="MessageType">
/// The type of the handler's message, without its <see cref="ICommandEnvelope"/>. For code that has no message, the state machine's class.
/// </param>
/// <param name="Duration">The time for which the handler has run, without pauses of the whole process.</param>
/// <param name="Token">The token that was passed to <see cref="HandlerWatch.Enter"/>.</param>
internal sealed record HandlerStuck(Type MessageType, TimeSpan Duration, object? Token) : ILocalMessage
{
    public HandlerKind Kind { get; init; }

    /// <summary>False if <see cref="MessageType"/> is the state machine's class.</summary>
    public bool HasMessage { get; init; } = true;

    /// <summary>
    /// True if the log does not contain the work, so that a new state machine does not repeat it. A digest does not count, because that of
    /// a large state is slow without being stuck.
    /// </summary>
    public bool IsReadOnly => Kind is HandlerKind.Query;

    /// <summary>Names the handler and its duration, as a sentence without the final period.</summary>
    public string Describe()
    {
        var code = Kind switch
        {
            HandlerKind.Query when HasMessage => "The handler of the query",
            HandlerKind.Decision => "The handler of the command",
            HandlerKind.Speculation => "An early read or compute step of",
            _ when HasMessage => "The handler of",
            HandlerKind.Query => "The deserialization of a query for",
            HandlerKind.Digest => "The Digest callback of",
            HandlerKind.Snapshot => "The Snapshot callback that saves the state of",
            HandlerKind.Restore => "The Snapshot callback that restores the state of",
            HandlerKind.Upgrade => "The Upgrade callback of",
            HandlerKind.Start => "The Snapshot callback or serializer for the initial state of",
            HandlerKind.Keys => "The loading of the idempotency keys of",
            _ => "A serializer or Snapshot callback of",
        };
        return FormattableString.Invariant($"{code} {MessageType} has not returned for {Duration.TotalSeconds:0.#} s");
    }
}

/// <summary>Follows the last <see cref="HandlerStuck"/> of a handler that has returned after all.</summary>
internal sealed record HandlerReturned : ILocalMessage
{
    public static HandlerReturned Instance { get; } = new();
}
