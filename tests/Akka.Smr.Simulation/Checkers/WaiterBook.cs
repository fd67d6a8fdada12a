using System.Runtime.InteropServices;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that every waiter of a process gets exactly one response, and that it belongs to its own request. An admitted command waits at
/// its own index and term until it is applied or lost.
/// </summary>
internal sealed class WaiterBook
{
    private readonly Dictionary<long, EntryId> _waiting = [];
    private readonly Dictionary<long, long> _admitted = [];

    /// <summary>The number of pending waiters.</summary>
    public int Count => _waiting.Count;

    /// <summary>Registers a waiter.</summary>
    public void Register(long waiter) => _waiting.Add(waiter, EntryId.Zero);

    /// <summary>A waiter's command is in the log.</summary>
    public void Admitted(long waiter, EntryId at)
    {
        ref var position = ref CollectionsMarshal.GetValueRefOrNullRef(_waiting, waiter);
        if (System.Runtime.CompilerServices.Unsafe.IsNullRef(ref position) || position != EntryId.Zero)
            throw new RuleViolationException(nameof(WaiterBook), $"waiter {waiter} is admitted at {at}, but does not wait for that");
        if (!_admitted.TryAdd(at.Index.Value, waiter))
            throw new RuleViolationException(
                nameof(WaiterBook), $"waiters {_admitted[at.Index.Value]} and {waiter} are both admitted at {at.Index}");
        position = at;
    }

    /// <summary>A waiter has its final answer.</summary>
    public void Answered(long waiter, string how)
    {
        if (!_waiting.Remove(waiter, out var position))
            throw new RuleViolationException(nameof(WaiterBook), $"waiter {waiter} is answered by {how}, but does not wait");
        if (position != EntryId.Zero)
            _admitted.Remove(position.Index.Value);
    }

    /// <summary>A waiter's command is given up, with its outcome unknown.</summary>
    public void Lost(long waiter, EntryId at)
    {
        if (_waiting.TryGetValue(waiter, out var position) && position != at)
            throw new RuleViolationException(nameof(WaiterBook), $"waiter {waiter} is lost at {at}, but waits at {position}");
        Answered(waiter, "Lost");
    }

    /// <summary>Entries are released for applying, together with their waiters.</summary>
    public void OnApplyRequested(ReadOnlySpan<Entry> entries, ReadOnlySpan<long> waiters)
    {
        for (var i = 0; i < entries.Length; i++)
        {
            var expected = _admitted.TryGetValue(entries[i].Index.Value, out var admitted) && _waiting[admitted] == entries[i].Id
                ? admitted
                : 0;
            var given = waiters.IsEmpty ? 0 : waiters[i];
            if (given != expected)
                throw new RuleViolationException(
                    nameof(WaiterBook), $"{entries[i].Id} is handed out for waiter {given}, and {expected} waits there");
        }
    }

    /// <summary>An entry is applied. Completes and returns its waiter, or returns zero if it has none.</summary>
    public long Applied(EntryId at)
    {
        if (!_admitted.TryGetValue(at.Index.Value, out var waiter))
            return 0;
        if (_waiting[waiter] != at)
            throw new RuleViolationException(nameof(WaiterBook), $"waiter {waiter} waits at {_waiting[waiter]}, and {at} is applied there");
        Answered(waiter, "Apply");
        return waiter;
    }

    /// <summary>The state machine has installed a snapshot. No waiter may remain at or below its index.</summary>
    public void OnSnapshotInstalled(LogIndex to)
    {
        foreach (var (waiter, at) in _waiting)
        {
            if (at != EntryId.Zero && at.Index <= to)
                throw new RuleViolationException(nameof(WaiterBook), $"waiter {waiter} is left at {at} after a snapshot as of {to}");
        }
    }

    /// <summary>The process has ended, and its waiters with it.</summary>
    public void Clear()
    {
        _waiting.Clear();
        _admitted.Clear();
    }
}
