using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>
/// An in-memory copy of the user's state as of a log entry. Its parts are serialized. A part that would lose content that way is also kept
/// as a deep copy, so that a rollback restores it whole.
/// </summary>
internal sealed record Checkpoint(LogIndex At, IReadOnlyList<ReadOnlyMemory<byte>> Parts)
{
    /// <summary>The first loss that serializing the parts causes; null if there is none.</summary>
    public StateLoss? Loss { get; private init; }

    // The deep copies of the lossy parts, by index.
    private Dictionary<int, object?>? Copies { get; init; }

    /// <summary>Returns the same state, labelled with another index.</summary>
    public Checkpoint MovedTo(LogIndex index) => this with { At = index };

    /// <summary>Returns the state that the serialized parts alone restore.</summary>
    public Checkpoint WithoutCopies() => this with { Copies = null };

    /// <summary>
    /// Takes a checkpoint of the current state. Returns null if it exceeds <paramref name="maxBytes"/> bytes. A rollback will rely on it,
    /// so each part is deserialized immediately; a failure throws <see cref="UnreadablePartException"/>.
    /// </summary>
    public static Checkpoint? Take(DeclaredSnapshot declared, StateCodec codec, LogIndex at, long maxBytes)
    {
        var collected = new CheckpointCollector(at, maxBytes);
        var (index, first, copies) = (0, default(StateLoss), new Dictionary<int, object?>());

        // A checkpoint never leaves this node, so other versions need not be able to read it.
        foreach (var (part, bytes) in declared.TakeWithOriginals(part => codec.Encode(part, PayloadFormatVersion.Fourth)))
        {
            if (!collected.Add(bytes))
                return null;
            if (codec.FindLoss(part, bytes) is { } loss)
                (first, copies[index]) = (first ?? loss, StateCopy.Of(part));
            index++;
        }

        return collected.Checkpoint! with { Loss = first, Copies = copies };
    }

    /// <summary>Replaces the current state with this checkpoint.</summary>
    public void Restore(DeclaredSnapshot declared, StateCodec codec)
    {
        declared.BeginRestore();
        for (var i = 0; i < Parts.Count; i++)
            declared.Restore(Copies is not null && Copies.TryGetValue(i, out var copy) ? StateCopy.Of(copy) : codec.Decode(Parts[i]));
        declared.EndRestore();
    }
}
