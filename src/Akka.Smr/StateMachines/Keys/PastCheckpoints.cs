using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Keys;

/// <summary>To the live state machine: requests the base for a historical query. The reply is a <see cref="PastCheckpoint"/>.</summary>
internal sealed record GetPastCheckpoint(IActorRef ReplyTo) : ILocalMessage;

/// <summary>A checkpoint of a key file, with all of its keys that later entries have used.</summary>
/// <param name="At">The last entry that it covers.</param>
/// <param name="Root">Its root; null if the state machine has no such checkpoint.</param>
/// <param name="Keys">The records of those keys.</param>
internal sealed record PastCheckpoint(EntryId At, byte[]? Root, KeyRecord[] Keys) : ILocalMessage;

/// <summary>
/// Lets historical queries reach back to the last snapshot while the keys are in a key file, which holds only the current ones. A replay
/// needs no other keys than those that its entries have found, so these are retained with the checkpoint's root.
/// </summary>
internal sealed class PastCheckpoints
{
    // That of the last snapshot, and then the two latest, from which the next snapshot is chosen.
    private const int MaxKept = 3;

    private const int RecordOverheadBytes = 80;
    private const long MinRoomBytes = 1 << 20;

    private readonly List<Kept> _kept = [];

    public PastCheckpoint? Oldest => _kept is [var kept, ..] ? new(kept.At, kept.Root, [.. kept.Found.Values]) : null;

    /// <summary>Set when the last checkpoint is dropped for its size, so that historical queries need a new one.</summary>
    public bool IsExhausted { get; set; }

    /// <summary>Keeps a checkpoint until its found keys exceed a size. The log does not bound them, because it lacks the replies.</summary>
    public void Add(EntryId at, byte[] root, long maxFoundBytes)
    {
        if (_kept.Count == MaxKept)
            _kept.RemoveAt(1);
        _kept.Add(new Kept(at, root) { RoomBytes = Math.Max(maxFoundBytes, MinRoomBytes) });
    }

    public void DropBefore(LogIndex index) => _kept.RemoveAll(kept => kept.At.Index < index);

    public void Clear() => _kept.Clear();

    public void OnFound(KeyRecord record)
    {
        foreach (var kept in _kept)
        {
            if (record.Outcome.At.Index <= kept.At.Index && kept.Found.TryAdd(record.Key, record))
                kept.RoomBytes -= RecordOverheadBytes + record.Bytes.Length;
        }

        IsExhausted |= _kept.RemoveAll(static kept => kept.RoomBytes < 0) > 0 && _kept.Count == 0;
    }

    private sealed record Kept(EntryId At, byte[] Root)
    {
        public Dictionary<UInt128, KeyRecord> Found { get; } = [];

        public long RoomBytes { get; set; }
    }
}
