using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Starts and stops this node's replicas of a region to match the plan.</summary>
/// <remarks>
/// Group 0 cannot rely on the plan alone. After a restart a node has no plan or an old one, and no newer plan may exist until this node has
/// voted. The local replica of group 0 is therefore not stopped until the group has answered a command from this node. If the group does
/// not answer, a replica is started from whatever is in local storage.
/// </remarks>
internal sealed class LocalReplicaManager(Smr smr, RegionSettings settings, RegionGroups groups, ShardActors actors)
{
    private readonly OrphanedShardTracker _orphans = new(settings.NodeName, settings.EraseAfter);
    private readonly RestoreSource _restore = new(settings, smr);

    // The shards whose replicas run, but take no part in a bootstrap, because this node cannot tell yet that they are new.
    private readonly HashSet<int> _awaitingPlan = [];
    private bool _isRegistered;
    private IActorRef? _diskUpkeep;

    // The shards whose load group 0 has measured; null until it has answered. Only a plan that records no bootstraps needs them.
    private HashSet<int>? _measured;

    // The member list of each running replica. A standby's replicas of one group must all have the same.
    private readonly Dictionary<int, IReadOnlyList<MemberAddress>> _running =
        smr.HasReplica(groups.NameOf(0)) ? new() { [0] = settings.CoordinatorMembers } : [];

    // The arguments of the last call of LeavePlan; null while the plan applies.
    private (SiteView View, RegionPlan Plan)? _site;

    /// <summary>The stored bootstrap id of this node's shards; null if the node stores none.</summary>
    public StoredBootstrapId? BootstrapId { get; } = StoredBootstrapId.For(smr.System, groups.ForCoordinator());

    private TimeSpan Now => smr.System.Scheduler.MonotonicClock;

    /// <summary>
    /// Starts missing replicas, stops those of groups that no longer include this node, and updates the member addresses of the others.
    /// </summary>
    public void ApplyPlan(RegionPlan before, RegionPlan plan)
    {
        if (_site is var (view, stored))
        {
            LeavePlan(view, stored);
            return;
        }

        _orphans.ApplyPlan(plan, Now);
        WarnOfSingleSeedNode(before, plan);
        foreach (var removed in before.Groups.Where(
            group => (group.IsUnused || plan.AbandonedShards.Contains(group.Number)) && plan.Find(group.Number) is null
                && smr.HasReplica(groups.NameOf(group.Number))))
            StopReplica(removed.Number, before.AddressesOf(removed));
        foreach (var group in plan.Groups)
        {
            if (HasOtherFounders(group, plan))
                StopReplica(group.Number, plan.AddressesOf(group));
            var hasReplica = smr.HasReplica(groups.NameOf(group.Number));
            if (group.StartsOn(settings.NodeName) && !hasReplica && group.Number != _orphans.Current)
                TryStartReplica(group.Number, groups.ForReplica(group, plan), plan);
            else if (hasReplica && !group.StartsOn(settings.NodeName) && plan.IsFounded && (group.Number > 0 || _isRegistered))
                StopReplica(group.Number, plan.AddressesOf(group));
            else if (hasReplica && group.Number > 0 && !plan.AddressesOf(group).SequenceEqual(before.AddressesOf(group.Number)))
                UpdateMembers(group.Number, groups.ForReplica(group, plan));
        }

        foreach (var shard in plan.Groups.Where(group => _awaitingPlan.Contains(group.Number) && IsNew(group.Number, plan)))
        {
            _awaitingPlan.Remove(shard.Number);
            groups.Node.AllowBootstrap(groups.NameOf(shard.Number));
        }

        if (settings.Group.LeaderZone.Length > 0)
            PreferLeaders(plan);
        if (plan.IsFounded && groups.Standby is not null)
            ReportHosted(plan.InitialShards);
    }

    /// <summary>Returns true if this node needs the answer to <see cref="Plans.ShowLoad"/> to tell which shards are new.</summary>
    public bool NeedsLoad(RegionPlan plan) => plan is { IsFounded: true, RecordsBootstraps: false } && _measured is null;

    /// <summary>Called with the answer to <see cref="Plans.ShowLoad"/>.</summary>
    public void OnLoadKnown(RegionLoad load, RegionPlan plan)
    {
        _measured = [.. load.Shards.Select(static shard => shard.Shard)];
        ApplyPlan(plan, plan);
    }

    /// <summary>Called after a heartbeat has completed or failed, and after the plan in its reply has been applied.</summary>
    public void OnHeartbeatCompleted(bool isDone, RegionPlan plan)
    {
        if (_isRegistered || _site is not null)
            return;
        _isRegistered = isDone;
        if (isDone)
            ApplyPlan(plan, plan);
        else if (!smr.HasReplica(groups.NameOf(0)))
            TryStartReplica(0, groups.ForCoordinator() with { Bootstrap = BootstrapMode.Join }, plan);
    }

    /// <summary>Starts a <see cref="ShardDataCleaner"/> for the next shard that moved away long enough ago, if there is one.</summary>
    public void StartNextCleanup(IActorContext region, RegionPlan plan)
    {
        if (groups.Addresses.Unconfirmed.Count == 0 && _orphans.StartNext(Now) is { } shard)
            region.ActorOnSameDispatcher(ShardDataCleaner.Props(groups, plan, shard, isStandby: _site is not null));
    }

    /// <summary>
    /// Erases a shard's bootstrap that this node stored before the region replaced it, so that it can join the group of the other members.
    /// </summary>
    public void DropBootstrap(IActorContext region, RegionPlan plan, int shard)
    {
        if (plan.Find(shard)?.Joining != settings.NodeName || !_orphans.TryStart(shard))
            return;
        StopReplica(shard, plan.AddressesOf(shard));
        region.ActorOnSameDispatcher(ShardDataCleaner.Props(groups, plan, shard, isUnusedBootstrap: true));
    }

    /// <summary>Lets <see cref="DiskUpkeep"/> look for work. A region in memory does not start that actor.</summary>
    public void TendDisk(IActorContext region, RegionPlan plan)
    {
        if (settings.State == AggregateStorage.Disk || !actors.Signals.IsEmpty)
            _diskUpkeep ??= DiskUpkeep.Start(region, groups, actors.Signals);
        _diskUpkeep?.Tell(new DiskUpkeep.Tick(plan));
    }

    /// <summary>Called when the cleaner has stopped. Its shard may be waiting to start on this node again.</summary>
    public void OnCleanupCompleted(bool isClean, RegionPlan plan)
    {
        _orphans.Complete(isClean, Now);
        ApplyPlan(plan, plan);
    }

    /// <summary>Follows the site's role in place of the plan, until <see cref="ReturnToPlan"/>.</summary>
    /// <param name="view">The site's role and cuts.</param>
    /// <param name="plan">The latest plan, which lists the shards that exist.</param>
    public void LeavePlan(SiteView view, RegionPlan plan)
    {
        (_site, _isRegistered) = ((view, plan), false);
        if (view.HostedShardsOf(settings.Name) is var (initialShards, numbers))
            StartHosted(initialShards, numbers);
        if (view.Role is SiteRole.Starting or SiteRole.Halted)
        {
            _orphans.Track([], Now, TimeSpan.Zero);
            return;
        }

        var placement = groups.Standby!;
        var shards = ShardsAtStandby(view, plan);
        var wanted = shards.Keys.Prepend(0).Where(placement.IsHere).ToList();

        // While the site changes its role, any replica may be needed for a majority.
        if (view.Role == SiteRole.Standby)
        {
            foreach (var (number, members) in _running.ToList())
            {
                if (!wanted.Contains(number))
                    StopReplica(number, placement.AddressesOf(number));
                else if (!members.SequenceEqual(placement.MembersOf(number)))
                    UpdateMembers(number, groups.ForStandby(number));
            }
        }

        foreach (var number in wanted.Where(number => !_running.ContainsKey(number) && number != _orphans.Current))
        {
            var outline = new RegionPlan { FoundedWith = shards.GetValueOrDefault(number), Slices = [.. shards.Keys] };
            TryStartReplica(number, groups.ForStandby(number), outline);
        }

        if (shards.Count > 0)
            ReportHosted(shards.Values.First());
        TrackUnplacedCopies(view);
    }

    /// <summary>Follows the plan again.</summary>
    /// <param name="before">The plan with the standby's placement.</param>
    /// <param name="plan">The plan, which lists this site's nodes.</param>
    public void ReturnToPlan(RegionPlan before, RegionPlan plan)
    {
        _site = null;
        foreach (var number in _running.Keys.Where(number => number > 0 && plan.Find(number) is null).ToList())
            StopReplica(number, groups.Standby!.AddressesOf(number));
        ApplyPlan(before, plan);
    }

    /// <summary>
    /// Tells the local replicas which members may get leadership for <c>leader-zone</c>. None may while moves are paused.
    /// </summary>
    private void PreferLeaders(RegionPlan plan)
    {
        var preferred = LeaderBalancer.WithinZone(plan, settings.Group.LeaderZone);
        foreach (var group in plan.Groups.Where(group => smr.HasReplica(groups.NameOf(group.Number))))
        {
            var excluded = group.Members.Where(member => plan.IsHeld || group.IsMoving || plan.Find(member) is { IsLeaving: true });
            groups.Node.PreferLeader(groups.NameOf(group.Number), preferred.GetValueOrDefault(group.Number), excluded);
        }
    }

    /// <summary>
    /// Warns of a member list with a single node. A longer list bootstraps a second region only if all its seed nodes have lost their
    /// storage.
    /// </summary>
    private void WarnOfSingleSeedNode(RegionPlan before, RegionPlan plan)
    {
        if (settings.Members is [var only] && only.Name == settings.NodeName && before.AddressesOf(0).Count <= 1
            && plan.Find(0) is { Members.Count: > 1 } coordinator)
        {
            smr.System.Log.Warning(
                "Region {0}: the member list contains only this node. If it starts with empty storage, it would bootstrap a second region. "
                + "List the current members of group 0: {1}.",
                settings.Name, string.Join(", ", coordinator.Members));
        }
    }

    /// <summary>
    /// Returns true if a shard has never been bootstrapped. A plan from before this node's first heartbeat may come from a lagging replica,
    /// and lack the record.
    /// </summary>
    private bool IsNew(int number, RegionPlan plan) => _isRegistered && plan.Find(number) is { } shard
        && !BootstrapRecords.HasExisted(plan, shard) && (plan.RecordsBootstraps || _measured?.Contains(number) == false);

    /// <summary>Returns true if a new shard's replica must start again, because it waits for other members than the plan lists.</summary>
    private bool HasOtherFounders(RegionGroup shard, RegionPlan plan) =>
        shard.Number > 0 && settings.Group.FollowCluster && BootstrapRecords.AwaitsRecord(plan, shard)
        && _running.TryGetValue(shard.Number, out var members) && members.Any(member => !shard.Members.Contains(member.Name));

    private void TryStartReplica(int number, GroupSettings replica, RegionPlan plan)
    {
        try
        {
            // A replica that has data must start even while group 0 has no leader.
            var awaitsPlan = number > 0 && replica.Bootstrap == BootstrapMode.New && !IsNew(number, plan);
            StartReplica(number, replica with { AwaitsPlan = awaitsPlan }, plan);
            if (awaitsPlan)
                _awaitingPlan.Add(number);
        }
        catch (ConfigurationException invalid)
        {
            // The other shards continue. The start is retried when the plan changes.
            smr.System.Log.Error(invalid, "Region {0}: group {1} cannot start on this node: {2}", settings.Name, number, invalid.Message);
        }
    }

    private void StartReplica(int number, GroupSettings replica, RegionPlan plan)
    {
        groups.Proxy(number, [.. replica.Members.Select(static member => member.Address)]);
        if (number == 0)
            groups.Node.StartReplica(replica, groups.CoordinatorProps(), ReplicaMoveExecutor.Props(groups));
        else
            groups.Node.StartReplica(_restore.Apply(replica, plan, number), actors.Machine(number, plan), actors.Effects);
        _running[number] = replica.Members;
    }

    private void StopReplica(int number, IReadOnlyList<string> addresses)
    {
        groups.Node.StopReplica(groups.NameOf(number), addresses);
        _running.Remove(number);
        _awaitingPlan.Remove(number);
    }

    private void UpdateMembers(int number, GroupSettings replica)
    {
        groups.Node.UpdateMembers(replica);
        _running[number] = replica.Members;
    }

    private void ReportHosted(int initialShards) => groups.Node.ReportHosted(initialShards, [.. _running.Keys.Order()]);

    /// <summary>Starts the replicas that ran before a restart, so that a promotion or switch-over finds their data.</summary>
    private void StartHosted(int initialShards, IReadOnlyList<int> numbers)
    {
        var outline = new RegionPlan { FoundedWith = initialShards, Slices = numbers };
        foreach (var number in numbers.Where(number => !_running.ContainsKey(number) && number != _orphans.Current))
            TryStartReplica(number, groups.ForStandby(number), outline);
    }

    /// <summary>
    /// Returns the shards of the cuts and of the plan, each with the region's initial number of shards. A node may lack either source,
    /// after a restart or in a new role.
    /// </summary>
    private SortedDictionary<int, int> ShardsAtStandby(SiteView view, RegionPlan plan)
    {
        var shards = new SortedDictionary<int, int>();
        foreach (var shard in RestoredPlan.ShardsOf(plan).Where(shard => !shard.IsUnused || !view.HasCopies))
            shards[shard.Number] = plan.InitialShards;
        foreach (var (name, json) in view.GroupsToCopyOf(settings.Name))
        {
            if (groups.NumberOf(name) is { } number and > 0 && !shards.ContainsKey(number))
                shards[number] = JsonSerializer.Deserialize<ShardParameters>(json, ReflectedJson.Options)!.InitialShards;
        }

        return shards;
    }

    /// <summary>
    /// Schedules the erasure of the shards that this node may have hosted as a primary, once the standby has them on other nodes. Data that
    /// the operator has discarded is erased soon, because it would keep the node from joining the shard again.
    /// </summary>
    private void TrackUnplacedCopies(SiteView view)
    {
        _orphans.Track(
            [.. view.CopiedGroupsOf(settings.Name).Select(name => groups.NumberOf(name) ?? 0)
                .Where(number => number > 0 && !groups.Standby!.IsHere(number))],
            Now,
            view.IsRejoined && settings.BeaconInterval < settings.EraseAfter ? settings.BeaconInterval : settings.EraseAfter);
    }
}
