using System.Buffers.Binary;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines;

/// <summary>Computes the outcomes that the session table determines alone, without a handler.</summary>
internal static class SessionEntries
{
    // The number of nodes' own sessions that named ones cannot displace. It determines the replicated state, so it must never change.
    private const int NodeSessions = 4096;

    /// <summary>Returns the outcome of a session command that is not executed at this index.</summary>
    public static Outcome OutcomeWithoutRunning(SessionVerdict verdict, ReadOnlyMemory<byte> recorded, EntryId at)
    {
        return verdict switch
        {
            SessionVerdict.Replay => RecordedOutcome.Decode(recorded),
            SessionVerdict.Forgotten => CommandRunner.TextOutcome(
                ReplyKind.ReplyForgotten, at, "It was done, but its reply is no longer retained; see sessions.max-reply-bytes and Purge."),
            SessionVerdict.FailureForgotten => CommandRunner.TextOutcome(
                ReplyKind.Failed, at,
                "The command had no effect, but the reason is no longer retained; see sessions.max-reply-bytes and Purge."),
            SessionVerdict.Stale => EmptyOutcome(ReplyKind.StaleSequence),
            SessionVerdict.Expired => EmptyOutcome(ReplyKind.SessionExpired),
            SessionVerdict.OutsideWindow => EmptyOutcome(ReplyKind.OutsideWindow),
            SessionVerdict.TableFull => EmptyOutcome(ReplyKind.SessionTableFull),
            SessionVerdict.Invalid =>
                CommandRunner.TextOutcome(ReplyKind.Invalid, at, "The session name or the sequence number is invalid."),
            _ => throw new InvalidOperationException($"The session table returned the unexpected result {verdict} for entry {at}."),
        };

        Outcome EmptyOutcome(ReplyKind kind) => new(kind, at, ReadOnlyMemory<byte>.Empty);
    }

    /// <summary>
    /// Returns the outcome of a command that must not run because of its order. Returns null if it is in order, or if its session answers
    /// it without running it.
    /// </summary>
    public static Outcome? RefusalOfOrder(SessionTable sessions, in SessionCommand command, OrderVerdict order, EntryId at)
    {
        if (order == OrderVerdict.InOrder)
            return null;

        // An unknown name would count as expired, although the missing predecessor may be the command that opens it.
        var isUnopened = command.SessionId == 0 && !sessions.Remembers(SessionTable.HashOf(command.Name.Span));
        if (!sessions.WouldExecute(command) && !(isUnopened && command.Sequence > 1 && order == OrderVerdict.Early))
            return null;
        if (order == OrderVerdict.Passed)
            return new Outcome(ReplyKind.StaleSequence, at, default);
        var epoch = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(epoch, sessions.Senders.EpochOf(command.Order.Sender));
        return new Outcome(ReplyKind.OutOfOrder, at, epoch);
    }

    /// <summary>Returns false if a command keeps its place in its lane, because it is void or its proxy will open a new session.</summary>
    public static bool IsFinal(in SessionCommand command, ReplyKind outcome) =>
        outcome != ReplyKind.Refused && (command.SessionId == 0 || outcome is not (ReplyKind.SessionExpired or ReplyKind.OutsideWindow));

    public static Outcome Open(SessionTable sessions, Entry entry, AppliedLevel level) =>
        sessions.OpenWithReserve(entry.Index, entry.ClusterTimeTicks, level.Has(Feature.ReservedSessions) ? NodeSessions : 0) switch
        {
            SessionVerdict.Execute => new Outcome(ReplyKind.Done, entry.Id, UserPayload.NullPayload),
            SessionVerdict.TableFull => new Outcome(ReplyKind.SessionTableFull, entry.Id, ReadOnlyMemory<byte>.Empty),
            _ => CommandRunner.TextOutcome(ReplyKind.Invalid, entry.Id, "A session with this id is already open."),
        };

    public static Outcome Close(SessionTable sessions, Entry entry)
    {
        if (!SessionClosing.TryDecode(entry.Payload.Span, out var session))
            return CommandRunner.TextOutcome(ReplyKind.Invalid, entry.Id, "The payload contains no session id.");
        return sessions.Close(session)
            ? new Outcome(ReplyKind.Done, entry.Id, UserPayload.NullPayload)
            : new Outcome(ReplyKind.SessionExpired, entry.Id, ReadOnlyMemory<byte>.Empty);
    }
}
