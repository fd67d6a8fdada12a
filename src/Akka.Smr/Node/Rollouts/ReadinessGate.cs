using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Model;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Node.Rollouts;

/// <summary>This node's plan of a region, as far as its first readiness depends on it.</summary>
/// <param name="Groups">Each group in use, with the number of voters that it should have and the addresses of its replicas.</param>
/// <param name="WasMemberAtStart">True if this node was a member of a group in the first plan that it followed.</param>
[ExtensionApi]
internal sealed record PlannedVoters(IReadOnlyList<(string Name, int Size, IReadOnlyList<string> Addresses)> Groups, bool WasMemberAtStart);

/// <summary>
/// Collects the facts for the <see cref="ReadinessRules"/> about one group or region that follows the cluster, until this node has passed.
/// Thread-safe.
/// </summary>
internal sealed class ReadinessGate
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Smr _smr;
    private readonly Cluster.Cluster _cluster;
    private readonly RestoreTarget _part;
    private readonly ReadinessFacts _settings;
    private readonly string _role;
    private readonly Func<PlannedVoters?>? _plan;

    // The time at which this node came up; negative until then.
    private long _upAtTicks = -1;

    // The time at which a survey first showed a failed node; negative until then.
    private long _failureSeenAtTicks = -1;
    private volatile bool _wasExcused;

    // Concurrent checks share the survey that is in progress. It outlasts a check that is cancelled, so a slow one still counts.
    private volatile Task<ReadinessVerdict>? _latest;

    /// <summary>Creates the gate, which counts <c>ready-after</c> from now at the earliest.</summary>
    /// <param name="smr">The node.</param>
    /// <param name="part">The group or region.</param>
    /// <param name="settings">The settings of the group, or of the region's coordinator group.</param>
    /// <param name="size">The number of nodes that are to run replicas.</param>
    /// <param name="plan">Returns a region's plan, or null before it has one; null for a group.</param>
    public ReadinessGate(Smr smr, RestoreTarget part, GroupSettings settings, int size, Func<PlannedVoters?>? plan)
    {
        _smr = smr;
        _part = part;
        _role = settings.Role;
        _plan = plan;
        _cluster = Cluster.Cluster.Get(smr.System);
        _settings = new ReadinessFacts(part.Name, size, _cluster.SelfAddress.ToString()) { ReadyAfter = settings.ReadyAfter };
        _cluster.RegisterOnMemberUp(() => Volatile.Write(ref _upAtTicks, smr.System.Scheduler.MonotonicClock.Ticks));
    }

    /// <summary>Returns the current verdict. Once the node has passed, it always does.</summary>
    public Task<ReadinessVerdict> Check(CancellationToken cancellationToken)
    {
        var latest = _latest;
        var isFinal = latest is { IsCompletedSuccessfully: true } && latest.Result.Step == ReadinessStep.Passed;
        if (latest is null || (latest.IsCompleted && !isFinal))
            _latest = latest = Judge();
        return latest.WaitAsync(cancellationToken);
    }

    /// <inheritdoc cref="ReadinessRules.MayLoseVoter(ReadinessFacts)" />
    public async Task<bool> MayLoseVoter() => ReadinessRules.MayLoseVoter(await Survey(_settings).ConfigureAwait(false));

    private async Task<ReadinessVerdict> Judge()
    {
        var facts = _settings with { UpFor = Since(Volatile.Read(ref _upAtTicks)) };
        try
        {
            if (ReadinessRules.FindDelay(facts) is null)
                facts = await Survey(facts).ConfigureAwait(false);
            if (ReadinessRules.ShowsFailure(facts))
                Interlocked.CompareExchange(ref _failureSeenAtTicks, _smr.System.Scheduler.MonotonicClock.Ticks, -1);
            var verdict = ReadinessRules.Decide(facts with { FailureSeenFor = Since(Volatile.Read(ref _failureSeenAtTicks)) });
            if (verdict.Step == ReadinessStep.Excused)
                _wasExcused = true;
            var move = FollowReports.Of(_smr.System).Find(_part.Name)?.Move ?? _smr.Outages.JoinProblem;
            return verdict.Step == ReadinessStep.Passed || move is null ? verdict : verdict with { Reason = $"{verdict.Reason} {move}" };
        }
        catch (SmrRejectedException)
        {
            return new ReadinessVerdict(ReadinessStep.Wait, "This node is stopping.");
        }
    }

    private TimeSpan? Since(long ticks) => ticks < 0 ? null : _smr.System.Scheduler.MonotonicClock - new TimeSpan(ticks);

    private async Task<ReadinessFacts> Survey(ReadinessFacts facts)
    {
        var replies = await ClusterInventory.Survey(_smr, [], SurveyTimeout, reportsMissingPlugin: false, CancellationToken.None)
            .ConfigureAwait(false);
        var nodes = _smr.Rollout.WithOwn(replies);
        var plan = _plan?.Invoke();
        var groups = await SurveyGroups(nodes, plan, facts.Size).ConfigureAwait(false);

        var withRole = _cluster.State.Members.Where(one => one.Status == MemberStatus.Up && HasRole(one))
            .Select(static member => member.Address).Where(address => address != _cluster.SelfAddress).ToList();
        var follow = FollowReports.Of(_smr.System).Find(_part.Name);
        var hasSlots = follow?.Mode == FollowMode.Slots;
        return facts with
        {
            Hosts = 1 + withRole.Count(address => replies.TryGetValue(address, out var reply) && MayHost(reply)),
            HasNodesWithoutIt = withRole.Exists(
                address => !replies.TryGetValue(address, out var reply) || reply?.StateOf(_part) == PartState.Absent),
            IsNew = !hasSlots && !nodes.Values.Any(node => node.Find(_part) is { State: PartState.Data } or { HasExisted: true }),
            HasStorage = hasSlots ? follow!.Slots.Any(slot => slot.Holder == facts.Address) : plan?.WasMemberAtStart ?? IsVoter(groups[0]),
            WasExcused = _wasExcused,
            AwaitsPlan = _part.IsRegion && plan is null,
            HasFailedNode = replies.Values.Any(static reply => reply is { HasFailed: true, IsStopping: false }),
            AreNodesSteady = AreSteady(replies),
            Groups = groups,
        };

        // A restarted node has its former address in its log until a leader replaces it.
        bool IsVoter(SurveyedGroup group) => group.Statuses.Any(status =>
            status.Node == _smr.Running(group.Name).Description.Node && status.FaultKind == ReplicaFault.None
            && status.Members.Any(member => member.Name == status.Node && member.Votes()));
    }

    private bool HasRole(Member node) => _role.Length == 0 || node.HasRole(_role);

    /// <summary>This node has no entry among the replies, nor has a node without Akka.Smr.</summary>
    private bool AreSteady(Dictionary<Address, NodeInventory?> replies) => _cluster.State.Members.Where(HasRole)
        .All(node => node.Status == MemberStatus.Up && (!replies.TryGetValue(node.Address, out var reply) || IsSteady(node, reply)));

    private bool IsSteady(Member node, NodeInventory? reply)
    {
        if (reply is not { IsStopping: false })
            return false;
        var hasSameVersion = Equals(node.AppVersion, _cluster.SelfMember.AppVersion);
        return reply.Find(_part) is not { Follows: true } report || (hasSameVersion && !report.HasSlotProblem);
    }

    /// <summary>A silent node counts until the cluster has removed it. A node with data may not have the setting yet.</summary>
    private bool MayHost(NodeInventory? reply) => reply is null
        || (!reply.IsStopping && (reply.Find(_part) is { Follows: true } || reply.StateOf(_part) is PartState.Data or PartState.Unknown));

    /// <summary>Asks only the nodes that have just answered, so that the survey does not wait for a node that is down.</summary>
    private async Task<List<SurveyedGroup>> SurveyGroups(Dictionary<string, NodeInventory> nodes, PlannedVoters? plan, int size)
    {
        var withReplicas = nodes.Where(node => node.Value.Find(_part)?.State > PartState.Proxy).Select(static node => node.Key)
            .Order(StringComparer.Ordinal).ToList();
        var groups = plan?.Groups ?? [(ClusterInventory.RootOf(_smr, _part).Group, size, withReplicas)];
        var replicas = groups.SelectMany(one => one.Addresses.Intersect(withReplicas).Select(node => (one.Name, Address.Parse(node))));
        var statuses = (await ReplicaSurvey.Run(_smr, [.. replicas]).ConfigureAwait(false)).ToLookup(static status => status.Group);
        return [.. groups.Select(group => new SurveyedGroup(group.Name, group.Size, [.. statuses[group.Name]]))];
    }
}
