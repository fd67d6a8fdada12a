using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>Collects the parts of a snapshot that is being written or read, as long as they fit in a <see cref="Checkpoint"/>.</summary>
internal sealed class CheckpointCollector(LogIndex at, long maxBytes)
{
    private readonly List<ReadOnlyMemory<byte>> _parts = [];

    /// <summary>The size of all parts so far.</summary>
    public long Bytes { get; private set; }

    /// <summary>The largest <see cref="ObjectMemory.WeightOf"/> of a part so far.</summary>
    public long LargestPart { get; private set; }

    public ObjectMemory Size => new(Bytes, LargestPart);

    /// <summary>True until the parts exceed the size limit.</summary>
    public bool Fits => Bytes <= maxBytes;

    /// <summary>The checkpoint, once all parts were added; null if they exceeded the size limit.</summary>
    public Checkpoint? Checkpoint => Fits ? new Checkpoint(at, _parts) : null;

    /// <summary>Adds the next part. Returns false once the size limit is exceeded.</summary>
    public bool Add(ReadOnlyMemory<byte> part)
    {
        Bytes += part.Length;
        LargestPart = Math.Max(LargestPart, ObjectMemory.WeightOf(part.Span));
        if (Bytes > maxBytes)
        {
            _parts.Clear();
            return false;
        }

        _parts.Add(part);
        return true;
    }
}
