using System.Collections.Immutable;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;
using Akka.Smr.Storage.Slots.Writing;

namespace Akka.Smr.Explorers.Slots.Failover;

/// <summary>The whole storage of one replica, as the change that replaces it.</summary>
/// <param name="Shard">The replica's group.</param>
/// <param name="Id">The storage id. It is above zero, and its thousands are the slot's losses at its creation.</param>
/// <param name="Writes">The number of writes under that id.</param>
/// <param name="Term">The last term in which it has voted or appended.</param>
/// <param name="Log">The term of each entry.</param>
internal sealed record ReplicaRow(int Shard, long Id, int Writes, int Term, ImmutableList<int> Log) : RowChange("replica");

/// <summary>The rows of one slot.</summary>
/// <param name="View">Its claim, renewal and report.</param>
/// <param name="Position">The position of that claim's writer.</param>
/// <param name="Replicas">The storage of each shard's replica.</param>
internal sealed record SlotRows(SlotView View, long Position, ImmutableDictionary<int, ReplicaRow> Replicas)
{
    /// <summary>The last timeline on which lost writes were repeated; zero for none.</summary>
    public long RewrittenOn { get; init; }
}

/// <summary>A server with every state that it has had, so that a standby can have any prefix of its commits.</summary>
internal sealed class ModelServer(long timeline, long lastTimeline, List<(FailoverRecord Record, ImmutableArray<SlotRows> Slots)> states)
{
    public long Timeline => timeline;

    public bool HasStandby => timeline < lastTimeline;

    public int Size => states[0].Slots.Length;

    public int Commits => states.Count;

    public FailoverRecord Record => states[^1].Record;

    public FailoverView View =>
        new(new ServerState(System: 1, timeline, HasStandby), Record, [.. states[^1].Slots.Select(static slot => slot.View)]);

    public SlotRows this[int slot] => states[^1].Slots[slot - 1];

    /// <summary>The number of commits with which it was promoted.</summary>
    public int Inherited { get; } = states.Count;

    public ModelServer Promote(int commits, long next) => new(next, lastTimeline, states[..commits]);

    public void Store(FailoverRecord record) => states.Add((record, states[^1].Slots));

    public void Store(SlotRows rows) => states.Add((Record, states[^1].Slots.SetItem(rows.View.Slot - 1, rows)));

    /// <summary>Returns null if the slot has another claim.</summary>
    public long? PositionOf(int slot, SlotClaim claim) => this[slot].View.Claim == claim ? this[slot].Position : null;

    /// <summary>Returns false unless the batch finds its position.</summary>
    public bool Commit(int slot, SlotClaim claim, SlotBatch batch, SlotReport? report = null)
    {
        if (PositionOf(slot, claim) != batch.From)
            return false;
        var rows = this[slot] with { Position = batch.To };
        foreach (var replica in batch.Changes.OfType<ReplicaRow>())
        {
            var replicas = rows.Replicas.SetItem(replica.Shard, replica);
            rows = rows with { Replicas = replicas, RewrittenOn = report?.Timeline ?? rows.RewrittenOn };
        }

        Store(report is null ? rows : rows with { View = rows.View with { Report = report } });
        return true;
    }
}
