using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// The keys that a set of transaction operations may change, used to detect a key that would be changed twice. Deleting a key twice is
/// allowed.
/// </summary>
internal sealed class WriteSet
{
    /// <summary>The maximum number of range deletions in one transaction. Every put is checked against each of them.</summary>
    private const int MaxRangeDeletions = 128;

    // True for a key that is put, false for one that is deleted.
    private SortedDictionary<ByteString, bool> _isPut = new(Comparer<ByteString>.Create(KeyBounds.Compare));
    private List<KeyBounds> _deleted = [];

    /// <summary>True if there are more range deletions than a transaction may have.</summary>
    public bool HasTooManyRanges => _deleted.Count > MaxRangeDeletions;

    /// <summary>Adds a put. Returns false if the key is already changed.</summary>
    public bool TryPut(ByteString key) => !IsInSpan(key) && _isPut.TryAdd(key, true);

    /// <summary>Adds a deletion. Returns false if one of its keys is already put.</summary>
    public bool TryDelete(in KeyBounds bounds)
    {
        if (bounds.IsOne)
            return _isPut.TryAdd(bounds.From, false) || !_isPut[bounds.From];
        _deleted.Add(bounds);
        return HasTooManyRanges || !IsAnyPutIn([bounds]);
    }

    /// <summary>
    /// Merges the write set of a sibling operation, which must not be used afterwards. Returns false if both would change the same key.
    /// </summary>
    public bool TryJoin(WriteSet other)
    {
        if (other._isPut.Count > _isPut.Count)
            (_isPut, _deleted, other._isPut, other._deleted) = (other._isPut, other._deleted, _isPut, _deleted);
        if (HasTooManyRanges || other.HasTooManyRanges)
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

    /// <summary>Merges the write set of an alternative branch. Only one of the two branches runs, so they cannot conflict.</summary>
    public void MergeAlternative(WriteSet other)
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
