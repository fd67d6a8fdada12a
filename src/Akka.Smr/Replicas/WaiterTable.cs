using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas;

/// <summary>The recipient of a reply: a proxy, and its id for the request.</summary>
internal readonly record struct Waiter(IActorRef Proxy, long Request)
{
    /// <summary>The command's span on this replica, which ends with the reply; null if it is not traced.</summary>
    public Activity? Span { get; init; }

    /// <summary>The follower that answers too; null for none.</summary>
    public Member? Replier { get; init; }
}

/// <summary>
/// Maps the id under which a command was proposed to its waiter. Only the core knows which log entry a command became. It returns the id
/// with each entry to apply, so a waiter never gets the outcome of another command.
/// </summary>
internal sealed class WaiterTable
{
    private readonly Dictionary<long, WaiterEntry> _entries = [];
    private long _last;

    /// <summary>The number of waiters.</summary>
    public int Count => _entries.Count;

    /// <summary>Returns a new id for any request to the core.</summary>
    public long NextNumber() => ++_last;

    /// <summary>Adds a waiter and returns its id.</summary>
    public long Add(Waiter waiter)
    {
        _entries.Add(++_last, new WaiterEntry(waiter, IsAdmitted: false));
        return _last;
    }

    /// <summary>Records that the command has entered the log.</summary>
    public void Admit(long number)
    {
        ref var entry = ref CollectionsMarshal.GetValueRefOrNullRef(_entries, number);
        if (!Unsafe.IsNullRef(ref entry))
            entry = entry with { IsAdmitted = true };
    }

    /// <summary>Records that the command's entry was void, so that the command is no longer in the log.</summary>
    public void Withdraw(long number)
    {
        if (_entries.TryGetValue(number, out var entry))
            _entries[number] = entry with { IsAdmitted = false };
    }

    public bool IsAdmitted(long number) => _entries.TryGetValue(number, out var entry) && entry.IsAdmitted;

    public Waiter? Find(long number) => _entries.TryGetValue(number, out var entry) ? entry.Waiter : null;

    /// <summary>Removes the waiter of a command that was refused, applied or lost.</summary>
    public bool TryTake(long number, out Waiter waiter)
    {
        var isThere = _entries.Remove(number, out var entry);
        waiter = entry.Waiter;
        return isThere;
    }

    /// <summary>Removes and returns all waiters in arrival order, each with whether its command is in the log.</summary>
    public IReadOnlyList<(Waiter Waiter, bool IsAdmitted)> TakeAll()
    {
        var entries = _entries.OrderBy(pair => pair.Key).Select(pair => (pair.Value.Waiter, pair.Value.IsAdmitted)).ToList();
        _entries.Clear();
        return entries;
    }

    /// <summary>Removes and returns the waiters whose commands are in the log, in arrival order.</summary>
    public IReadOnlyList<Waiter> TakeAdmitted()
    {
        var admitted = _entries.Where(static pair => pair.Value.IsAdmitted).OrderBy(static pair => pair.Key).ToList();
        admitted.ForEach(pair => _entries.Remove(pair.Key));
        return admitted.ConvertAll(static pair => pair.Value.Waiter);
    }

    private readonly record struct WaiterEntry(Waiter Waiter, bool IsAdmitted);
}
