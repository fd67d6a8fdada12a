namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The metadata of a full, immutable chunk of a feed. It is the same on every replica, and each replica keeps the chunk's events in its own
/// store. Those can differ in unset members, so the size and the digest are those of <see cref="EventBytes.Compared"/>.
/// </summary>
/// <param name="Number">The chunk's number in the feed, starting at 1.</param>
/// <param name="First">The sequence number of its first event.</param>
/// <param name="Count">The number of events.</param>
/// <param name="EndedAtTicks">The cluster time of its last event.</param>
/// <param name="Length">The size of its events, in bytes.</param>
/// <param name="Digest">The <see cref="Raft.Snapshots.SnapshotDigest"/> of its events.</param>
internal readonly record struct FeedChunk(long Number, long First, int Count, long EndedAtTicks, int Length, ulong Digest)
{
    /// <summary>The sequence number of its last event.</summary>
    public long Last => First + Count - 1;

    /// <summary>Returns the metadata with the size and the digest of these events.</summary>
    public FeedChunk Describing(ReadOnlySpan<byte> events)
    {
        var compared = EventBytes.Compared(events);
        return this with { Length = compared.Length, Digest = Raft.Snapshots.SnapshotDigest.Of(compared) };
    }
}

/// <summary>A chunk with the events in it, as <see cref="EventBytes"/>.</summary>
internal readonly record struct FilledChunk(FeedChunk Chunk, ReadOnlyMemory<byte> Events);
