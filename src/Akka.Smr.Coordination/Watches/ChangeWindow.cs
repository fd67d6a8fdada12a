namespace Akka.Smr.Coordination.Watches;

/// <summary>A size-limited buffer of the most recent changes that this node has received, in order.</summary>
internal sealed class ChangeWindow(long maxBytes)
{
    private readonly List<(Protos.Event Happened, int Bytes)> _events = [];
    private int _evicted;
    private long _bytes;

    /// <summary>The revision up to which changes are no longer in the buffer.</summary>
    public long After { get; private set; }

    /// <summary>The buffer holds all changes after <see cref="After"/> and up to this revision.</summary>
    public long UpTo { get; private set; }

    /// <summary>Clears the buffer and continues after the given revision.</summary>
    public void StartAfter(long revision)
    {
        _events.Clear();
        (_evicted, _bytes, After, UpTo) = (0, 0, revision, revision);
    }

    /// <summary>Appends the next changes. If the buffer is full, the oldest revisions are evicted, each as a whole.</summary>
    public void Add(IEnumerable<Protos.Event> events, long upTo)
    {
        foreach (var change in events)
        {
            var bytes = change.CalculateSize();
            _events.Add((change, bytes));
            _bytes += bytes;
        }

        UpTo = upTo;
        while (_evicted < _events.Count && (_bytes > maxBytes || RevisionAt(_evicted) == After))
        {
            After = RevisionAt(_evicted);
            _bytes -= _events[_evicted++].Bytes;
        }

        if (_evicted <= _events.Count / 2)
            return;
        _events.RemoveRange(0, _evicted);
        _evicted = 0;
    }

    /// <summary>Returns the changes after a revision.</summary>
    public IEnumerable<Protos.Event> Since(long revision)
    {
        var (first, end) = (_evicted, _events.Count);
        while (first < end)
        {
            var middle = (first + end) / 2;
            if (RevisionAt(middle) <= revision)
                first = middle + 1;
            else
                end = middle;
        }

        for (var i = first; i < _events.Count; i++)
            yield return _events[i].Happened;
    }

    private long RevisionAt(int index) => _events[index].Happened.Kv.ModRevision;
}
