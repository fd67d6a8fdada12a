using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas;

/// <summary>
/// Holds the commands that the leader deserialized for admission until they are applied. Its state machine gets the same objects, so no
/// replica deserializes a command twice. A command that is missing here is deserialized from its entry.
/// </summary>
internal sealed class DecodedCommandCache
{
    // In the order in which they are proposed to the core, which is the order of their waiter ids.
    private readonly Queue<(long Waiter, object Command)> _proposed = new();
    private readonly Queue<(EntryId At, object Command)> _admitted = new();

    /// <summary>Adds a command that is about to be proposed to the core.</summary>
    public void Propose(long waiter, object command) => _proposed.Enqueue((waiter, command));

    /// <summary>
    /// Records that a command has entered the log. Earlier commands that were not admitted were refused, and are dropped.
    /// </summary>
    public void Admit(long waiter, EntryId at)
    {
        while (_proposed.TryPeek(out var next) && next.Waiter <= waiter)
        {
            _proposed.Dequeue();
            if (next.Waiter == waiter)
                _admitted.Enqueue((at, next.Command));
        }
    }

    /// <summary>Drops the remaining proposed commands, once the core has decided on all of them.</summary>
    public void Settle() => _proposed.Clear();

    /// <summary>
    /// Returns the commands of entries that are about to be applied, each at its entry's position; empty if none is cached.
    /// </summary>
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

    /// <summary>Clears the cache when leadership is lost, because another leader decides what those indexes hold.</summary>
    public void Clear()
    {
        _proposed.Clear();
        _admitted.Clear();
    }
}
