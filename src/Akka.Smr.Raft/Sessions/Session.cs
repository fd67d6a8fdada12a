namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// One client's session: the outcomes of the commands above its low-water mark, and their replies until they are evicted.
/// </summary>
internal sealed class Session(long id, string name)
{
    private const int MaxIdleCapacity = 64;

    // Sorted by sequence number; the nodes also belong to the table's list by age. Replies are mostly added and removed in order. Leading
    // slots that are obsolete are removed only when they are as many as the rest, so that each element is moved at most once.
    private readonly List<LinkedListNode<RecordedReply>> _replies = [];
    private int _obsolete;

    // Created lazily: most sessions never lose a reply that could still be requested.
    private EvictedOutcomes? _evicted;

    public long Id { get; } = id;

    /// <summary>The name chosen by the caller, in hexadecimal; empty if there is none.</summary>
    public string Name { get; } = name;

    /// <summary>Invariant: never decreases, and nothing at or below it is kept.</summary>
    public long LowWater { get; private set; }

    /// <summary>The cluster time of the session's last command.</summary>
    public long ActiveAtTicks { get; set; }

    /// <summary>The outcomes of the commands whose replies were evicted, starting after the low-water mark.</summary>
    public ReadOnlySpan<byte> EvictedOutcomeBytes => _evicted is null ? [] : _evicted.Above(LowWater);

    /// <summary>
    /// Returns the outcome of a command above the low-water mark, and outputs its reply, or null if the reply was evicted.
    /// </summary>
    public CommandOutcome OutcomeOf(long sequence, out LinkedListNode<RecordedReply>? reply)
    {
        var position = PositionOf(sequence);
        reply = position >= 0 ? _replies[position] : null;
        return reply?.ValueRef.Outcome ?? _evicted?[sequence] ?? CommandOutcome.NotRun;
    }

    /// <summary>Adds the reply of a command that the session has not recorded yet.</summary>
    public void AddReply(LinkedListNode<RecordedReply> reply) => _replies.Insert(~PositionOf(reply.ValueRef.Sequence), reply);

    /// <summary>Keeps the outcome of a command without its reply.</summary>
    public void EvictReply(long sequence, CommandOutcome outcome)
    {
        var position = PositionOf(sequence);
        if (position == _obsolete)
            ReleaseFirst();
        else if (position > _obsolete)
            _replies.RemoveAt(position);
        CompactList();
        _evicted ??= new EvictedOutcomes();
        _evicted.Add(sequence, outcome, LowWater);
    }

    public void RaiseLowWater(long to, RecordedReplies all)
    {
        if (to <= LowWater)
            return;
        LowWater = to;
        while (_obsolete < _replies.Count && _replies[_obsolete].ValueRef.Sequence <= to)
        {
            all.Remove(_replies[_obsolete]);
            ReleaseFirst();
        }

        CompactList();
        _evicted?.RaiseLowWater(to);
        if (_evicted is { IsEmpty: true })
            _evicted = null;
    }

    /// <summary>Releases all replies because the session has ended.</summary>
    public void ReleaseReplies(RecordedReplies all)
    {
        for (; _obsolete < _replies.Count; _obsolete++)
            all.Remove(_replies[_obsolete]);
    }

    private void ReleaseFirst() => _replies[_obsolete++] = null!;

    private void CompactList()
    {
        if (2 * _obsolete < _replies.Count)
            return;
        _replies.RemoveRange(0, _obsolete);
        _obsolete = 0;

        // Shrink a list that once held a full window. Otherwise many such sessions would use more memory than the limit on replies accounts
        // for.
        if (_replies.Capacity > Math.Max(MaxIdleCapacity, 4 * _replies.Count))
            _replies.Capacity = Math.Max(MaxIdleCapacity, 2 * _replies.Count);
    }

    /// <summary>Returns the position of a sequence number, or the bitwise complement of its insertion point.</summary>
    private int PositionOf(long sequence)
    {
        // Fast path: almost every number is the highest so far.
        if (_obsolete == _replies.Count || _replies[^1].ValueRef.Sequence < sequence)
            return ~_replies.Count;
        var (low, high) = (_obsolete, _replies.Count - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var found = _replies[middle].ValueRef.Sequence;
            if (found == sequence)
                return middle;
            if (found < sequence)
                low = middle + 1;
            else
                high = middle - 1;
        }

        return ~low;
    }
}
