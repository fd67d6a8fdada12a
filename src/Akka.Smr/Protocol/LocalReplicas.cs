using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol;

/// <summary>A replica's report to its node.</summary>
/// <param name="Part">Its group, or the region of that.</param>
/// <param name="State">The content of its storage.</param>
/// <param name="Members">The addresses of the voters if the replica is a member, or of the expected members if it has no data.</param>
/// <param name="IsAdmitted">
/// True for a member that a leader has added, and for a member or a standby's copy that was read from storage. A bootstrap alone admits no
/// member, because nodes that have lost their storage can make one among themselves.
/// </param>
/// <param name="HasLeader">Returns true while the replica knows a leader, or needs none.</param>
internal sealed record LocalReplica(
    RestoreTarget Part, PartState State, IReadOnlyList<string> Members, bool IsAdmitted, Func<bool> HasLeader)
{
    /// <summary>The commit quorum of the voters. Zero stands for a majority.</summary>
    public int CommitQuorum { get; init; }

    public bool IsWitness { get; init; }

    /// <summary>Explains for which nodes a replica with empty storage waits; null if it does not.</summary>
    public string? Wait { get; init; }

    /// <summary>Returns the replica's current fault.</summary>
    public Func<ReplicaFault> Fault { get; init; } = static () => ReplicaFault.None;

    /// <summary>Returns the reason for which the replica serves nothing; null if it has no fault.</summary>
    public Func<Outage?> FindOutage { get; init; } = static () => null;

    /// <summary>Returns the index of the last entry in the replica's log.</summary>
    public Func<long> LastLogIndex { get; init; } = static () => 0;

    /// <summary>Returns true while the replica has a fault that another process may not have on the same storage.</summary>
    public bool HasProcessFault() => Fault() is ReplicaFault.Quarantined or ReplicaFault.MachineFailed or ReplicaFault.InvariantBroken
        or ReplicaFault.Diverged or ReplicaFault.HandlerStuck;
}

/// <summary>The latest reports of a node's replicas. Thread-safe.</summary>
internal sealed class LocalReplicas : IExtension
{
    private readonly ConcurrentDictionary<string, LocalReplica> _replicas = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<RestoreTarget, bool> _awaitsNodes = new();

    /// <summary>The reports, in no particular order.</summary>
    public IEnumerable<LocalReplica> All => _replicas.Select(static entry => entry.Value).Select(replica =>
        _awaitsNodes.GetValueOrDefault(replica.Part) ? replica with { State = PartState.Empty, IsAdmitted = false } : replica);

    /// <summary>True if the node's storage holds an admitted member of any group; see <see cref="LocalReplica.IsAdmitted"/>.</summary>
    public bool HasAdmittedMember => All.Any(static replica => replica.IsAdmitted);

    /// <summary>True if all replicas know what their storage holds.</summary>
    public bool HaveReadStorage => All.All(static replica => replica.State != PartState.Unknown);

    /// <summary>The sorted addresses of the voters of all groups of which this node is a member.</summary>
    public IEnumerable<string> Voters => All.Where(static replica => replica.State == PartState.Data)
        .SelectMany(static replica => replica.Members).Distinct().Order(StringComparer.Ordinal);

    /// <summary>The reports for the groups of which this node is a member, by the groups' names.</summary>
    public IEnumerable<KeyValuePair<string, LocalReplica>> Members =>
        _replicas.Where(static one => one.Value is { State: PartState.Data, Members.Count: > 0 });

    public static LocalReplicas Of(ActorSystem system) => PerSystem.Get(system, static _ => new LocalReplicas());

    /// <summary>Returns true if this node's replica of a group knows its voters, or has yet to read its storage.</summary>
    public bool MayKnowVoters(string group) =>
        _replicas.GetValueOrDefault(group) is { State: PartState.Unknown } or { State: PartState.Data, Members.Count: > 0 };

    /// <inheritdoc cref="LocalReplica.Wait" />
    public string? WaitOf(string group) => _replicas.GetValueOrDefault(group)?.Wait;

    /// <summary>Returns true if a group's replica has a <see cref="LocalReplica.HasProcessFault"/>, or those of all shards have.</summary>
    /// <param name="group">A group, or a region's coordinator group.</param>
    public bool HaveFailed(string group)
    {
        if (_replicas.GetValueOrDefault(group) is not { } own)
            return false;
        var shards = _replicas.Where(other => other.Key != group && other.Value.Part == own.Part).ToList();
        return own.HasProcessFault() || (shards.Count > 0 && shards.TrueForAll(static shard => shard.Value.HasProcessFault()));
    }

    /// <summary>Returns true if the state machine of a group's replica has failed, or that of any shard.</summary>
    /// <param name="group">A group, or a region's coordinator group.</param>
    public bool HasFailedMachine(string group) => _replicas.GetValueOrDefault(group) is { } own
        && _replicas.Any(other => other.Value.Part == own.Part && other.Value.Fault() == ReplicaFault.MachineFailed);

    /// <summary>Returns the sorted names of the groups of this node's replicas, for one group or region.</summary>
    public List<string> GroupsOf(RestoreTarget part) =>
        [.. _replicas.Where(one => one.Value.Part == part).Select(static one => one.Key).Order(StringComparer.Ordinal)];

    /// <summary>Returns true if a group's replica knows a leader, and so do those of all shards.</summary>
    /// <param name="group">A group, or a region's coordinator group.</param>
    public bool HaveLeaders(string group) =>
        _replicas.GetValueOrDefault(group) is { } own && _replicas.All(other => other.Value.Part != own.Part || other.Value.HasLeader());

    public void Set(string group, LocalReplica replica) => _replicas[group] = replica;

    public void Remove(string group) => _replicas.TryRemove(group, out _);

    /// <summary>Records whether a region still waits for its first nodes. Its coordinator group then counts as empty.</summary>
    public void SetAwaitsNodes(string region, bool awaits) => _awaitsNodes[new RestoreTarget(region, IsRegion: true)] = awaits;
}
