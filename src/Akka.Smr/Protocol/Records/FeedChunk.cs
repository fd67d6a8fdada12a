using System.Numerics;
using System.Runtime.Serialization;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The metadata of a full chunk of a feed. It is the same on every replica, and each replica keeps the chunk's events in its own store.
/// Those can differ in unset members, so the size and the digest are those of <see cref="EventBytes.Compared"/>. Only a purge changes a
/// chunk, and any earlier copy then gives the <see cref="CurrentFormOf"/> its events.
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

    /// <summary>The mask of the events that are <see cref="EventStubs"/>. It only grows.</summary>
    public BigInteger Erased { get; init; }

    /// <summary>Returns the metadata with the size and the digest of these events.</summary>
    /// <param name="events">The events.</param>
    /// <param name="ignoresOrder">See <see cref="OpenChunk.IgnoresOrder"/>.</param>
    public FeedChunk Describing(ReadOnlySpan<byte> events, bool ignoresOrder = false)
    {
        var compared = EventBytes.Compared(events);
        var digest = Raft.Snapshots.SnapshotDigest.Of(ignoresOrder ? EventBytes.WithSortedBytes(compared) : compared);
        return this with { Length = compared.Length, Digest = digest };
    }

    /// <summary>Checks events against the size and the digest, which may be of either kind.</summary>
    public bool Describes(ReadOnlySpan<byte> events) => Describing(events) == this || Describing(events, ignoresOrder: true) == this;

    /// <summary>Returns a copy's events without the erased ones; null if it is corrupt, of another chunk, or lacks further events.</summary>
    public ReadOnlyMemory<byte>? CurrentFormOf(ReadOnlyMemory<byte> copy)
    {
        try
        {
            var events = EventStubs.Replace(copy, Erased);
            return Describes(events.Span) ? events : default(ReadOnlyMemory<byte>?);
        }
        catch (Exception malformed) when (malformed is InvalidDataException or SerializationException)
        {
            return null;
        }
    }

    /// <summary>Returns the metadata after some more events are erased.</summary>
    /// <param name="events">The current form of its events.</param>
    /// <param name="erased">The mask of the further events.</param>
    public FeedChunk Without(ReadOnlyMemory<byte> events, BigInteger erased) =>
        Describing(EventStubs.Replace(events, erased).Span, ignoresOrder: Describing(events.Span) != this) with { Erased = Erased | erased };
}

/// <summary>A chunk with the events in it, as <see cref="EventBytes"/>.</summary>
internal readonly record struct FilledChunk(FeedChunk Chunk, ReadOnlyMemory<byte> Events);
