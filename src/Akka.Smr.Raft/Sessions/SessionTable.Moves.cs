using System.Buffers;

namespace Akka.Smr.Raft.Sessions;

/// <content>Named sessions that go to the table of another group, with the part of the state that they have spoken to.</content>
public sealed partial class SessionTable
{
    /// <summary>
    /// Writes some named sessions with their replies, for another table's <see cref="Import"/>. Ended sessions are known by hashes alone, so nobody can
    /// choose among them: all go along. Nothing changes here.
    /// </summary>
    /// <param name="goes">Chooses sessions by their names.</param>
    /// <param name="mark">What the other table's last import of this one's has returned: names that had ended by then are left out. Zero for none.</param>
    /// <param name="destination">Takes the bytes.</param>
    public void Export(Func<ReadOnlySpan<byte>, bool> goes, UInt128 mark, IBufferWriter<byte> destination)
    {
        var sessions = Named(goes);
        var chosen = sessions.ToHashSet();
        UInt128[] ended = [.. _expiredNames.ByAge];
        SessionCodec.Write(sessions, [.. _replies.ByAge.Where(reply => chosen.Contains(reply.Session))], ended[(Array.LastIndexOf(ended, mark) + 1)..], destination);
    }

    /// <summary>
    /// Takes in what another table has exported, be it more than <see cref="SessionOptions.MaxSessions"/>. The sessions count as active now, and one that
    /// is here already knows what either knew. Ended names that come push out no more than half of <see cref="SessionOptions.MaxExpiredNames"/>.
    /// </summary>
    /// <returns>The mark for the next export; zero if no ended name has come, so that the one before holds.</returns>
    /// <exception cref="InvalidDataException">The bytes are no export. Nothing has changed.</exception>
    public UInt128 Import(ReadOnlySpan<byte> source, long clusterTimeTicks)
    {
        var (replies, ended) = (new RecordedReplies(int.MaxValue), new ExpiredNames(int.MaxValue));
        var sessions = SessionCodec.Read(source, replies, ended);

        // Ids are indexes of the other log. Below zero they meet none of this one's.
        var id = _byId.Keys.Append(0).Min();
        foreach (var coming in sessions)
        {
            if (_byName.TryGetValue(coming.Name, out var known))
                Touch(known, clusterTimeTicks);
            else
                Add(new Session(--id, coming.Name) { ActiveAtTicks = clusterTimeTicks });
            TakeEndings(coming, _byName[coming.Name].Value);
        }

        foreach (var reply in replies.ByAge)
        {
            var session = _byName[reply.Session.Name].Value;
            if (IsNews(session, reply.Sequence))
                _replies.Add(reply with { Session = session });
        }

        foreach (var hash in ended.ByAge.TakeLast(_options.MaxExpiredNames - Math.Min(_expiredNames.Count, _options.MaxExpiredNames / 2)))
            _expiredNames.Add(hash);
        return ended.ByAge.LastOrDefault();
    }

    /// <summary>Lets go of named sessions that live in another table now. They have not ended, so the host must keep their commands away from here.</summary>
    /// <param name="isGone">Chooses sessions by their names.</param>
    public void Drop(Func<ReadOnlySpan<byte>, bool> isGone)
    {
        foreach (var session in Named(isGone))
            Unlist(_byId[session.Id]);
    }

    private static bool IsNews(Session session, long sequence) => sequence > session.LowWater && session.EndingOf(sequence, out _) == CommandOutcome.NotRun;

    private void TakeEndings(Session from, Session to)
    {
        to.RaiseLowWater(from.LowWater, _replies);
        var sequence = from.LowWater;
        foreach (var ending in from.Remnants)
        {
            if (IsNews(to, ++sequence) && ending != (byte)CommandOutcome.NotRun)
                to.Forget(sequence, (CommandOutcome)ending);
        }
    }

    private List<Session> Named(Func<ReadOnlySpan<byte>, bool> isMeant)
    {
        ArgumentNullException.ThrowIfNull(isMeant);
        return [.. _byActivity.Where(session => session.Name.Length > 0 && isMeant(Convert.FromHexString(session.Name)))];
    }
}
