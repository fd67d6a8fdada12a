using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// A batch of slices in transit, which no shard serves, with the timers and effects of their aggregates. Their clock is stopped meanwhile.
/// </summary>
/// <param name="Id">The batch's id.</param>
/// <param name="To">The target shard.</param>
/// <param name="Slices">The slices and their offsets.</param>
/// <param name="Timers">The timers, ordered by due time.</param>
/// <param name="Calls">The pending effects, oldest first, each with its existing idempotency key.</param>
internal sealed record TransferBatch(
    TransferBatchId Id,
    int To,
    ImmutableSortedDictionary<int, SliceOffsets> Slices,
    IReadOnlyList<SuspendedTimer> Timers,
    IReadOnlyList<byte[]> Calls)
{
    /// <summary>The source's greatest stamp of any kind; zero for none. All later stamps of the target exceed it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Stamp { get; init; }

    /// <summary>The source's <see cref="Transactions.TransactionClock.Fence"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Fence { get; init; }

    /// <summary>The regions with which the source was compared since its restore; null if it was never restored.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<string>? ComparedWith { get; init; }

    /// <summary>The subscriptions of the source's exports, which the target takes over even if no export runs; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<string>? Exports { get; init; }
}

/// <summary>A timer that is suspended during a transfer.</summary>
/// <param name="Key">The timer's name within the shard.</param>
/// <param name="LeftTicks">The remaining delay.</param>
/// <param name="IntervalTicks">The interval; zero for a single timer.</param>
/// <param name="Command">The serialized command that the timer runs.</param>
internal sealed record SuspendedTimer(string Key, long LeftTicks, long IntervalTicks, ReadOnlyMemory<byte> Command);
