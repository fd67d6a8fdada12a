using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Node.Rollouts;

/// <summary>
/// Applies the <see cref="RolloutRules"/> for readiness checks and the cluster's backups, so that neither waits for a group or region that
/// itself waits for a rolling update. It also holds the <see cref="ReadinessGate"/> of each that follows the cluster. Thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class Rollout(Smr smr)
{
    // A node is down during most of an update, and a probe or an archive cannot wait long for it.
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MinStartTime = TimeSpan.FromSeconds(5);

    private readonly TimeSpan _startedAt = smr.System.Scheduler.MonotonicClock;

    // The groups for which this node has served as a proxy. A member that goes down later does not make it unready.
    private readonly ConcurrentDictionary<RestoreTarget, bool> _forwarded = new();

    private readonly ConcurrentDictionary<RestoreTarget, ReadinessGate> _gates = new();

    // The readiness checks of all groups share the survey that is in progress.
    private volatile Task<Dictionary<string, NodeInventory>>? _shared;

    private volatile MembersWithoutPlugin _withoutPlugin = MembersWithoutPlugin.None;

    /// <inheritdoc cref="NodeInventory.IsStarting" />
    public bool IsStarting =>
        Uptime < MinStartTime || (Uptime < SmrGuardian.StartExpectedWithin && ClusterInventory.LacksConfigured(smr));

    private TimeSpan Uptime => smr.System.Scheduler.MonotonicClock - _startedAt;

    private string OwnAddress => smr.System.Provider.DefaultAddress.ToString();

    /// <summary>Returns the groups and regions that a backup of the cluster leaves out. It asks no node if it knows all leaders.</summary>
    /// <param name="awaitsSlowNodes">True to leave nothing out until the silent nodes have had the time of a full survey.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<HashSet<RestoreTarget>> FindUndeployed(bool awaitsSlowNodes, CancellationToken cancellationToken) =>
        ClusterInventory.PartsOf(smr).TrueForAll(static part => part.HasLeader) && !ClusterInventory.NotStarted(smr, []).Any()
        && smr.BackupRegions.Values.All(region => smr.HasReplica(region.Coordinator.Group))
            ? []
            : await SurveyUndeployed(awaitsSlowNodes, cancellationToken).ConfigureAwait(false);

    /// <summary>Like <see cref="FindUndeployed"/>, but always asks. A group may lack a majority without this node's knowledge.</summary>
    public async Task<HashSet<RestoreTarget>> SurveyUndeployed(bool awaitsSlowNodes, CancellationToken cancellationToken)
    {
        var undeployed = await Within(SurveyTimeout).ConfigureAwait(false);
        return awaitsSlowNodes && undeployed.Count > 0 ? await Within(InventorySurvey.Timeout).ConfigureAwait(false) : undeployed;

        async Task<HashSet<RestoreTarget>> Within(TimeSpan timeout)
        {
            var nodes = await Survey(timeout, reportsMissingPlugin: false, cancellationToken).ConfigureAwait(false);
            return new RolloutRules(nodes) { PlannedMembersOf = PlannedMembersOf }.FindUndeployed();
        }
    }

    /// <inheritdoc cref="RolloutRules.PlannedMembersOf" />
    public IEnumerable<IReadOnlyList<string>> PlannedMembersOf(RestoreTarget part) =>
        part.IsRegion && smr.BackupRegions.GetValueOrDefault(part.Name) is { } region ? region.PlannedMembers : [];

    /// <summary>Adds this node's own answer to those of a survey.</summary>
    public Dictionary<string, NodeInventory> WithOwn(Dictionary<Address, NodeInventory?> replies)
    {
        var nodes = replies.Where(static node => node.Value is not null)
            .ToDictionary(static node => node.Key.ToString(), static node => node.Value!);
        nodes[OwnAddress] = ClusterInventory.Describe(smr, new GetInventory(0));
        return nodes;
    }

    /// <summary>Withholds this node's first readiness for a group or region that follows the cluster.</summary>
    public void AddGate(RestoreTarget part, GroupSettings settings, int size, Func<PlannedVoters?>? plan = null) =>
        _gates.GetOrAdd(part, _ => new ReadinessGate(smr, part, settings, size, plan));

    public bool HasGate(RestoreTarget part) => _gates.ContainsKey(part);

    /// <summary>Returns the verdict on this node's first readiness. A node that can run no replica of the group or region passes.</summary>
    public Task<ReadinessVerdict> CheckGate(string name, bool isRegion, CancellationToken cancellationToken) =>
        _gates.GetValueOrDefault(new RestoreTarget(name, isRegion))?.Check(cancellationToken) ?? Task.FromResult(ReadinessVerdict.Passed);

    /// <summary>Returns the reason why a fault of a group or region keeps this process unready; null for none.</summary>
    public string? FindFailure(string name, bool isRegion) => FailedReplicas.Of(smr.System).Describe(new RestoreTarget(name, isRegion));

    /// <inheritdoc cref="ReadinessRules.MayLoseVoter(ReadinessFacts)" />
    public Task<bool> MayLoseVoter(RestoreTarget part) =>
        FailedReplicas.Of(smr.System).IsEmpty && _gates.TryGetValue(part, out var gate) ? gate.MayLoseVoter() : Task.FromResult(false);

    /// <inheritdoc cref="Smr.FindRolloutObstacle" />
    public async Task<string?> FindObstacle(CancellationToken cancellationToken)
    {
        var gates = _gates.OrderBy(static gate => gate.Key.Name, StringComparer.Ordinal).ThenBy(static gate => gate.Key.IsRegion);
        var verdicts = await Task.WhenAll(gates.Select(gate => gate.Value.Check(cancellationToken))).ConfigureAwait(false);
        return FailedReplicas.Of(smr.System).Describe() ?? Array.Find(verdicts, static one => one.Step == ReadinessStep.Wait)?.Reason;
    }

    /// <summary>
    /// Finds another node that runs a member of a group, or of its region, and prefers one that knows a leader. A spare's own replica
    /// knows no members. Returns null if no such node answers.
    /// </summary>
    public async Task<(string Address, bool HasLeader)?> FindMemberNode(string group, CancellationToken cancellationToken)
    {
        var part = smr.Names.RegionOf(group) is { } region ? new RestoreTarget(region, IsRegion: true) : new(group, IsRegion: false);
        var members = (await SharedSurvey(cancellationToken).ConfigureAwait(false))
            .Where(node => node.Key != OwnAddress && node.Value.Find(part) is { State: PartState.Data })
            .Select(node => (Address: node.Key, node.Value.Find(part)!.HasLeader))
            .OrderByDescending(static node => node.HasLeader).ThenBy(static node => node.Address, StringComparer.Ordinal).ToList();
        return members.Count > 0 ? members[0] : null;
    }

    /// <summary>Returns the reason why this node is ready although a group or region fails its check; null if it is not ready.</summary>
    public async Task<string?> FindExemption(string name, bool isRegion, CancellationToken cancellationToken)
    {
        var nodes = await SharedSurvey(cancellationToken).ConfigureAwait(false);
        var (part, own) = (new RestoreTarget(name, isRegion), nodes[OwnAddress]);
        var rules = new RolloutRules(nodes) { WithoutPlugin = _withoutPlugin.Addresses, PlannedMembersOf = PlannedMembersOf };

        // No member waits for a client, and a client of only this group has nothing else to serve.
        if (own.StateOf(part) is PartState.Absent or PartState.Unknown || own.Parts is [{ State: PartState.Proxy }])
            return null;
        var isProxy = !HasGate(part) && rules.ServesAsProxy(part, OwnAddress, _forwarded.ContainsKey(part));
        if (isProxy)
            _forwarded[part] = true;
        return rules.StageOf(part) switch
        {
            RolloutStage.New => $"{name} is new, and starts when all its listed members run a release that has it.",
            RolloutStage.Partial => $"{name} has no majority, because some of its members run a release without it.",
            _ when isProxy => $"This node is no member of {name}, and forwards its requests. To make it one, use smr members add.",
            _ when rules.MayAwaitUnlistedMembers(part) =>
                $"No member of {name} is running, and nodes with its role run a release without it. Unless an update is adding or "
                + "removing it, start its members, and give it a role that only its nodes have.",
            _ => null,
        };
    }

    private Task<Dictionary<string, NodeInventory>> SharedSurvey(CancellationToken cancellationToken) =>
        (_shared is { IsCompleted: false } running ? running : _shared = SurveyForReadiness()).WaitAsync(cancellationToken);

    private async Task<Dictionary<string, NodeInventory>> SurveyForReadiness()
    {
        var nodes = await Survey(SurveyTimeout, reportsMissingPlugin: true, CancellationToken.None).ConfigureAwait(false);
        _withoutPlugin = _withoutPlugin.After(nodes, Uptime);
        return nodes;
    }

    /// <summary>A backup must not take a member that is about to start Akka.Smr for one without groups.</summary>
    private async Task<Dictionary<string, NodeInventory>> Survey(TimeSpan timeout, bool reportsMissingPlugin, CancellationToken cancellation)
    {
        var members = ClusterInventory.PartsOf(smr).SelectMany(static part => part.Members)
            .Concat(smr.BackupRegions.Values.SelectMany(static region => region.PlannedMembers)).SelectMany(static addresses => addresses);
        return WithOwn(await ClusterInventory.Survey(smr, members, timeout, reportsMissingPlugin, cancellation).ConfigureAwait(false));
    }
}
