using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>A user's state as of an entry, encoded, in memory.</summary>
internal sealed class Checkpoint(LogIndex at, IReadOnlyList<ReadOnlyMemory<byte>> parts)
{
    public LogIndex At => at;

    /// <summary>The same state, taken as that of another entry.</summary>
    public Checkpoint MovedTo(LogIndex index) => new(index, parts);

    /// <summary>
    /// Takes one of the present state; null if it has more than <paramref name="most"/> bytes. Each part is read back at once, for a
    /// rollback will rely on it: throws <see cref="UnreadablePartException"/> for one that can't be.
    /// </summary>
    public static Checkpoint? Take(DeclaredSnapshot declared, StateCodec codec, LogIndex at, long most)
    {
        // It never leaves this node, so that other versions need not read it.
        var collected = new CheckpointCollector(at, most);
        foreach (var part in declared.Take(part => codec.Encode(part, PayloadFormatVersion.Second)))
        {
            if (!collected.Add(part))
                return null;
            codec.Decode(part);
        }

        return collected.Checkpoint;
    }

    /// <summary>Makes it the present state.</summary>
    public void Restore(DeclaredSnapshot declared, StateCodec codec)
    {
        declared.BeginRestore();
        foreach (var part in parts)
            declared.Restore(codec.Decode(part));
        declared.EndRestore();
    }
}
