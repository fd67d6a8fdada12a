using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>The ends of the write-ahead log.</summary>
/// <param name="Written">The primary's end.</param>
/// <param name="Flushed">The furthest end of a connected standby with a replication slot; null for none.</param>
internal readonly record struct ReplicationState(long Written, long? Flushed);

/// <summary>
/// Holds back the chunks of a large snapshot while a standby lacks half of what a writer may retain, because they would evict the batches
/// that a failover loses. It decides only whether those can be repeated, never whether that is safe.
/// </summary>
/// <param name="retained">The writer's batches.</param>
/// <param name="maxWait">The longest time for which a chunk is held.</param>
internal sealed class ChunkPacing(RetainedBatches retained, TimeSpan maxWait)
{
    private const int MinChunkBytes = 64 << 10;
    private const int MaxProbes = 256;

    private readonly Queue<(SlotRequest Request, TimeSpan Since)> _held = [];

    // The bytes that had been retained before each probe whose end of the log the standby still lacks.
    private readonly Queue<(long Added, long Written)> _probes = [];
    private long _replicated;

    public bool IsHolding => _held.Count > 0;

    /// <summary>Waiting is pointless if the standby lacks a batch that was evicted.</summary>
    private bool MustWait => retained.Added - _replicated > retained.Limit / 2
        && !(_probes.TryPeek(out var oldest) && retained.Added - oldest.Added > retained.Limit);

    /// <summary>Holds a request, or passes it on. The held chunks precede a request that could observe them.</summary>
    public void Add(SlotRequest request, TimeSpan now, Queue<(SlotRequest Request, TimeSpan Since)> due)
    {
        if (request is SlotRequest.Write { Changes: [SnapshotRow { Size: >= MinChunkBytes }] } && (IsHolding || MustWait))
        {
            _held.Enqueue((request, now));
            return;
        }

        if (IsHolding && (request is not SlotRequest.Write write || write.Changes.Any(HasHeldId)))
            Release(due, heldBefore: TimeSpan.MaxValue, now);
        due.Enqueue((request, now));
    }

    /// <summary>Handles a probe, and passes on the chunks that need not wait any longer.</summary>
    /// <param name="added">The value of <see cref="RetainedBatches.Added"/> before the probe.</param>
    /// <param name="state">Its result; the default if it has failed.</param>
    /// <param name="now">The time.</param>
    /// <param name="due">The writer's queue.</param>
    public void OnProbed(long added, ReplicationState state, TimeSpan now, Queue<(SlotRequest Request, TimeSpan Since)> due)
    {
        if (_probes.Count < MaxProbes || state.Flushed is null)
            _probes.Enqueue((added, state.Written));
        while (_probes.TryPeek(out var probe) && !(probe.Written > state.Flushed))
            _replicated = _probes.Dequeue().Added;
        Release(due, MustWait ? now - maxWait : TimeSpan.MaxValue, now);
    }

    /// <summary>Passes on all chunks, and forgets the ends of a log that has been replaced.</summary>
    public void Reset(TimeSpan now, Queue<(SlotRequest Request, TimeSpan Since)> due)
    {
        _probes.Clear();
        Release(due, heldBefore: TimeSpan.MaxValue, now);
    }

    private bool HasHeldId(RowChange change) =>
        _held.Any(one => ((SlotRequest.Write)one.Request).Changes[0].PersistenceId == change.PersistenceId);

    private void Release(Queue<(SlotRequest Request, TimeSpan Since)> due, TimeSpan heldBefore, TimeSpan now)
    {
        while (_held.TryPeek(out var chunk) && chunk.Since <= heldBefore)
            due.Enqueue((_held.Dequeue().Request, now));
    }
}
