using System.Collections.Immutable;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Slices that no shard serves for a moment, with what their aggregates had on the agenda. Time stands still for them.</summary>
/// <param name="Id">Names it.</param>
/// <param name="To">The shard that is to take them.</param>
/// <param name="Slices">They.</param>
/// <param name="Timers">The first that is due first.</param>
/// <param name="Calls">To the outside, the oldest first, each with the key that it has had so far.</param>
internal sealed record TransferBatch(TransferBatchId Id, int To, ImmutableSortedDictionary<int, SlicePast> Slices, IReadOnlyList<SuspendedTimer> Timers, IReadOnlyList<byte[]> Calls);

/// <summary>A timer that is on no agenda.</summary>
/// <param name="Key">The shard's name for it.</param>
/// <param name="LeftTicks">How long it had still to wait.</param>
/// <param name="IntervalTicks">Zero for one that goes off once.</param>
/// <param name="Command">What it runs, as bytes.</param>
internal sealed record SuspendedTimer(string Key, long LeftTicks, long IntervalTicks, ReadOnlyMemory<byte> Command);
