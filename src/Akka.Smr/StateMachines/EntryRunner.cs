using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Runs entries of all kinds, one after the other: sessions before the command, its outcome into session and digest behind it. What
/// it throws is no command's failure, which is an outcome, but means that this replica can't go on.
/// </summary>
internal sealed class EntryRunner(StateMachineVersions versions, SessionOptions proposed)
{
    /// <summary>How far it has come.</summary>
    public Position Position { get; private set; }

    public SessionTable Sessions { get; private set; } = new(proposed);

    /// <summary>Whose entries they are.</summary>
    public GroupId Group { get; init; }

    public DigestChain Chain { get; } = new();

    /// <summary>The command that the last entry ran, whether to its end or not; see <see cref="CommandRunner"/>.</summary>
    private ReadOnlyMemory<byte> Body { get; set; }

    /// <summary>Takes a part of the backup from which the group is founded.</summary>
    public required Func<Entry, Outcome> TakePart { get; init; }

    /// <summary>Timers, and calls to the outside.</summary>
    public ScheduledWork Agenda => versions.Agenda;

    /// <summary>The command that the last entry ran, to be run again after a rollback.</summary>
    public DoneCommand Done => new(Body, Agenda.Answers);

    /// <summary>Goes on from a snapshot.</summary>
    public void Restore(Position position, SessionTable sessions, ReadOnlySpan<byte> chain, ReadOnlyMemory<byte> agenda)
    {
        Agenda.Load(agenda);
        Chain.Load(chain);
        Sessions = sessions;
        Position = position;
    }

    /// <summary>Goes on from here with nothing, under the limits on which the group had agreed; null for the node's own.</summary>
    public void Reset(Position position, SessionOptions? agreed)
    {
        Chain.Reset();
        Agenda.Load(default);
        Sessions = new SessionTable(agreed ?? proposed);
        Position = position;
    }

    /// <summary>Runs the next entry. The command in it may have been read already.</summary>
    public Outcome Run(Entry entry, object? read = null)
    {
        if (entry.Index != Position.At.Index.Next)
            throw new InvalidOperationException($"Entry {entry} came to be applied behind {Position.At}: there is a gap.");
        if (entry.IsStripped)
            throw new InvalidOperationException($"Entry {entry} came to be applied without its bytes.");

        versions.Present?.Commands.Forget();
        Agenda.Forget();
        Sessions.ExpireAt(entry.ClusterTimeTicks);
        var outcome = Dispatch(entry, read);

        // The words of an exception may differ from replica to replica, and what is said again was hashed when it was first said.
        var isReply = outcome.Kind == ReplyKind.Done && outcome.At == entry.Id;
        if (TakeUnbuilt() is not { } unbuilt)
            Chain.Append(entry, outcome.Kind, isReply ? outcome.Payload.Span : []);
        else if (unbuilt.IsSmall)
            Chain.Append(entry, ReplyKind.Done, (outcome = unbuilt.Build(entry.Id)).Payload.Span);
        else
            outcome = unbuilt.Discard(entry, Chain);
        if (!Agenda.Changes.IsEmpty)
            Chain.AppendAgenda(entry, Agenda.Changes.Span);
        Position = new Position(entry.Id, entry.ClusterTimeTicks, entry.UtcTicks);
        return outcome;
    }

    /// <summary>What became of a session's command that this group can't run now; null if it was certainly not run.</summary>
    public Outcome? Recall(ReadOnlyMemory<byte> payload)
    {
        if (!SessionCommand.TryDecode(payload, out var command))
            return null;
        if (command.SessionId == 0 && versions.Present?.Commands.Redirect(command.Body, Position.At) is { } elsewhere)
            return elsewhere;
        return Sessions.Recall(command, out var recorded) is { } verdict ? Remembered(verdict, recorded, Position.At) : null;
    }

    private Outcome Dispatch(Entry entry, object? read)
    {
        var kind = entry.Kind.Unchecked;
        if (kind == EntryKind.SessionCommand || kind == EntryKind.VettedSessionCommand)
            return RunInSession(entry, read);
        if (kind == EntryKind.Command || kind == EntryKind.VettedCommand)
            return Run(entry, entry.Payload, read);
        if (kind == EntryKind.TimeDue)
            return Elapse(entry);
        if (kind == EntryKind.EffectAnswer)
            return TakeAnswer(entry, read);
        if (entry.Kind == EntryKind.RestorePart)
            return TakePart(entry);
        if (entry.Kind == EntryKind.MachineVersion)
            return ChangeVersion(entry);
        if (entry.Kind == EntryKind.OpenSession)
            return Open(entry);
        if (entry.Kind == EntryKind.CloseSession)
            return Close(entry);
        if (entry.Kind == EntryKind.Configuration && ConfigurationCodec.TryDecode(entry.Payload.Span)?.Sessions is { } agreed)
            Sessions.Adopt(agreed);
        return entry.Kind == EntryKind.Noop || entry.Kind == EntryKind.Configuration
            ? NothingToDo(entry)
            : CommandRunner.Said(ReplyKind.Invalid, entry.Id, $"Entries of {entry.Kind} are unknown here.");
    }

    private Outcome Run(Entry entry, ReadOnlyMemory<byte> body, object? read)
    {
        Body = body;
        return versions.Current.Commands.Command(entry, body, read);
    }

    /// <summary>Each entry lets one timer go off: so each command has an entry, and chance, of its own.</summary>
    private Outcome Elapse(Entry entry)
    {
        if (Agenda.TakeDue(entry.ClusterTimeTicks) is not { } timer)
            return NothingToDo(entry);
        try
        {
            return Run(entry, timer.Command, read: null);
        }
        catch (UnknownCommandException unknown)
        {
            throw new UnknownCommandException(
                $"{unknown.Message} It is what the timer \"{timer.Key}\" runs: its type must be one that can be read back, and have a handler for as long as such timers are set.", unknown);
        }
    }

    /// <summary>The first answer counts. A leader that was deposed may have another.</summary>
    private Outcome TakeAnswer(Entry entry, object? read)
    {
        if (!EffectResult.TryDecode(entry.Payload, out var answer))
            return CommandRunner.Said(ReplyKind.Invalid, entry.Id, "The payload is no answer to a call.");

        // What the leader has read ahead lacks what the agenda adds.
        return Agenda.TakeAnswer(answer) is { } command ? Run(entry, command, command.Length == answer.Command.Length ? read : null) : NothingToDo(entry);
    }

    private Outcome ChangeVersion(Entry entry)
    {
        if (!VersionChange.TryDecode(entry.Payload.Span, out var version))
            return CommandRunner.Said(ReplyKind.Invalid, entry.Id, "The payload is no version.");

        // Two leaders may both have found that it is time.
        if (version > versions.InForce)
            versions.Switch(version);
        return NothingToDo(entry);
    }

    private UnbuiltReply? TakeUnbuilt()
    {
        if (versions.Present?.Commands is not { Unbuilt: { } unbuilt } commands)
            return null;
        commands.Unbuilt = null;
        return unbuilt;
    }

    private static Outcome NothingToDo(Entry entry) => new(ReplyKind.Done, entry.Id, UserPayload.NullPayload);

    private Outcome RunInSession(Entry entry, object? read)
    {
        if (!SessionCommand.TryDecode(entry.Payload, out var command))
            return CommandRunner.Said(ReplyKind.Invalid, entry.Id, "The payload is no session's command.");

        // A caller's session has gone with what it speaks to, and this table must say nothing about it. A proxy's session stays, and keeps that the
        // command was sent away: so no late copy of it is run, should its part of the state come back.
        var elsewhere = versions.Present?.Commands.Redirect(command.Body, entry.Id);
        if (elsewhere is not null && command.SessionId == 0)
            return elsewhere.Value;
        var verdict = Sessions.Judge(command, entry.Index, entry.ClusterTimeTicks, out var recorded);
        if (verdict != SessionVerdict.Execute)
            return Remembered(verdict, recorded, entry.Id);
        var outcome = elsewhere ?? Run(entry, command.Body, read);
        if (versions.Present?.Commands.Unbuilt is { } large && Sessions.TryRecordOversized(command, large.Length))
            return outcome;
        outcome = TakeUnbuilt()?.Build(entry.Id) ?? outcome;
        Sessions.Record(command, RecordedOutcome.Encode(outcome), hasFailed: elsewhere is not null || outcome.Kind != ReplyKind.Done);
        return outcome;
    }

    /// <summary>The outcome of a session's command that is not run at this place.</summary>
    private static Outcome Remembered(SessionVerdict verdict, ReadOnlyMemory<byte> recorded, EntryId at)
    {
        return verdict switch
        {
            SessionVerdict.Replay => RecordedOutcome.Decode(recorded),
            SessionVerdict.Forgotten => CommandRunner.Said(ReplyKind.ReplyForgotten, at, "It was done, but its reply is no longer remembered; see sessions.max-reply-bytes."),
            SessionVerdict.FailureForgotten => CommandRunner.Said(ReplyKind.Failed, at, "It had no effect, but why is no longer remembered; see sessions.max-reply-bytes."),
            SessionVerdict.Stale => Judged(ReplyKind.StaleSequence),
            SessionVerdict.Expired => Judged(ReplyKind.SessionExpired),
            SessionVerdict.OutsideWindow => Judged(ReplyKind.OutsideWindow),
            SessionVerdict.TableFull => Judged(ReplyKind.SessionTableFull),
            SessionVerdict.Invalid => CommandRunner.Said(ReplyKind.Invalid, at, "The session's name, or the number in it, breaks a rule."),
            _ => throw new InvalidOperationException($"The session table said {verdict} to {at}."),
        };

        Outcome Judged(ReplyKind kind) => new(kind, at, ReadOnlyMemory<byte>.Empty);
    }

    private Outcome Open(Entry entry) => Sessions.Open(entry.Index, entry.ClusterTimeTicks) switch
    {
        SessionVerdict.Execute => new Outcome(ReplyKind.Done, entry.Id, UserPayload.NullPayload),
        SessionVerdict.TableFull => new Outcome(ReplyKind.SessionTableFull, entry.Id, ReadOnlyMemory<byte>.Empty),
        _ => CommandRunner.Said(ReplyKind.Invalid, entry.Id, "A session of this number is open already."),
    };

    private Outcome Close(Entry entry)
    {
        if (!SessionClosing.TryDecode(entry.Payload.Span, out var session))
            return CommandRunner.Said(ReplyKind.Invalid, entry.Id, "The payload names no session.");
        return Sessions.Close(session)
            ? new Outcome(ReplyKind.Done, entry.Id, UserPayload.NullPayload)
            : new Outcome(ReplyKind.SessionExpired, entry.Id, ReadOnlyMemory<byte>.Empty);
    }
}
