using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model;
using Akka.Smr.Node;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Node.Slots;
using Akka.Smr.Node.Stopping;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Schema;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Extensibility;

/// <summary>
/// A node's operations for one region, which is a changing set of groups: it owns their names, starts and stops their local replicas, and
/// takes part in its site. A group must have been started, at least as a proxy, before an operation on its replica.
/// </summary>
[ExtensionApi]
internal sealed class RegionApi(Smr smr, string region)
{
    private readonly SiteContext _sites = SiteContext.Of(smr.System);

    /// <summary>The names of the region's groups that were started on this node, sorted.</summary>
    public IEnumerable<string> StartedGroups =>
        smr.Groups.Select(static group => group.Name).Where(group => smr.Names.RegionOf(group) == region);

    /// <summary>The role of this node's site for the region.</summary>
    public SiteView Site => _sites.ViewFor(region);

    public SiteSettings SiteSettings => _sites.Settings;

    /// <summary>Returns the role of this node's site for a group outside the regions.</summary>
    public SiteView SiteOf(string group) => _sites.ViewFor(group);

    /// <summary>True if the latest <see cref="ReportPreparation"/> had a term.</summary>
    public bool IsPrepared => _sites.Local.Prepared.ContainsKey(region);

    /// <summary>True if the region runs at one site and is followed by the other.</summary>
    public bool HasStandby => _sites.Covers(region);

    /// <summary>Returns true if a standby follows both the region and another group, or neither.</summary>
    public bool SharesSitesWith(string group) => _sites.Covers(group) == HasStandby;

    /// <summary>Returns the reason why the site keeps a local replica from bootstrapping, with the remedy; null if it does not.</summary>
    public string? SiteObstacleOf(string group) =>
        _sites.Local.Waiting.TryGetValue(group, out var waiting) ? _sites.BootstrapObstacle(Site, waiting.Owner) : null;

    /// <summary>Includes the region in the site's cuts, promotions and switch-overs.</summary>
    public void JoinSite(ISiteParticipant participant) =>
        _sites.Report(local => local with { Regions = local.Regions.SetItem(region, participant) });

    /// <summary>Tells the site the sorted numbers of the groups that run here; see <see cref="SiteView.HostedShardsOf"/>.</summary>
    public void ReportHosted(int initialShards, IReadOnlyList<int> numbers) =>
        _sites.Report(local => local with { Hosted = local.Hosted.SetItem(region, new HostedShards(region, initialShards, numbers)) });

    /// <summary>Tells the site in which term, if any, the plan of this version was stopped for a switch-over.</summary>
    public void ReportPreparation(long? term, long version) => _sites.Report(local => local with
    {
        Prepared = term is null ? local.Prepared.Remove(region) : local.Prepared.SetItem(region, (term.Value, version)),
    });

    /// <inheritdoc cref="LocalReplicas.SetAwaitsNodes" />
    public void ReportAwaitsNodes(bool awaits) => LocalReplicas.Of(smr.System).SetAwaitsNodes(region, awaits);

    /// <summary>Sets or clears <see cref="GroupStatus.PartialTransactions"/> of a local replica.</summary>
    public void ReportPartialTransactions(string group, string? report) =>
        NodeWarnings.Of(smr.System).Set(WarningOwner.Group(group), WarningKinds.PartialTransactions, report);

    /// <summary>Records the application's entity, whose mistakes keep a new region from being bootstrapped.</summary>
    public void DeclareEntity(Props? entity) => NewGroupCheck.Of(smr.System).Declare(region, entity);

    /// <summary>Assigns a group name to the region. Throws a <see cref="ConfigurationException"/> if it has another owner.</summary>
    public void Claim(string group) => smr.Names.Claim(group, region);

    /// <summary>Like <see cref="Claim"/>, but returns the description of the conflict; null on success.</summary>
    public string? TryClaim(string group) => smr.Names.TryClaim(group, region) ? null : GroupNames.DescribeConflict(group, region);

    /// <summary>Throws a <see cref="ConfigurationException"/> if a group with these settings could not keep its state on disk.</summary>
    public void RequireTableStorage(GroupSettings settings) => TableStorages.For(smr.System, settings);

    /// <inheritdoc cref="RunningGroup.StartReplica" />
    public void StartReplica(GroupSettings settings, Props stateMachine, Props? effects) =>
        smr.Running(settings.Name).StartReplica(settings, stateMachine, effects);

    /// <summary>Stops this node's replica of a group and keeps the proxy; see <see cref="RunningGroup.StopReplica"/>.</summary>
    public void StopReplica(string group, IReadOnlyList<string> addresses) => smr.Running(group).StopReplica(addresses);

    /// <summary>Stops this node's replica of a group, if it has one, because the node may have lost its slot.</summary>
    public void SuspendReplica(string group, IReadOnlyList<string> addresses)
    {
        if (smr.HasReplica(group))
            smr.Running(group).StopReplica(addresses, isSuspension: true);
    }

    /// <inheritdoc cref="RunningGroup.ClaimSlot" />
    public void ClaimSlot(GroupSettings coordinator, int size, Func<SlotGrant, Props> createHolder) =>
        smr.Running(coordinator.Name).ClaimSlot(coordinator, size, createHolder);

    /// <inheritdoc cref="RunningGroup.UpdateSlots" />
    public void UpdateSlots(string coordinator, SlotMembers slots) => smr.Running(coordinator).UpdateSlots(slots);

    /// <summary>Sends the current member addresses to this node's replica of a group.</summary>
    public void UpdateMembers(GroupSettings settings) => smr.Running(settings.Name).UpdateMembers(settings.Members);

    /// <summary>Tells a local replica which member should get leadership for <c>leader-zone</c>, and which must not.</summary>
    public void PreferLeader(string group, string? preferred, IEnumerable<string> excluded) =>
        smr.Running(group).PreferLeader(new LeaderPreference(preferred, [.. excluded]));

    /// <inheritdoc cref="RunningGroup.AllowBootstrap" />
    public void AllowBootstrap(string group) => smr.Running(group).AllowBootstrap();

    /// <summary>
    /// Asks the cluster's nodes for the addresses of the voters that have left it in order. Returns null if no other node of the region
    /// has answered.
    /// </summary>
    public async Task<HashSet<string>?> FindDepartedVoters(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var replies = await ClusterInventory.Survey(smr, [], timeout, reportsMissingPlugin: false, cancellationToken).ConfigureAwait(false);
        var nodes = replies.Values.OfType<NodeInventory>().ToList();
        return nodes.Exists(node => node.StateOf(new RestoreTarget(region, IsRegion: true)) == PartState.Data)
            ? [.. nodes.SelectMany(static node => node.Departed ?? [])]
            : null;
    }

    /// <inheritdoc cref="ServiceWait.AddRegion" />
    public void ProbeServiceWith(Func<CancellationToken, Task<string?>> probe) => smr.Service.AddRegion(region, probe);

    /// <inheritdoc cref="Rollout.AddGate" />
    public void GateReadiness(GroupSettings coordinator, int size, Func<PlannedVoters?> plan) =>
        smr.Rollout.AddGate(new RestoreTarget(region, IsRegion: true), coordinator, size, plan);

    /// <summary>Returns the addresses of the nodes that are up in the cluster and have a role; an empty role stands for any.</summary>
    public IEnumerable<string> UpNodesWith(string role) => Cluster.Cluster.Get(smr.System).State.Members
        .Where(member => member.Status == Cluster.MemberStatus.Up && (role.Length == 0 || member.HasRole(role)))
        .Select(static member => member.Address.ToString());

    /// <inheritdoc cref="FollowReports.IsLeaving" />
    public bool IsDeparting => FollowReports.Of(smr.System).IsLeaving;

    /// <summary>True if this node has been leaving for so long that the rest of a cluster that stops as a whole would have begun.</summary>
    public bool IsRemovable => Departure.Of(smr.System).Stage >= DepartureStage.Waiting;

    /// <inheritdoc cref="Departure.IsUrgent" />
    public bool IsOutOfTime => Departure.Of(smr.System).IsUrgent;

    /// <inheritdoc cref="FollowReports.Report" />
    public void ReportFollowing(FollowStatus status) => FollowReports.Of(smr.System).Report(region, status);

    /// <summary>Makes the shutdown wait for the region; see <see cref="Departure.Register"/>.</summary>
    public void DelayShutdown(Func<bool> needsNode) => Departure.Of(smr.System).Register($"region \"{region}\"", needsNode);

    /// <inheritdoc cref="LocalReplica.Wait" />
    public string? WaitOf(string group) => smr.WaitOf(group);

    /// <inheritdoc cref="ShutdownTasks.AskBeforeProxiesClose" />
    public static void AskBeforeProxiesClose(string task, ExtendedActorSystem system, IActorRef actor, object request) =>
        ShutdownTasks.AskBeforeProxiesClose(task, system, actor, request);
}
