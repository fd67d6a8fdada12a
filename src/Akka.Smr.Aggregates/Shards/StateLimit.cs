using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Fails a command that grows a state past <see cref="ShardOptions.MaxStateBytes"/>. Only the leader applies it. A state is serialized only
/// if its growth since the last measurement may have used up its room. The events and the work of hashing indicate that growth.
/// </summary>
internal sealed class StateLimit(AggregateStore store, StateHasher hasher, long maxBytes)
{
    // A state may have grown by this multiple of what is indicated.
    private const int Margin = 4;

    // By state, so that it includes the decisions that are not applied yet. A state that was never large has no entry.
    private readonly ConditionalWeakTable<object, Known> _known = [];

    /// <summary>Throws if a change has grown a state past the limit. The resulting state must be the last that was hashed.</summary>
    /// <param name="change">The change.</param>
    /// <param name="record">The record before it; null for a new aggregate.</param>
    /// <param name="after">The state after it.</param>
    public void Verify(AggregateChange change, AggregateRecord? record, object? after)
    {
        if (after is null)
            return;
        var eventBytes = 0L;
        foreach (var published in change.Events)
            eventBytes += published.Length;
        var hashedBytes = hasher.LastHashedBytes;
        var before = record?.State;
        Known? earlier = null;
        var isMeasured = before is not null && _known.TryGetValue(before, out earlier) && earlier.Size.Unmeasured == 0;
        if (earlier is null)
        {
            var applied = store.SizeOf(change.Id) ?? new SizeEstimate(record?.Bytes?.Length ?? 0);
            if (Margin * (applied.Bytes + applied.Unmeasured + eventBytes + hashedBytes) <= maxBytes)
                return;
            earlier = new Known(applied, HashedBytes: 0);
        }

        var next = earlier with { Size = earlier.Size.After(eventBytes) };
        var growth = Math.Max(next.Size.Unmeasured, next.Size.Bytes - next.Size.Measured) + Math.Max(0, hashedBytes - next.HashedBytes);
        if (next.Size.IsDue || next.Size.Measured + (Margin * growth) > maxBytes)
        {
            var bytes = store.Growth.Measure(after);
            if (bytes > maxBytes)
                ThrowIfGrown(change.Id, isMeasured ? earlier.Size.Measured : store.Growth.Measure(before), bytes);
            next = new Known(next.Size.With(bytes), hashedBytes);
        }

        _known.AddOrUpdate(after, next);
    }

    private void ThrowIfGrown(string id, long before, long after)
    {
        if (GrowthCheck.Grows(before, after))
        {
            throw new InvalidOperationException(
                $"The command would grow the state of the aggregate \"{Identifiers.OnOneLine(id)}\" to {after} bytes, but the limit is "
                + $"{maxBytes}. Remove data from the state first, or divide it among several aggregates.");
        }
    }

    /// <summary>The estimated size of a state, and the <see cref="StateHasher.LastHashedBytes"/> at its last measurement.</summary>
    private sealed record Known(SizeEstimate Size, long HashedBytes);
}
