namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// One client's session: the outcomes of the commands above its low-water mark, and their replies until they are evicted.
/// </summary>
internal sealed class Session(long id, string name)
{
    private const int MostIdlePlaces = 64;

    // Sorted by sequence number; the nodes also belong to the table's list by age. Replies are mostly added and removed in order. Leading
    // slots that are obsolete are removed only when they are as many as the rest, so that each element is moved at most once.
    private readonly List<LinkedListNode<RecordedReply>> _replies = [];
    private int _gone;

    // Created lazily: most sessions never lose a reply that could still be requested.
    private EvictedOutcomes? _remnants;

    public long Id { get; } = id;

    /// <summary>The name chosen by the caller, in hexadecimal; empty if there is none.</summary>
    public string Name { get; } = name;

    /// <summary>Invariant: never decreases, and nothing at or below it is kept.</summary>
    public long LowWater { get; private set; }

    /// <summary>The cluster time of the session's last command.</summary>
    public long ActiveAtTicks { get; set; }

    /// <summary>The outcomes of the commands whose replies were evicted, starting after the low-water mark.</summary>
    public ReadOnlySpan<byte> Remnants => _remnants is null ? [] : _remnants.Above(LowWater);

    /// <summary>
    /// Returns the outcome of a command above the low-water mark, and outputs its reply, or null if the reply was evicted.
    /// </summary>
    public CommandOutcome EndingOf(long sequence, out LinkedListNode<RecordedReply>? reply)
    {
        var place = PlaceOf(sequence);
        reply = place >= 0 ? _replies[place] : null;
        return reply?.ValueRef.Ending ?? _remnants?[sequence] ?? CommandOutcome.NotRun;
    }

    /// <summary>Adds the reply of a command that the session has not recorded yet.</summary>
    public void Remember(LinkedListNode<RecordedReply> reply) => _replies.Insert(~PlaceOf(reply.ValueRef.Sequence), reply);

    /// <summary>Keeps the outcome of a command without its reply.</summary>
    public void Forget(long sequence, CommandOutcome ending)
    {
        var place = PlaceOf(sequence);
        if (place == _gone)
            LetGoOfFirst();
        else if (place > _gone)
            _replies.RemoveAt(place);
        CloseGap();
        _remnants ??= new EvictedOutcomes();
        _remnants.Add(sequence, ending, LowWater);
    }

    public void RaiseLowWater(long to, RecordedReplies all)
    {
        if (to <= LowWater)
            return;
        LowWater = to;
        while (_gone < _replies.Count && _replies[_gone].ValueRef.Sequence <= to)
        {
            all.Remove(_replies[_gone]);
            LetGoOfFirst();
        }

        CloseGap();
        _remnants?.RaiseLowWater(to);
        if (_remnants is { IsEmpty: true })
            _remnants = null;
    }

    /// <summary>Releases all replies because the session has ended.</summary>
    public void End(RecordedReplies all)
    {
        for (; _gone < _replies.Count; _gone++)
            all.Remove(_replies[_gone]);
    }

    private void LetGoOfFirst() => _replies[_gone++] = null!;

    private void CloseGap()
    {
        if (2 * _gone < _replies.Count)
            return;
        _replies.RemoveRange(0, _gone);
        _gone = 0;

        // Shrink a list that once held a full window. Otherwise many such sessions would use more memory than the limit on replies accounts
        // for.
        if (_replies.Capacity > Math.Max(MostIdlePlaces, 4 * _replies.Count))
            _replies.Capacity = Math.Max(MostIdlePlaces, 2 * _replies.Count);
    }

    /// <summary>Returns the position of a sequence number, or the bitwise complement of its insertion point.</summary>
    private int PlaceOf(long sequence)
    {
        // Fast path: almost every number is the highest so far.
        if (_gone == _replies.Count || _replies[^1].ValueRef.Sequence < sequence)
            return ~_replies.Count;
        var (low, high) = (_gone, _replies.Count - 1);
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
