using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas;

/// <summary>
/// Commands that a leader has read to judge them, on their way through the log to its own state machine: it gets the very objects, so that
/// no replica reads a command twice. Whatever is missing here is read again from its bytes.
/// </summary>
internal sealed class DecodedCommandCache
{
    // In the order in which the core is given them, which is that of their numbers.
    private readonly Queue<(long Waiter, object Command)> _proposed = new();
    private readonly Queue<(EntryId At, object Command)> _admitted = new();

    /// <summary>The core is about to be given a command.</summary>
    public void Propose(long waiter, object command) => _proposed.Enqueue((waiter, command));

    /// <summary>It is in the log. Those before it that were not mentioned were refused.</summary>
    public void Admit(long waiter, EntryId at)
    {
        while (_proposed.TryPeek(out var next) && next.Waiter <= waiter)
        {
            _proposed.Dequeue();
            if (next.Waiter == waiter)
                _admitted.Enqueue((at, next.Command));
        }
    }

    /// <summary>The core has judged all that it was given.</summary>
    public void Settle() => _proposed.Clear();

    /// <summary>The commands of entries that are to be applied, each at the place of its entry; empty if none of them was read.</summary>
    public ReadOnlyMemory<object?> TakeFor(ReadOnlySpan<Entry> entries)
    {
        object?[]? taken = null;
        for (var i = 0; i < entries.Length && _admitted.Count > 0; i++)
        {
            while (_admitted.TryPeek(out var next) && next.At.Index <= entries[i].Index)
            {
                _admitted.Dequeue();
                if (next.At == entries[i].Id)
                    (taken ??= new object?[entries.Length])[i] = next.Command;
            }
        }

        return taken;
    }

    /// <summary>Leads no more: others decide what comes at those places.</summary>
    public void Clear()
    {
        _proposed.Clear();
        _admitted.Clear();
    }
}
