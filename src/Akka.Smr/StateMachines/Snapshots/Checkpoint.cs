using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>A serialized, in-memory copy of the user's state as of a log entry.</summary>
internal sealed class Checkpoint(LogIndex at, IReadOnlyList<ReadOnlyMemory<byte>> parts)
{
    public LogIndex At => at;

    /// <summary>Returns the same state, labelled with another index.</summary>
    public Checkpoint MovedTo(LogIndex index) => new(index, parts);

    /// <summary>
    /// Takes a checkpoint of the current state. Returns null if it exceeds <paramref name="maxBytes"/> bytes. A rollback will rely on it,
    /// so each part is deserialized immediately; a failure throws <see cref="UnreadablePartException"/>.
    /// </summary>
    public static Checkpoint? Take(DeclaredSnapshot declared, StateCodec codec, LogIndex at, long maxBytes)
    {
        // A checkpoint never leaves this node, so other versions need not be able to read it.
        var collected = new CheckpointCollector(at, maxBytes);
        foreach (var part in declared.Take(part => codec.Encode(part, PayloadFormatVersion.Second)))
        {
            if (!collected.Add(part))
                return null;
            codec.Decode(part);
        }

        return collected.Checkpoint;
    }

    /// <summary>Replaces the current state with this checkpoint.</summary>
    public void Restore(DeclaredSnapshot declared, StateCodec codec)
    {
        declared.BeginRestore();
        foreach (var part in parts)
            declared.Restore(codec.Decode(part));
        declared.EndRestore();
    }
}
