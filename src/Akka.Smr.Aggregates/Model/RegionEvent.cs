using System.Collections.Immutable;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates;

/// <summary>An event of a region, and where it stands.</summary>
/// <param name="Shard">The number of the shard whose feed it is in. It stays there when its aggregate moves.</param>
/// <param name="Offset">Its place in that feed. It grows from event to event.</param>
/// <param name="Happened">The event.</param>
public sealed record RegionEvent(int Shard, long Offset, AggregateEvent Happened)
{
    /// <summary>The slice of its aggregate, from 0 to 1023. An id has the same one for ever.</summary>
    public int Slice => Slices.Of(Happened.AggregateId);

    /// <summary>
    /// Its place among the events of its <see cref="Slice"/>, through all splits and merges: above 0, and higher for each later one, with gaps. It is the same for
    /// every reader, so whoever keeps the last one of each slice knows an event that comes again.
    /// </summary>
    /// <remarks>Each summand only grows while a slice goes from shard to shard, and so does the sum.</remarks>
    public long SliceOffset => Offset + Happened.Follows.Sum(static place => place.Offset);

    /// <summary>
    /// How far the stream that has told it has come in each shard, with this event and with those that it has passed over: the <c>after</c> of a stream that goes on
    /// behind it. It is no part of the event, and does not count when two are compared.
    /// </summary>
    public IReadOnlyDictionary<int, long> Places { get; init; } = ImmutableSortedDictionary<int, long>.Empty;

    /// <summary>
    /// The timestamp, in UTC ticks, of the event at each of the <see cref="Places"/>. A stream that resumes with both fails if a shard has
    /// another event at its position, as after the region was recreated. It does not count when two events are compared.
    /// </summary>
    public IReadOnlyDictionary<int, long> PlaceTimestamps { get; init; } = ImmutableSortedDictionary<int, long>.Empty;

    /// <inheritdoc />
    public bool Equals(RegionEvent? other) => other is not null && (Shard, Offset, Happened) == (other.Shard, other.Offset, other.Happened);

    /// <inheritdoc />
    public override int GetHashCode() => (Shard, Offset, Happened).GetHashCode();
}
