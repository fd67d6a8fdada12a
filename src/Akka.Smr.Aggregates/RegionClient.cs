using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates;

/// <summary>
/// What an operator does with a region: see where everything is, hold it, empty a node, move, split and merge by hand. From any node on which the region was started,
/// as a proxy too, and from any thread. Every call ends within <c>group.request-timeout</c> with what is known. The answer is the plan, in which a move has
/// begun: it is done when no group has anybody joining or leaving. A plan that is too large for one reply is read afterwards, in pages that have that time each,
/// and may show what has happened since.
/// </summary>
public sealed class RegionClient
{
    private readonly SmrClient _keepers;

    internal RegionClient(SmrClient keepers) => _keepers = keepers;

    /// <summary>Where everything is.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task<SmrResult<RegionPlan>> Plan(CancellationToken cancellationToken = default) =>
        PlanRequest.Ask<RegionPlan>(_keepers, new ShowPlan(), MessageKind.Query, cancellationToken);

    /// <summary>Nothing moves, splits or merges by itself until <see cref="Release"/>, nor is anybody replaced. What has begun goes on.</summary>
    /// <param name="cancellationToken">Ends the waiting, not the command.</param>
    public Task<SmrResult<RegionPlan>> Hold(CancellationToken cancellationToken = default) =>
        Order(new HoldPlan(IsHeld: true), cancellationToken);

    /// <summary>Everything moves again as it should.</summary>
    /// <param name="cancellationToken">Ends the waiting, not the command.</param>
    public Task<SmrResult<RegionPlan>> Release(CancellationToken cancellationToken = default) =>
        Order(new HoldPlan(IsHeld: false), cancellationToken);

    /// <summary>
    /// Has a node give up its members, before it is taken away for good. It may be stopped when no group names it any more; where too few nodes are left to
    /// take its place it keeps them.
    /// </summary>
    /// <param name="node">The node's name.</param>
    /// <param name="cancellationToken">Ends the waiting, not the command.</param>
    public Task<SmrResult<RegionPlan>> Dismiss(string node, CancellationToken cancellationToken = default) =>
        Order(new DismissNode(node, IsLeaving: true), cancellationToken);

    /// <summary>A node that was told to leave may have members again.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="cancellationToken">Ends the waiting, not the command.</param>
    public Task<SmrResult<RegionPlan>> Recall(string node, CancellationToken cancellationToken = default) =>
        Order(new DismissNode(node, IsLeaving: false), cancellationToken);

    /// <summary>Moves a member by hand, also while the region is held. What breaks a rule without need moves back by itself, unless the region is held.</summary>
    /// <param name="group">The group's number.</param>
    /// <param name="from">The member that goes.</param>
    /// <param name="to">The node that takes its place.</param>
    /// <param name="cancellationToken">Ends the waiting, not the command.</param>
    public Task<SmrResult<RegionPlan>> Move(int group, string from, string to, CancellationToken cancellationToken = default) =>
        Order(new MoveMember(group, from, to), cancellationToken);

    /// <summary>What each shard holds and does, as of its last weighing; see <see cref="GrowthSettings.WeighInterval"/>.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task<SmrResult<RegionLoad>> Load(CancellationToken cancellationToken = default) =>
        _keepers.Query<RegionLoad>(new ShowLoad(), cancellationToken: cancellationToken);

    /// <summary>
    /// Has a shard give half of its slices to one that has none, or to a new one; also while the region is held. It is over when no
    /// <see cref="RegionPlan.Handovers"/> name the shard. Slices that could not go have stayed then, and a warning in the log of the node that leads group 0 says why.
    /// </summary>
    /// <param name="shard">The number of its group. It must have two slices, and be in no handover; else the command fails and says so.</param>
    /// <param name="cancellationToken">Ends the waiting, not the command.</param>
    public Task<SmrResult<RegionPlan>> Split(int shard, CancellationToken cancellationToken = default) =>
        Order(new SplitShard(shard), cancellationToken);

    /// <summary>Has a shard give all of its slices to another; also while the region is held. It ends as a <see cref="Split"/> does.</summary>
    /// <param name="shard">The number of the group that gives. Neither may be in a handover; else the command fails and says so.</param>
    /// <param name="into">The number of the group that takes.</param>
    /// <param name="cancellationToken">Ends the waiting, not the command.</param>
    public Task<SmrResult<RegionPlan>> Merge(int shard, int into, CancellationToken cancellationToken = default) =>
        Order(new MergeShard(shard, into), cancellationToken);

    private Task<SmrResult<RegionPlan>> Order(object command, CancellationToken cancellationToken) =>
        PlanRequest.Ask<RegionPlan>(_keepers, command, MessageKind.Command, cancellationToken);
}
