namespace Akka.Smr.Storage.Slots;

/// <summary>
/// Holds items until a check has passed that began after they were added. One check runs at a time, and covers all that was added before
/// it. The items keep their order.
/// </summary>
internal sealed class CheckQueue<T>
{
    private readonly Queue<T> _items = [];

    // The number of items that the running check covers; zero if none runs.
    private int _covered;

    public int Count => _items.Count;

    public void Add(T item) => _items.Enqueue(item);

    /// <summary>Returns true if a check is to begin now, which is so if items wait and none runs.</summary>
    public bool TryBeginCheck()
    {
        if (_covered > 0 || _items.Count == 0)
            return false;
        _covered = _items.Count;
        return true;
    }

    /// <summary>Ends the running check without a result.</summary>
    public void OnFailed() => _covered = 0;

    /// <summary>Ends the running check, and passes on the items that it covers.</summary>
    public void OnPassed(Action<T> release)
    {
        for (; _covered > 0; _covered--)
            release(_items.Dequeue());
    }
}
