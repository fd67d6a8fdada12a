using System.ComponentModel;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates;

/// <summary>
/// The operator's client for a region: read the plan, pause rebalancing, drain a node, and move, split or merge shards manually. It is
/// thread-safe and works on any node where the region was started, including proxies.
/// </summary>
/// <remarks>
/// Every call completes within <c>group.request-timeout</c> and reports the outcome as far as it is known. A command returns the plan in
/// which its move has started; the move is complete when no group has a joining or leaving node. A plan that is too large for one reply is
/// read afterwards in pages, each with its own timeout, and may include later changes.
/// </remarks>
public sealed partial class RegionClient
{
    private readonly Smr _smr;
    private readonly string _region;
    private readonly SmrClient _coordinator;
    private readonly RegionGroups _groups;

    internal RegionClient(Smr smr, string region)
    {
        (_smr, _region, _coordinator) = (smr, region, smr.Client(RegionGroups.NameOf(region, 0)));
        _groups = RegionExtension.Of(smr.System).GroupsOf(region);
    }

    /// <summary>Returns the current placement plan.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SmrResult<RegionPlan>> Plan(CancellationToken cancellationToken = default) =>
        PlanRequest.Ask<RegionPlan>(_coordinator, new ShowPlan(), MessageKind.Query, cancellationToken);

    /// <summary>
    /// Pauses automatic moves, splits, merges and node replacement until <see cref="ResumeRebalancing"/>. Operations in progress continue.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> PauseRebalancing(CancellationToken cancellationToken = default) =>
        Execute(new PauseMoves(IsHeld: true), cancellationToken);

    /// <summary>Resumes automatic moves, splits, merges and node replacement.</summary>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> ResumeRebalancing(CancellationToken cancellationToken = default) =>
        Execute(new PauseMoves(IsHeld: false), cancellationToken);

    /// <summary>
    /// Drains a node before it is removed permanently. The node may be stopped when no group lists it any more. It keeps its replicas if
    /// too few nodes remain to replace it.
    /// </summary>
    /// <param name="node">The node's name.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> Drain(string node, CancellationToken cancellationToken = default) =>
        Execute(new DismissNode(node, IsLeaving: true), cancellationToken);

    /// <summary>Undoes <see cref="Drain"/>: the node may host replicas again.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> Undrain(string node, CancellationToken cancellationToken = default) =>
        Execute(new DismissNode(node, IsLeaving: false), cancellationToken);

    /// <summary>
    /// Moves a replica manually, even while rebalancing is paused. Unless it is paused, rebalancing reverts a move that needlessly violates
    /// a placement rule.
    /// </summary>
    /// <param name="group">The group's number.</param>
    /// <param name="from">The member to remove.</param>
    /// <param name="to">The node that replaces it.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> Move(int group, string from, string to, CancellationToken cancellationToken = default) =>
        Execute(new MoveMember(group, from, to), cancellationToken);

    /// <summary>Returns the size and load of each shard as last measured; see <see cref="GrowthSettings.WeighInterval"/>.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SmrResult<RegionLoad>> GetLoad(CancellationToken cancellationToken = default) =>
        _coordinator.Query<RegionLoad>(new ShowLoad(), cancellationToken: cancellationToken);

    /// <summary>
    /// Moves half of a shard's slices to an empty or new shard, even while rebalancing is paused. The split is over when no entry of
    /// <see cref="RegionPlan.Handovers"/> names the shard. Slices that could not be moved stay in the shard, and the leader of group 0 logs
    /// a warning with the reason.
    /// </summary>
    /// <param name="shard">The shard's group number. The command fails if the shard has fewer than two slices or is in a handover.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> Split(int shard, CancellationToken cancellationToken = default) =>
        Execute(new SplitShard(shard), cancellationToken);

    /// <summary>
    /// Moves all of a shard's slices to another shard, even while rebalancing is paused. It completes like a <see cref="Split"/>.
    /// </summary>
    /// <param name="shard">The group number of the source shard. The command fails if either shard is in a handover.</param>
    /// <param name="into">The group number of the target shard.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> Merge(int shard, int into, CancellationToken cancellationToken = default) =>
        Execute(new MergeShard(shard, into), cancellationToken);

    private Task<SmrResult<RegionPlan>> Execute(object command, CancellationToken cancellationToken) =>
        PlanRequest.Ask<RegionPlan>(_coordinator, command, MessageKind.Command, cancellationToken);

    /// <summary>The former name of <see cref="PauseRebalancing"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<SmrResult<RegionPlan>> Hold(CancellationToken cancellationToken = default) => PauseRebalancing(cancellationToken);

    /// <summary>The former name of <see cref="ResumeRebalancing"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<SmrResult<RegionPlan>> Release(CancellationToken cancellationToken = default) => ResumeRebalancing(cancellationToken);

    /// <summary>The former name of <see cref="Drain"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<SmrResult<RegionPlan>> Dismiss(string node, CancellationToken cancellationToken = default) =>
        Drain(node, cancellationToken);

    /// <summary>The former name of <see cref="Undrain"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<SmrResult<RegionPlan>> Recall(string node, CancellationToken cancellationToken = default) =>
        Undrain(node, cancellationToken);

    /// <summary>The former name of <see cref="GetLoad"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<SmrResult<RegionLoad>> Load(CancellationToken cancellationToken = default) => GetLoad(cancellationToken);
}
