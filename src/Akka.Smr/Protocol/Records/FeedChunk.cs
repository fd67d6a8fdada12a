namespace Akka.Smr.Protocol.Records;

/// <summary>A piece of a feed that is full and never changes again: the same on every replica, each of which has its events in its own store.</summary>
/// <param name="Number">Counts the chunks of the feed, from 1.</param>
/// <param name="First">The sequence of its first event.</param>
/// <param name="Count">How many events it has.</param>
/// <param name="EndedAtTicks">The cluster time of its last event.</param>
/// <param name="Length">The bytes of its events.</param>
/// <param name="Digest">Their <see cref="Raft.Snapshots.SnapshotDigest"/>.</param>
internal readonly record struct FeedChunk(long Number, long First, int Count, long EndedAtTicks, int Length, ulong Digest)
{
    /// <summary>The sequence of its last event.</summary>
    public long Last => First + Count - 1;
}

/// <summary>A chunk with the events in it, as <see cref="EventBytes"/>.</summary>
internal readonly record struct FilledChunk(FeedChunk Chunk, ReadOnlyMemory<byte> Events);
