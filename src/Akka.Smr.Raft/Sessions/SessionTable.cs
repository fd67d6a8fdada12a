using System.Buffers;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// Client sessions (§6.3), which deduplicate commands so that a retried command executes only once. The table is part of the replicated
/// state. The host consults it when applying entries, in log order and with cluster time, and saves it in snapshots. The Raft roles do not
/// use it. "Expired" means that the table no longer knows whether the command was executed before.
/// <para>
/// A session id is the index of an entry and is never reused, so a command for an ended session is always reported as expired. A name is
/// chosen by the caller, and a first command does not show whether it is new or a late duplicate. The table therefore keeps the names of
/// the most recently expired or closed sessions, up to <see cref="SessionOptions.MaxExpiredNames"/>. The guarantee: no command of a named
/// session executes twice, unless a duplicate of its first command is applied after the session and that many other named sessions have
/// ended. Such a duplicate would be treated as new. A caller that may retry that late must open its session with <see cref="Open"/>. A name
/// is valid for one session only; the caller must choose another for the next.
/// </para>
/// <para>
/// Replies are kept until their clients have acknowledged them, up to <see cref="SessionOptions.MaxReplyBytes"/> for the whole table.
/// Beyond that, the oldest replies are evicted. The outcomes of their commands are still kept, one byte each, while their sequence numbers
/// are above the low-water mark. No command therefore executes again; a retry only gets the outcome without the reply.
/// </para>
/// </summary>
internal sealed class SessionTable
{
    private SessionOptions _options;
    private readonly Dictionary<long, LinkedListNode<Session>> _byId = [];
    private readonly Dictionary<string, LinkedListNode<Session>> _byName = new(StringComparer.Ordinal);
    private readonly HashSet<UInt128> _nameHashes = [];

    // Least recently active first. Cluster time never decreases, so moving a session to the end preserves the order.
    private readonly LinkedList<Session> _byActivity = new();
    private readonly RecordedReplies _replies;
    private readonly ExpiredNames _expiredNames;
    private SessionOwners? _owners;

    /// <summary>Creates an empty table.</summary>
    public SessionTable(SessionOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        _options = options;
        _replies = new RecordedReplies(options.MaxReplyBytes);
        _expiredNames = new ExpiredNames(options.MaxExpiredNames);
    }

    /// <summary>The order of each sender's commands. It expires and is saved with the sessions, but is not exported.</summary>
    public SenderTable Senders { get; } = new();

    /// <summary>Number of live sessions.</summary>
    public int Count => _byActivity.Count;

    /// <summary>The accounted size of the stored replies. Never exceeds <see cref="SessionOptions.MaxReplyBytes"/>.</summary>
    public long ReplyBytes => _replies.Bytes;

    /// <summary>True if the session is live.</summary>
    public bool IsLive(long sessionId) => _byId.ContainsKey(sessionId);

    /// <summary>Returns the hash of a name for <see cref="Remembers"/>. It is stored, so it never changes.</summary>
    public static UInt128 HashOf(ReadOnlySpan<byte> name) => ExpiredNames.HashOf(Convert.ToHexString(name));

    /// <summary>True if a session whose name has this hash is live, or is among the remembered ones that have ended.</summary>
    public bool Remembers(UInt128 nameHash) => _nameHashes.Contains(nameHash) || _expiredNames.Contains(nameHash);

    /// <summary>
    /// Switches to new limits that the group has agreed on. The host calls this when it applies their entry, so that all replicas evict the
    /// same data at the same log index. Live sessions are kept even if they exceed the new limit.
    /// </summary>
    public void Adopt(SessionOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        _options = options;
        _replies.SetLimit(options.MaxReplyBytes);
        _expiredNames.SetLimit(options.MaxExpiredNames);
    }

    /// <summary>
    /// Ends every session that has been idle for too long at this cluster time. The host calls this first for every entry, so that all
    /// replicas expire the same sessions at the same log index.
    /// </summary>
    public void ExpireAt(long clusterTimeTicks)
    {
        while (_byActivity.First is { } oldest && clusterTimeTicks - oldest.Value.ActiveAtTicks >= _options.ExpireAfter.Ticks)
            Remove(oldest);
        Senders.ExpireAt(clusterTimeTicks, _options);
    }

    /// <summary>Opens a session whose id is the index of the requesting entry. Never evicts another session to make room.</summary>
    public SessionVerdict Open(LogIndex index, long clusterTimeTicks) => OpenWithReserve(index, clusterTimeTicks, reserve: 0);

    /// <summary>
    /// Like <see cref="Open"/>, but exceeds <see cref="SessionOptions.MaxSessions"/> while the sessions without a name are fewer than both
    /// that limit and <paramref name="reserve"/>.
    /// </summary>
    public SessionVerdict OpenWithReserve(LogIndex index, long clusterTimeTicks, int reserve)
    {
        if (_byId.ContainsKey(index.Value))
            return SessionVerdict.Invalid;
        if (Count >= _options.MaxSessions && Count - _byName.Count >= Math.Min(reserve, _options.MaxSessions))
            return SessionVerdict.TableFull;
        Add(new Session(index.Value, string.Empty) { ActiveAtTicks = clusterTimeTicks });
        return SessionVerdict.Execute;
    }

    /// <summary>Closes a session. A later command for it, by id or by name, is reported as expired.</summary>
    public bool Close(long sessionId)
    {
        if (!_byId.TryGetValue(sessionId, out var node))
            return false;
        Remove(node);
        return true;
    }

    /// <summary>
    /// Decides how to handle the command of the entry at <paramref name="index"/>. For <see cref="SessionVerdict.Replay"/>, also outputs
    /// the stored reply.
    /// </summary>
    public SessionVerdict Judge(in SessionCommand command, LogIndex index, long clusterTimeTicks, out ReadOnlyMemory<byte> reply)
    {
        reply = default;
        if (!IsWellFormed(command))
            return SessionVerdict.Invalid;

        var node = Find(command);
        if (node is null)
            return OpenByName(command, index, clusterTimeTicks);

        var session = node.Value;
        Touch(node, clusterTimeTicks);
        session.RaiseLowWater(command.LowWater, _replies);
        if (command.Sequence <= session.LowWater)
            return SessionVerdict.Stale;
        return LookUp(session, command.Sequence, out reply)
            ?? (command.Sequence - session.LowWater <= _options.WindowCommands ? SessionVerdict.Execute : SessionVerdict.OutsideWindow);
    }

    /// <summary>
    /// Looks up a command that cannot be executed now but may have been executed before. Returns null if it definitely was not, as far as
    /// the log is applied. Does not change the table.
    /// </summary>
    public SessionVerdict? Recall(in SessionCommand command, out ReadOnlyMemory<byte> reply)
    {
        reply = default;
        if (Find(command)?.Value is { } session)
            return command.Sequence <= session.LowWater ? SessionVerdict.Stale : LookUp(session, command.Sequence, out reply);
        var isNew = command.SessionId == 0 && command.Sequence == 1 && !_expiredNames.Contains(Convert.ToHexString(command.Name.Span));
        return isNew ? null : SessionVerdict.Expired;
    }

    /// <summary>True if <see cref="Judge"/> would return <see cref="SessionVerdict.Execute"/> now. Does not change the table.</summary>
    public bool WouldExecute(in SessionCommand command)
    {
        if (!IsWellFormed(command) || Recall(command, out _) is not null)
            return false;
        return Find(command)?.Value is { } session
            ? command.Sequence - Math.Max(session.LowWater, command.LowWater) <= _options.WindowCommands
            : _byActivity.Count < _options.MaxSessions;
    }

    /// <summary>
    /// True if the command would open a session for an owner that already has a quarter as many as are free. A name begins with its owner
    /// and a zero byte. If the host refuses such commands, each owner leaves most of the free sessions to the others.
    /// </summary>
    public bool ExceedsShare(in SessionCommand command) => command.Sequence == 1 && Find(command) is null
        && 4L * (_owners ??= new(_byName.Keys)).CountFor(Convert.ToHexString(command.Name.Span)) >= _options.MaxSessions - Count;

    /// <summary>
    /// Stores the reply of a command that got <see cref="SessionVerdict.Execute"/>, until its client no longer needs it or it is evicted.
    /// The flag <paramref name="hasFailed"/>, which means that the command changed nothing, is kept even after eviction. A successful reply
    /// must be the same on every replica. The text of a failure may differ between replicas and must be less than 4 KiB.
    /// </summary>
    public void Record(in SessionCommand command, ReadOnlyMemory<byte> reply, bool hasFailed = false)
    {
        var session = Find(command)?.Value ?? throw new InvalidOperationException("A reply was recorded without a session.");
        if (session.OutcomeOf(command.Sequence, out _) != CommandOutcome.NotRun)
            throw new InvalidOperationException("A reply was recorded twice.");
        _replies.Add(new RecordedReply(session, command.Sequence, hasFailed ? CommandOutcome.Failed : CommandOutcome.Done, reply));
    }

    /// <summary>
    /// Records a successful command without its reply, if a reply of this size exceeds <see cref="SessionOptions.MaxReplyBytes"/>. The
    /// table is then the same as after <see cref="Record"/>. Returns false, and changes nothing, for a smaller reply.
    /// </summary>
    public bool TryRecordOversized(in SessionCommand command, int replyBytes)
    {
        if (replyBytes <= _options.MaxReplyBytes)
            return false;
        var session = Find(command)?.Value ?? throw new InvalidOperationException("A reply was recorded without a session.");
        session.EvictReply(command.Sequence, CommandOutcome.Done);
        return true;
    }

    /// <summary>
    /// Replaces each stored reply of some sessions, oldest first, with the result of a function. An empty result evicts the reply, and its
    /// command keeps its outcome. The function must have the same result on every replica, apart from the text of a failure.
    /// </summary>
    /// <param name="isAffected">Selects sessions by name, which is empty for a session without one.</param>
    /// <param name="replace">The function.</param>
    public void Redact(Func<ReadOnlySpan<byte>, bool> isAffected, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> replace)
    {
        ArgumentNullException.ThrowIfNull(isAffected);
        ArgumentNullException.ThrowIfNull(replace);
        _replies.Redact(isAffected, replace);
    }

    /// <summary>Writes the table for a snapshot. Equal tables produce equal bytes on every replica.</summary>
    public void Save(IBufferWriter<byte> destination)
    {
        SessionCodec.WriteSenders(Senders, destination);
        SessionCodec.Write(_byActivity, _replies.ByAge, _expiredNames.ByAge, destination);
    }

    /// <summary>Writes the table like <see cref="Save"/>, with each reply converted, for example for a digest.</summary>
    public void SaveConverted(IBufferWriter<byte> destination, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> convert)
    {
        SessionCodec.WriteSenders(Senders, destination);
        SessionCodec.Write(
            _byActivity, [.. _replies.ByAge.Select(one => one with { Bytes = convert(one.Bytes) })], _expiredNames.ByAge, destination);
    }

    /// <summary>Reads a table from a snapshot. Throws <see cref="InvalidDataException"/> if the bytes are not a valid table.</summary>
    public static SessionTable Load(ReadOnlySpan<byte> source, SessionOptions options)
    {
        var table = new SessionTable(options);
        foreach (var session in SessionCodec.Read(SessionCodec.ReadSenders(source, table.Senders), table._replies, table._expiredNames))
            table.Add(session);
        return table;
    }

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

    private bool IsWellFormed(in SessionCommand command) =>
        command.Sequence > 0 && command.LowWater >= 0 && command.LowWater < command.Sequence
        && (command.SessionId == 0) != command.Name.IsEmpty && command.Name.Length <= _options.MaxNameBytes;

    private static SessionVerdict? LookUp(Session session, long sequence, out ReadOnlyMemory<byte> reply)
    {
        var outcome = session.OutcomeOf(sequence, out var recorded);
        reply = recorded is null ? default : recorded.ValueRef.Bytes;
        return outcome switch
        {
            CommandOutcome.NotRun => null,
            _ when recorded is not null => SessionVerdict.Replay,
            CommandOutcome.Done => SessionVerdict.Forgotten,
            _ => SessionVerdict.FailureForgotten,
        };
    }

    private LinkedListNode<Session>? Find(in SessionCommand command)
    {
        if (command.SessionId != 0)
            return _byId.GetValueOrDefault(command.SessionId);
        return _byName.GetValueOrDefault(Convert.ToHexString(command.Name.Span));
    }

    /// <summary>
    /// Opens a named session, which happens once and only with its first command. An unknown name with a later command belongs to an
    /// expired session.
    /// </summary>
    private SessionVerdict OpenByName(in SessionCommand command, LogIndex index, long clusterTimeTicks)
    {
        if (command.SessionId != 0 || command.Sequence != 1)
            return SessionVerdict.Expired;
        var name = Convert.ToHexString(command.Name.Span);
        if (_expiredNames.Contains(name))
            return SessionVerdict.Expired;
        if (_byActivity.Count >= _options.MaxSessions)
            return SessionVerdict.TableFull;
        Add(new Session(index.Value, name) { ActiveAtTicks = clusterTimeTicks });
        return SessionVerdict.Execute;
    }

    private void Touch(LinkedListNode<Session> node, long clusterTimeTicks)
    {
        node.Value.ActiveAtTicks = clusterTimeTicks;
        _byActivity.Remove(node);
        _byActivity.AddLast(node);
    }

    private void Add(Session session)
    {
        var node = _byActivity.AddLast(session);
        _byId.Add(session.Id, node);
        if (session.Name.Length == 0)
            return;
        _byName.Add(session.Name, node);
        _owners?.Add(session.Name, +1);
        _nameHashes.Add(ExpiredNames.HashOf(session.Name));
    }

    private void Remove(LinkedListNode<Session> node)
    {
        Unlink(node);
        if (node.Value.Name.Length > 0)
            _expiredNames.Add(node.Value.Name);
    }

    private void Unlink(LinkedListNode<Session> node)
    {
        node.Value.ReleaseReplies(_replies);
        _byActivity.Remove(node);
        _byId.Remove(node.Value.Id);
        if (_byName.Remove(node.Value.Name))
            _owners?.Add(node.Value.Name, -1);
        _nameHashes.Remove(ExpiredNames.HashOf(node.Value.Name));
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
