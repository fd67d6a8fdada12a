using Akka.Actor;
using Akka.Smr.Model;
using Akka.Smr.Model.Health;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>How the members of a group or region follow the cluster; see <see cref="FollowStatus"/>.</summary>
/// <param name="Mode">"slots" or "moves".</param>
/// <param name="Size">The number of nodes that are to run replicas.</param>
/// <param name="Slots">The slots in the shared database; empty for moves.</param>
/// <param name="Spares">The host and port of each node that could run replicas, but runs none.</param>
/// <param name="Leaving">The names of the members whose nodes are shutting down.</param>
/// <param name="Move">The change of members that is in progress; null for none.</param>
internal sealed record FollowView(
    string Mode, int Size, IReadOnlyList<SlotStatus> Slots, IReadOnlyList<string> Spares, IReadOnlyList<string> Leaving, string? Move)
{
    /// <summary>See <see cref="FollowStatus.Failover"/>.</summary>
    public string? Failover { get; init; }

    /// <summary>The same facts as sentences, which the tool and the dashboard show.</summary>
    public IReadOnlyList<string> Notes =>
    [
        Slots.Count > 0
            ? $"Follows the cluster, and {Slots.Count(static slot => slot.Holder is not null)} of {Slots.Count} slots are held."
            : $"Follows the cluster with a size of {Size}.",
        .. Slots.Select(static slot =>
            $"Slot {slot.Number}{(slot.Member is null ? "" : $" ({slot.Member})")}: {slot.Holder ?? "vacant"}."),
        Spares.Count > 0 ? $"Spares: {string.Join(", ", Spares)}." : "There is no spare.",
        .. Leaving.Select(static member => $"{member} is leaving."),
        .. new[] { Move, Failover }.OfType<string>(),
    ];

    /// <summary>Returns the leader's view, or else that of another replica; null if none of them follows the cluster.</summary>
    /// <param name="statuses">The answers of a group, or those of a region with its coordinator group first.</param>
    public static FollowView? Of(IReadOnlyList<GroupStatus> statuses)
    {
        var following = statuses.Where(static status => status.Following is not null).ToList();
        if ((following.Find(RoleNames.IsLeader) ?? following.FirstOrDefault())?.Following is not { } view)
            return null;
        var leaving = following.Where(static status => status.Following!.IsLeaving).Select(static status => status.Node);
        return Of(view, [.. leaving.Distinct().Order(StringComparer.Ordinal)]);
    }

    /// <summary>Returns this node's own view of the slots, for the case that no replica answers; null unless it names a problem.</summary>
    /// <param name="system">The node.</param>
    /// <param name="owner">The name of a region, or of a group outside regions.</param>
    public static FollowView? OfNode(ActorSystem system, string owner) =>
        FollowReports.Of(system).Find(owner) is { Mode: FollowMode.Slots } own && (own.Move ?? own.Failover) is not null
            ? Of(own, leaving: [])
            : null;

    private static FollowView Of(FollowStatus view, IReadOnlyList<string> leaving) =>
        new(
            view.Mode == FollowMode.Slots ? "slots" : "moves",
            view.Size,
            [.. view.Slots.Select(static slot => slot.Holder is null ? slot : slot with { Holder = NodeAddress.Shorten(slot.Holder) })],
            [.. view.Spares.Select(NodeAddress.Shorten)],
            leaving,
            view.Move)
        {
            Failover = view.Failover,
        };
}
