namespace Akka.Smr.Coordination.Watches;

/// <summary>The latest changes that the node has heard of, in order, as many as the memory for them holds.</summary>
internal sealed class ChangeWindow(long maxBytes)
{
    private readonly List<(Protos.Event Happened, int Bytes)> _events = [];
    private int _gone;
    private long _bytes;

    /// <summary>What has happened up to here is in it no more.</summary>
    public long After { get; private set; }

    /// <summary>All that has happened after <see cref="After"/> and up to here is in it.</summary>
    public long UpTo { get; private set; }

    /// <summary>Forgets all, and goes on after a revision.</summary>
    public void StartAfter(long revision)
    {
        _events.Clear();
        (_gone, _bytes, After, UpTo) = (0, 0, revision, revision);
    }

    /// <summary>Takes in what comes next. The oldest go if there is no room, and all of their revision with them.</summary>
    public void Add(IEnumerable<Protos.Event> events, long upTo)
    {
        foreach (var happened in events)
        {
            var bytes = happened.CalculateSize();
            _events.Add((happened, bytes));
            _bytes += bytes;
        }

        UpTo = upTo;
        while (_gone < _events.Count && (_bytes > maxBytes || RevisionAt(_gone) == After))
        {
            After = RevisionAt(_gone);
            _bytes -= _events[_gone++].Bytes;
        }

        if (_gone <= _events.Count / 2)
            return;
        _events.RemoveRange(0, _gone);
        _gone = 0;
    }

    /// <summary>What has happened after a revision.</summary>
    public IEnumerable<Protos.Event> Since(long revision)
    {
        var (first, end) = (_gone, _events.Count);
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

    private long RevisionAt(int place) => _events[place].Happened.Kv.ModRevision;
}
