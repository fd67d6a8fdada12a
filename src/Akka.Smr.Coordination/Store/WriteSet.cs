using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>The keys that some operations of a transaction may change, to find out whether one would be changed twice. Deleting twice is no change.</summary>
internal sealed class WriteSet
{
    /// <summary>So many deletions of spans may one transaction have: each is held against every put.</summary>
    private const int MostSpans = 128;

    // Whether it is put, or deleted.
    private SortedDictionary<ByteString, bool> _isPut = new(Comparer<ByteString>.Create(KeyBounds.Compare));
    private List<KeyBounds> _deleted = [];

    /// <summary>Whether there are more deletions of spans than a transaction may have.</summary>
    public bool IsTooMuch => _deleted.Count > MostSpans;

    /// <summary>Adds a put; false if the key is changed already.</summary>
    public bool TryPut(ByteString key) => !IsInSpan(key) && _isPut.TryAdd(key, true);

    /// <summary>Adds a deletion; false if one of its keys is put already.</summary>
    public bool TryDelete(in KeyBounds bounds)
    {
        if (bounds.IsOne)
            return _isPut.TryAdd(bounds.From, false) || !_isPut[bounds.From];
        _deleted.Add(bounds);
        return IsTooMuch || !IsAnyPutIn([bounds]);
    }

    /// <summary>Adds those of an operation beside; false if a key would be changed by both. The other one is used up.</summary>
    public bool TryJoin(WriteSet other)
    {
        if (other._isPut.Count > _isPut.Count)
            (_isPut, _deleted, other._isPut, other._deleted) = (other._isPut, other._deleted, _isPut, _deleted);
        if (IsTooMuch || other.IsTooMuch)
            return true;
        if (IsAnyPutIn(other._deleted) || other.IsAnyPutIn(_deleted))
            return false;
        foreach (var (key, isPut) in other._isPut)
        {
            if (!_isPut.TryAdd(key, isPut) && (isPut || _isPut[key]))
                return false;
        }

        _deleted.AddRange(other._deleted);
        return true;
    }

    /// <summary>Adds those of operations of which only one or the other are done.</summary>
    public void Unite(WriteSet other)
    {
        if (other._isPut.Count > _isPut.Count)
            (_isPut, _deleted, other._isPut, other._deleted) = (other._isPut, other._deleted, _isPut, _deleted);
        foreach (var (key, isPut) in other._isPut)
            _isPut[key] = isPut || (_isPut.TryGetValue(key, out var wasPut) && wasPut);
        _deleted.AddRange(other._deleted);
    }

    private bool IsInSpan(ByteString key)
    {
        foreach (var bounds in _deleted)
        {
            if (bounds.Contains(key))
                return true;
        }

        return false;
    }

    private bool IsAnyPutIn(List<KeyBounds> spans)
    {
        if (spans.Count == 0)
            return false;
        foreach (var (key, isPut) in _isPut)
        {
            if (isPut && spans.Exists(span => span.Contains(key)))
                return true;
        }

        return false;
    }
}
