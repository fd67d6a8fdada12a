using System.Buffers;

namespace Akka.Smr.Raft.Sessions;

/// <content>Moves named sessions to another group's table, along with the part of the state that their commands addressed.</content>
public sealed partial class SessionTable
{
    /// <summary>
    /// Writes selected named sessions and their replies for <see cref="Import"/> into another table. Ended sessions are known only by their
    /// hashes and cannot be filtered, so all of them are included. This table does not change.
    /// </summary>
    /// <param name="goes">Selects sessions by name.</param>
    /// <param name="mark">
    /// The value that the other table returned from its last import from this table, or zero for none. Names that had ended by then are
    /// omitted.
    /// </param>
    /// <param name="destination">Receives the bytes.</param>
    public void Export(Func<ReadOnlySpan<byte>, bool> goes, UInt128 mark, IBufferWriter<byte> destination)
    {
        var sessions = SelectNamed(goes);
        var chosen = sessions.ToHashSet();
        UInt128[] ended = [.. _expiredNames.ByAge];
        SessionCodec.Write(
            sessions,
            [.. _replies.ByAge.Where(reply => chosen.Contains(reply.Session))],
            ended[(Array.LastIndexOf(ended, mark) + 1)..],
            destination);
    }

    /// <summary>
    /// Imports the sessions that another table has exported, even beyond <see cref="SessionOptions.MaxSessions"/>. The sessions count as
    /// active now, and one that already exists here is merged. Imported ended names never evict the newest local ones, up to half of
    /// <see cref="SessionOptions.MaxExpiredNames"/>.
    /// </summary>
    /// <returns>The mark for the next export, or zero if no ended name was imported, in which case the previous mark stays valid.</returns>
    /// <exception cref="InvalidDataException">The bytes are not a valid export. The table is unchanged.</exception>
    public UInt128 Import(ReadOnlySpan<byte> source, long clusterTimeTicks)
    {
        var (replies, ended) = (new RecordedReplies(int.MaxValue), new ExpiredNames(int.MaxValue));
        var sessions = SessionCodec.Read(source, replies, ended);

        // The imported ids are indexes of the other log. Negative ids cannot collide with this log's.
        var id = _byId.Keys.Append(0).Min();
        foreach (var imported in sessions)
        {
            if (_byName.TryGetValue(imported.Name, out var known))
                Touch(known, clusterTimeTicks);
            else
                Add(new Session(--id, imported.Name) { ActiveAtTicks = clusterTimeTicks });
            MergeOutcomes(imported, _byName[imported.Name].Value);
        }

        foreach (var reply in replies.ByAge)
        {
            var session = _byName[reply.Session.Name].Value;
            if (IsUnrecorded(session, reply.Sequence))
                _replies.Add(reply with { Session = session });
        }

        foreach (var hash in ended.ByAge.TakeLast(_options.MaxExpiredNames - Math.Min(_expiredNames.Count, _options.MaxExpiredNames / 2)))
            _expiredNames.Add(hash);
        return ended.ByAge.LastOrDefault();
    }

    /// <summary>
    /// Removes named sessions that have moved to another table. They are not recorded as ended, so the host must keep their commands away
    /// from this table.
    /// </summary>
    /// <param name="isGone">Selects sessions by name.</param>
    public void Drop(Func<ReadOnlySpan<byte>, bool> isGone)
    {
        foreach (var session in SelectNamed(isGone))
            Unlink(_byId[session.Id]);
    }

    private static bool IsUnrecorded(Session session, long sequence) =>
        sequence > session.LowWater && session.OutcomeOf(sequence, out _) == CommandOutcome.NotRun;

    private void MergeOutcomes(Session from, Session to)
    {
        to.RaiseLowWater(from.LowWater, _replies);
        var sequence = from.LowWater;
        foreach (var outcome in from.EvictedOutcomeBytes)
        {
            if (IsUnrecorded(to, ++sequence) && outcome != (byte)CommandOutcome.NotRun)
                to.EvictReply(sequence, (CommandOutcome)outcome);
        }
    }

    private List<Session> SelectNamed(Func<ReadOnlySpan<byte>, bool> predicate)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        return [.. _byActivity.Where(session => session.Name.Length > 0 && predicate(Convert.FromHexString(session.Name)))];
    }
}
