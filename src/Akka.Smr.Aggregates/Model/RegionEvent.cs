using System.Collections.Immutable;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates;

/// <summary>An event of a region, with its position.</summary>
/// <param name="Shard">The number of the shard whose feed holds the event. The event stays there when its aggregate moves.</param>
/// <param name="Offset">The event's offset in that feed. It increases from event to event.</param>
/// <param name="Happened">The event.</param>
public sealed record RegionEvent(int Shard, long Offset, AggregateEvent Happened)
{
    /// <summary>The slice of the event's aggregate, from 0 to 1023. The slice of an id never changes.</summary>
    public int Slice => Slices.Of(Happened.AggregateId);

    /// <summary>
    /// The event's position within its <see cref="Slice"/>, across all splits and merges. It is positive and increasing, with gaps. It is
    /// the same for every reader, so a reader can detect duplicates by storing the last value of each slice.
    /// </summary>
    /// <remarks>Each summand only increases as a slice moves from shard to shard, so the sum does too.</remarks>
    public long SliceOffset => Offset + Happened.Follows.Sum(static place => place.Offset);

    /// <summary>
    /// The stream's position in each shard, including this event and the events that were filtered out. Pass it as <c>after</c> to resume
    /// after this event. It is not part of the event and is ignored in equality comparisons.
    /// </summary>
    public IReadOnlyDictionary<int, long> Places { get; init; } = ImmutableSortedDictionary<int, long>.Empty;

    /// <summary>
    /// The timestamp, in UTC ticks, of the event at each of the <see cref="Places"/>. A stream that resumes with both fails if a shard has
    /// a different event at its position, for example after the region was recreated. It is ignored in equality comparisons.
    /// </summary>
    public IReadOnlyDictionary<int, long> PlaceTimestamps { get; init; } = ImmutableSortedDictionary<int, long>.Empty;

    /// <inheritdoc />
    public bool Equals(RegionEvent? other) => other is not null && (Shard, Offset, Happened) == (other.Shard, other.Offset, other.Happened);

    /// <inheritdoc />
    public override int GetHashCode() => (Shard, Offset, Happened).GetHashCode();
}
