using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Raft.Tests.Support;

/// <summary>A simple reference model of a session table. All commands are in one list ordered by age, and every lookup scans it.</summary>
internal sealed class SessionModel(SessionOptions options)
{
    private readonly Dictionary<long, (long LowWater, long ActiveAt)> _sessions = [];
    private List<ExecutedCommand> _executed = [];

    public long ReplyBytes => _executed.Sum(ran => ran.Cost);

    public void ExpireAt(long time)
    {
        foreach (var (id, _) in _sessions.Where(session => time - session.Value.ActiveAt >= options.ExpireAfter.Ticks).ToArray())
            Close(id);
    }

    public SessionVerdict Open(long id, long time)
    {
        if (_sessions.Count >= options.MaxSessions)
            return SessionVerdict.TableFull;
        _sessions.Add(id, (0, time));
        return SessionVerdict.Execute;
    }

    public void Close(long id)
    {
        _sessions.Remove(id);
        _executed.RemoveAll(ran => ran.Session == id);
    }

    public SessionVerdict Evaluate(in SessionCommand command, long time, out string reply)
    {
        reply = "";
        var (id, sequence) = (command.SessionId, command.Sequence);
        var lowWater = Math.Max(_sessions[id].LowWater, command.LowWater);
        _sessions[id] = (lowWater, time);
        _executed.RemoveAll(ran => ran.Session == id && ran.Sequence <= lowWater);
        if (sequence <= lowWater)
            return SessionVerdict.Stale;
        if (_executed.Find(ran => ran.Session == id && ran.Sequence == sequence) is not { } found)
            return sequence - lowWater <= options.WindowCommands ? SessionVerdict.Execute : SessionVerdict.OutsideWindow;
        if (found.Reply is null)
            return found.HasFailed ? SessionVerdict.FailureForgotten : SessionVerdict.Forgotten;
        reply = found.Reply;
        return SessionVerdict.Replay;
    }

    public void Record(in SessionCommand command, byte[] reply, bool hasFailed)
    {
        var ran = new ExecutedCommand(command.SessionId, command.Sequence, hasFailed, Convert.ToHexString(reply));
        if (ran.Cost > options.MaxReplyBytes)
            ran = ran with { Reply = null };
        for (var oldest = 0; ReplyBytes + ran.Cost > options.MaxReplyBytes; oldest++)
            _executed[oldest] = _executed[oldest] with { Reply = null };
        _executed = [.. _executed, ran];
    }

    /// <summary>Returns a random open session, or zero if there is none.</summary>
    public long AnySession(Random random) => _sessions.Count == 0 ? 0 : _sessions.Keys.Order().ElementAt(random.Next(_sessions.Count));

    /// <summary>Returns a random command that may be new, old, or outside the window.</summary>
    public SessionCommand AnyCommand(long session, Random random)
    {
        var lowWater = _sessions[session].LowWater;
        var sequence = Math.Max(1, lowWater + random.Next(-1, options.WindowCommands + 2));
        var has = random.Next(6) == 0 ? Math.Min(sequence - 1, lowWater + random.Next(4)) : 0;
        return new SessionCommand(session, default, sequence, has, default);
    }

    private sealed record ExecutedCommand(long Session, long Sequence, bool HasFailed, string? Reply)
    {
        public long Cost => Reply is null ? 0 : (HasFailed ? RecordedReply.FailureBytes : Reply.Length / 2) + RecordedReply.OverheadBytes;
    }
}
