using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Clients;

/// <summary>
/// The routing state of a <see cref="GroupProxy"/>: the addresses of the group's replicas, the replica on this node, and the leader.
/// </summary>
internal sealed class ProxyRouting
{
    /// <summary>The default limit on unanswered batches of queries. A replica does not join them, so more would only be smaller.</summary>
    public const int DefaultQueryBatches = 2;

    // After a node is lost, the member addresses are polled more often for this long.
    private static readonly TimeSpan FastPollingPeriod = TimeSpan.FromMinutes(1);

    private readonly GroupSettings _settings;
    private readonly ExtendedActorSystem _system;
    private readonly IActorRef _proxy;
    private readonly NearbyReplicas _nearby;
    private readonly bool _isWitness;
    private IActorRef? _localReplica;

    // The nodes of the cluster, held back until the local replica has reported whether it is a member.
    private IReadOnlyList<string>? _clusterNodes;

    // The nodes of the cluster, if the group's members follow it.
    private IReadOnlyList<string> _followedNodes = [];
    private long _leaderTerm;
    private TimeSpan _pollMembersAt;
    private TimeSpan _pollFastUntil;

    public ProxyRouting(GroupSettings settings, IActorContext proxy, IActorRef? localReplica, Func<string, IActorRef?> resolve)
    {
        _settings = settings;
        _system = (ExtendedActorSystem)proxy.System;
        _proxy = proxy.Self;
        Replicas = new ReplicaRefs(resolve);
        Finder = Locate(localReplica, settings.Members.Select(member => member.Address));
        _nearby = new NearbyReplicas(settings, address => Replicas.At(address)?.Tell(new DescribeGroup(settings.Name), _proxy));
        _isWitness = settings.OwnEntry is { IsWitness: true };
        IsOutsideRegions = localReplica is not null && settings.Region.Length == 0;
    }

    /// <summary>True if the group is known to belong to no region. A proxy that starts without a replica may be that of a shard.</summary>
    public bool IsOutsideRegions { get; }

    /// <summary>The address of this node if it has a replica, otherwise null.</summary>
    public string? LocalAddress { get; private set; }

    /// <summary>The refs of the replicas, by address.</summary>
    public ReplicaRefs Replicas { get; }

    /// <summary>The search for the leader.</summary>
    public LeaderFinder Finder { get; private set; }

    /// <summary>The name of the last known leader, which rejections report.</summary>
    public string? LeaderName { get; private set; }

    /// <summary>True if the local replica will announce the leader, and no leader has been announced yet.</summary>
    public bool AwaitsFirstLeader => _localReplica is not null && _leaderTerm == 0;

    /// <summary>Subscribes the proxy to leader changes at the local replica, if there is one.</summary>
    public void SubscribeToLeaders() => _localReplica?.Tell(WatchLeaders.Instance, _proxy);

    /// <summary>
    /// The address for the next batch of a queue. Queries go to the local replica unless it has just failed to serve one. The next choice
    /// is a replica in this zone if the queries allow it, and then the leader.
    /// </summary>
    public string? TargetOf(RequestQueue queue, TimeSpan now) =>
        queue is CommandQueue ? Finder.Target : NearestFor(queue, now) ?? Finder.Target;

    /// <summary>The replica on this node or in this zone for a queue of queries; null if there is none.</summary>
    public string? NearestFor(RequestQueue queue, TimeSpan now)
    {
        var local = now >= queue.BypassLocalUntil ? LocalAddress : null;
        return queue.PrefersNearby && (local is null || _isWitness)
            ? _nearby.Choose(Finder.Candidates, now, queue.WaitsForBound) ?? local
            : local;
    }

    /// <summary>The follower on this node or in this zone that may answer the commands for a leader; null if there is none.</summary>
    public string? ReplierFor(string leader, TimeSpan now)
    {
        if (!_settings.FollowerReplies)
            return null;
        var nearest = LocalAddress is null || _isWitness ? _nearby.Choose(Finder.Candidates, now) : LocalAddress;
        return nearest == leader ? null : nearest;
    }

    /// <summary>All addresses for a read that tries one replica after another: this node's, those in this zone, and the rest.</summary>
    public IReadOnlyList<string> NearestFirst(TimeSpan now)
    {
        if (LocalAddress is null || _isWitness)
            _nearby.Choose(Finder.Candidates, now);
        return _nearby.Addresses.Count == 0
            ? Finder.Candidates
            : [.. Finder.Candidates.OrderBy(address => address == LocalAddress ? 0 : IsNearby(address) ? 1 : 2)];
    }

    /// <summary>Returns a long poll with the replicas to try.</summary>
    public LongPollRequest Route(LongPollRequest request, TimeSpan now) => request with
    {
        Replicas = [.. NearestFirst(now).Select(address => (address, Replicas.At(address)))],
        Nearby = [.. _nearby.Addresses],
        IsOutsideRegions = IsOutsideRegions,
    };

    /// <summary>Handles a batch that has timed out or was refused, if it went to a replica in this zone.</summary>
    public void OnBatchFailed(InflightBatch batch, TimeSpan now)
    {
        if (batch.Queue.WaitsForBound)
            _nearby.OnLagging(batch.Target, now);
        else if (batch.Queue.PrefersNearby)
            _nearby.Drop(batch.Target);
    }

    /// <summary>Stops preferring a replica in this zone until it answers again.</summary>
    public void OnSilent(string address) => _nearby.Drop(address);

    /// <summary>The limit on unanswered batches. A replica that is not known to serve requests gets one at a time.</summary>
    public int MaxInflightBatches(RequestQueue queue, string target)
    {
        if (!Finder.IsConfirmed && target != LocalAddress && !IsNearby(target))
            return 1;
        var isDefault = _settings.MaxInflightBatches == GroupSettings.DefaultMaxInflightBatches;
        return isDefault && queue.Consistency is not null ? DefaultQueryBatches : _settings.MaxInflightBatches;
    }

    /// <summary>The addresses to try for an admin request. A known leader comes first if other replicas would only redirect.</summary>
    public AdministrationRoute RouteOf(AdministrationRequest request)
    {
        if (request.At is { } only)
            return new([only], Finder.Candidates);
        var usual = LocalAddress is null ? Finder.Candidates : [LocalAddress];
        return new(
            request.IsForLeader && Finder is { IsConfirmed: true, Target: { } leader } ? [leader, .. usual] : usual, Finder.Candidates);
    }

    /// <summary>Sends a message to every known replica.</summary>
    public void Broadcast(ISmrMessage message)
    {
        var withoutPlugin = ClusterObservations.Of(_system).WithoutPlugin;
        foreach (var address in Finder.Candidates)
        {
            if (Replicas.At(address) is { } replica && !withoutPlugin.Contains(replica.Path.Address))
                MessageBatcher.Of(_system).Tell(replica, message, _proxy);
        }
    }

    /// <summary>Records the leader's name, if a reply has one.</summary>
    public void UpdateLeaderName(string? name) => LeaderName = name ?? LeaderName;

    /// <summary>Routes to the leader of a later term. Returns false for an outdated notification or one about another group.</summary>
    public bool OnLeaderKnown(LeaderKnown known)
    {
        if (known.Group != _settings.Name || known.Term <= _leaderTerm)
            return false;
        _leaderTerm = known.Term;
        UpdateLeaderName(known.LeaderName);
        Finder.OnLeaderElected(known.Leader);
        return true;
    }

    /// <summary>
    /// Takes the cluster's nodes as candidates while no leader is confirmed. A member knows where its group is, and must not be led to
    /// another group of the same name. The local replica may not be a member, so it is asked first.
    /// </summary>
    /// <returns>Whether candidates were added, which should be asked for a description at once.</returns>
    public bool OnNodesKnown(NodesKnown known)
    {
        // All members that an idle proxy knows may be replaced before its next request.
        var followsRegion = _settings is { Region.Length: > 0, FollowCluster: true } && _localReplica is null;
        if (followsRegion || (_settings.Region.Length == 0 && FollowsNodes(known.Addresses)))
        {
            _followedNodes = known.Addresses;
            if (_localReplica is null)
            {
                Finder.Follow(_followedNodes);
                return true;
            }
        }

        if (Finder.IsConfirmed)
            return false;
        _clusterNodes = known.Addresses;
        if (_localReplica is null)
            return AddClusterNodes(members: []);
        _localReplica.Tell(new DescribeGroup(_settings.Name), _proxy);
        return false;
    }

    /// <summary>Takes the addresses of the members and the leader from a description.</summary>
    /// <returns>Whether cluster nodes were added as candidates, which should be asked for a description at once.</returns>
    public bool OnDescribed(GroupDescription description, IActorRef sender, TimeSpan now)
    {
        // The question may have been sent before the address was excluded.
        if (Finder.Excluded.Contains(sender.Path.Address.ToString()))
            return false;

        // A replica that may lag is asked until the leader answers. Its hints would keep queries going to an unreachable leader.
        if (description.Addresses.Count > 0 || description.Leader is not null)
            Finder.UpdateMembers(description.Addresses, description.MayLag ? null : description.Leader);
        if (_settings.Zone.Length > 0 && Finder.Candidates.FirstOrDefault(
            address => address != LocalAddress && sender.Path.Equals(Replicas.At(address)?.Path)) is { } from)
            _nearby.OnDescribed(from, description.Zone);
        SchedulePoll(now);
        return sender.Equals(_localReplica) && AddClusterNodes(description.Addresses);
    }

    /// <summary>
    /// Handles the start or stop of the local replica. Requests continue: a stopping replica answers what it was sent, or the proxy
    /// retries it.
    /// </summary>
    public void OnReplicaMoved(ReplicaMoved moved)
    {
        var leader = Finder is { IsConfirmed: true, Target: { } target } ? target : null;
        var excluded = Finder.Excluded;
        Finder = Locate(moved.Replica, moved.Addresses);
        Exclude(excluded);
        if (leader is not null)
            Finder.OnLeaderHint(leader);
        SubscribeToLeaders();
    }

    /// <summary>Handles <see cref="LocalMembership"/>. Returns false if it changes nothing.</summary>
    public bool OnLocalMembership(IActorRef replica, bool isInUse)
    {
        if (isInUse == (_localReplica is not null))
            return false;
        List<string> others = [.. Finder.Candidates.Where(address => address != LocalAddress)];
        OnReplicaMoved(new ReplicaMoved(isInUse ? replica : null, []));
        Finder.UpdateMembers(others, leader: null);
        if (!isInUse)
            Finder.Follow(_followedNodes);
        return true;
    }

    /// <summary>Handles <see cref="AddressesExcluded"/>.</summary>
    public void Exclude(IReadOnlyList<string> addresses)
    {
        if (addresses.SequenceEqual(Finder.Excluded))
            return;
        Finder.Exclude(addresses);
        _localReplica?.Tell(new AddressesExcluded(addresses), _proxy);
    }

    /// <summary>Polls more often after the loss of a member's node. It may return at another address, and others may follow.</summary>
    public void OnConnectionLost(string node, TimeSpan now)
    {
        _nearby.Drop(node);
        if (Finder.Candidates.Contains(node))
            (_pollMembersAt, _pollFastUntil) = (now, now + FastPollingPeriod);
    }

    /// <summary>
    /// Asks the leader for the member addresses if that is due. All other members can move while one leader stays. A proxy without a
    /// local replica that did not poll would then know no valid address once that leader is lost.
    /// </summary>
    public void PollMembers(string leader, TimeSpan now)
    {
        if (_localReplica is not null || now < _pollMembersAt)
            return;
        SchedulePoll(now);
        Replicas.At(leader)?.Tell(new DescribeGroup(_settings.Name), _proxy);
    }

    /// <summary>A node that has only a proxy need not have the setting. It follows once all replicas that it knows have left.</summary>
    private bool FollowsNodes(IReadOnlyList<string> nodes)
    {
        var hasLostAll = Finder.IsConfirmed && nodes.Count > 0 && !Finder.Candidates.Intersect(nodes).Any();
        return _settings.FollowMode == FollowMode.Moves || (_localReplica is null && (hasLostAll || _followedNodes.Count > 0));
    }

    private bool IsNearby(string address) => _nearby.Addresses.Contains(address);

    private void SchedulePoll(TimeSpan now) => _pollMembersAt = now + (_settings.RetryInterval * (now < _pollFastUntil ? 1 : 8));

    private bool AddClusterNodes(IReadOnlyList<string> members)
    {
        if (_clusterNodes is not { } nodes)
            return false;
        _clusterNodes = null;
        if (members.Contains(LocalAddress))
            return false;
        Finder.UpdateMembers(nodes, leader: null);
        return true;
    }

    private LeaderFinder Locate(IActorRef? localReplica, IEnumerable<string> addresses)
    {
        var own = localReplica is null ? null : _system.Provider.DefaultAddress.ToString();
        (_localReplica, LocalAddress) = (localReplica, own);
        Replicas.SetLocal(own, localReplica);
        return new LeaderFinder(addresses, own);
    }
}
