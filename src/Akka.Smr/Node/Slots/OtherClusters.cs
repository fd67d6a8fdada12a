using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Node.Slots;

/// <summary>The part of a <see cref="SlotKeeper"/> that watches for another Akka cluster; see <see cref="ClusterRules"/>.</summary>
internal sealed class OtherClusters(SlotNodes nodes)
{
    private IReadOnlyList<SlotView> _slots = [];
    private ClusterNote _own = new([], 0);
    private TimeSpan? _rivalSince;

    /// <summary>The text that names the other cluster; null if there is none.</summary>
    public string? Problem { get; private set; }

    /// <summary>True if the slots have stayed divided between clusters, and this one is to release its share.</summary>
    public bool MustYield { get; private set; }

    /// <summary>Returns the slots with <see cref="SlotView.IsForeign"/> set.</summary>
    public IReadOnlyList<SlotView> Observe(IEnumerable<SlotView> slots, TimeSpan now)
    {
        HashSet<string> cluster = [nodes.SelfAddress, .. nodes.Addresses];
        _slots = [.. slots.Select(slot => slot with { IsForeign = ClusterRules.IsForeign(slot, Earlier(slot.Slot), cluster) })];
        var rival = nodes.IsUp ? ClusterRules.FindRival(_slots) : null;
        _rivalSince = rival is null ? null : _rivalSince ?? now;

        // By then, a new member of this cluster is known, and the slot of a holder that has crashed has expired.
        var hasLasted = now - _rivalSince > SlotExpiry.Timeout;
        var isOutranked = ClusterRules.IsOutranked(_slots);
        MustYield = hasLasted && isOutranked;
        Problem = rival is not null && (isOutranked || hasLasted) ? ClusterRules.Describe(rival, isOutranked) : null;
        DescribeOwn();
        return _slots;
    }

    /// <summary>Describes this node's cluster. A node releases its slot after it has left, and then gives its last view.</summary>
    public ClusterNote DescribeOwn() =>
        _own = nodes.HasLeft ? _own : new ClusterNote(nodes.Oldest(ClusterNote.MaxOldest), nodes.Spares(_slots).Count);

    private SlotView Earlier(int slot) => _slots.ElementAtOrDefault(slot - 1) ?? new SlotView(slot, null);
}
