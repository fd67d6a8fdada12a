using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Leadership;

/// <summary>Maps log entries to their waiters, from admission until the entry is issued to the host to be applied.</summary>
internal sealed class WaiterQueue(LogIndex first)
{
    private const long NoWaiter = long.MinValue;

    private long[] _ring = new long[16];
    private long _first = first.Value;
    private int _count;

    /// <summary>Adds the waiter of the next log entry, or null if it has none.</summary>
    public void Add(long? waiter)
    {
        if (_count == _ring.Length)
            Grow();
        _ring[(_first + _count) & (_ring.Length - 1)] = waiter ?? NoWaiter;
        _count++;
    }

    /// <summary>
    /// Removes the waiters of entries that are issued to be applied; the host answers them from now on. Returns the waiter of each entry,
    /// with zero for none, or empty memory if no entry has a waiter.
    /// </summary>
    public ReadOnlyMemory<long> Dequeue(LogIndex first, int count)
    {
        long[]? waiters = null;
        for (var i = 0; i < count; i++)
        {
            // Entries from earlier terms have no waiters on this leader.
            if (first.Value + i < _first || _count == 0)
                continue;
            var waiter = _ring[_first & (_ring.Length - 1)];
            if (waiter != NoWaiter)
                (waiters ??= new long[count])[i] = waiter;
            _first++;
            _count--;
        }

        return waiters;
    }

    /// <summary>Reports an unknown outcome to all remaining waiters.</summary>
    public void ReportAllLost(EffectBuffer effects, Term term)
    {
        for (var i = 0; i < _count; i++)
        {
            var waiter = _ring[(_first + i) & (_ring.Length - 1)];
            if (waiter != NoWaiter)
                effects.Add(Effect.Lost(waiter, new EntryId(new LogIndex(_first + i), term)));
        }

        _count = 0;
    }

    public WaiterQueue Clone()
    {
        var clone = new WaiterQueue(new LogIndex(_first)) { _ring = (long[])_ring.Clone(), _count = _count };
        return clone;
    }

    public void Encode(IStateWriter writer)
    {
        writer.Write(_count);
        for (var i = 0; i < _count; i++)
            writer.Write(_ring[(_first + i) & (_ring.Length - 1)] == NoWaiter ? 0 : 1);
    }

    private void Grow()
    {
        var larger = new long[2 * _ring.Length];
        for (var i = 0; i < _count; i++)
            larger[(_first + i) & (larger.Length - 1)] = _ring[(_first + i) & (_ring.Length - 1)];
        _ring = larger;
    }
}
