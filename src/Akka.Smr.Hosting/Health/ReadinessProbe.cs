using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Hosting.Dashboard.Monitoring;
using Akka.Smr.Hosting.Sites;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Hosting.Health;

/// <summary>One readiness test of this node's replicas. It may test many replicas concurrently.</summary>
internal sealed class ReadinessProbe(ActorSystem system, CancellationToken cancellationToken)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(500);

    // Quiesced groups share one request to each node.
    private readonly ConcurrentDictionary<string, Lazy<Task<GroupStatus?>>> _nodes = new(StringComparer.Ordinal);

    /// <summary>Tests the local replica of a group.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="judgesQuiesced">
    /// False to spare a quiesced group the requests that a verdict needs, because a node may have hundreds of them.
    /// </param>
    /// <param name="placementOf">Returns the region's intentions for a shard with these statuses; null for any other group.</param>
    public async Task<Readiness> Check(
        string group, bool judgesQuiesced, Func<IReadOnlyList<GroupStatus>, ShardPlacement>? placementOf = null)
    {
        var site = SiteSummary.Of(system, group);
        if (site is { IsOutOfService: true })
            return new Readiness(group, site.Detail);
        var status = await Ask(group, system.OwnAddress()).ConfigureAwait(false);
        if (status is null)
            return new Readiness(group, $"The replica of {group} is busy.");
        if (status.IsSpareOrJoining() && await HasLeaderElsewhere(group).ConfigureAwait(false))
            return new Readiness(group, null);
        if (status.Fault is { } fault)
            return new Readiness(group, $"{status.Node} is {status.Role} in {group}: {fault}");
        if (status.IsStandby())
            return new Readiness(group, await FindLagOfStandby(status).ConfigureAwait(false));
        if (status.Role == RoleNames.Founding && Smr.Get(system).WaitOf(group) is { } wait)
            return new Readiness(group, $"{status.Node} is {status.Role}, and has not found {group}. {wait}");
        if (status.Leader is null)
        {
            return new Readiness(
                group, $"{status.Node} is {status.Role}, and knows no leader of {group}: a majority of the members must be up.");
        }

        // A quiesced replica has the whole log, but it does not notice that members are down.
        var isIdle = status is { IsAsleep: true, IsReplaying: false } && Reached(status) >= status.CommitIndex;
        if (isIdle && !judgesQuiesced)
            return new Readiness(group, await FindLostMajority(status).ConfigureAwait(false));

        var answers = status.Members.DistinctBy(static member => member.Name).ToDictionary(
            static member => member.Name,
            member => member.Name == status.Node ? Task.FromResult<GroupStatus?>(status) : Ask(group, Address.Parse(member.Address)));
        var problem = await (isIdle ? FindLostMajority(status) : FindLag(status, answers)).ConfigureAwait(false);
        var statuses = (await Task.WhenAll(answers.Values).ConfigureAwait(false)).OfType<GroupStatus>().ToList();

        // The first request starts the followers' probes of each other, and a working link answers within a round trip.
        var mayBeHealthy = problem is null && statuses.Count == answers.Count;
        var end = system.Scheduler.MonotonicClock + MaxWait;
        while (mayBeHealthy && statuses.Exists(static one => one.IsCheckingLinks) && system.Scheduler.MonotonicClock < end)
        {
            await Task.Delay(Interval, cancellationToken).ConfigureAwait(false);
            statuses = [.. await Task.WhenAll(statuses.Select(one => AskAgain(one, status))).ConfigureAwait(false)];
        }

        var verdict = HealthRules.Judge(new GroupObservation(status.Members, statuses)
        {
            Site = site?.Kind ?? SiteRole.None,
            Placement = placementOf?.Invoke(statuses),
            Stopped = StopNotices.Among(system, status.Members),
        });

        // Any other lag is measured directly, so that a node under load stays in service.
        problem ??= verdict.ProblemOf(status.Node) is { Kind: ProblemKind.CutOff } cutOff ? cutOff.Text : null;
        return new Readiness(group, problem, verdict);
    }

    /// <summary>A spare forwards requests like a proxy, also while it becomes a member.</summary>
    private async Task<bool> HasLeaderElsewhere(string group)
    {
        try
        {
            return await Smr.Get(system).Rollout.FindMemberNode(group, cancellationToken).ConfigureAwait(false) is { HasLeader: true };
        }
        catch (SmrRejectedException)
        {
            // The node is stopping.
            return false;
        }
    }

    private async Task<GroupStatus> AskAgain(GroupStatus earlier, GroupStatus own) =>
        earlier.IsCheckingLinks && own.Members.FirstOrDefault(member => member.Name == earlier.Node) is { } asked
            ? await Ask(own.Group, Address.Parse(asked.Address)).ConfigureAwait(false) ?? earlier
            : earlier;

    private async Task<string?> FindLostMajority(GroupStatus status)
    {
        HashSet<string> running = [status.Node];
        var others = status.Members.Where(member => member.Votes() && member.Name != status.Node).Select(async member =>
            await _nodes.GetOrAdd(member.Address, at => new(() => Ask(status.Group, Address.Parse(at)))).Value.ConfigureAwait(false) is null
                ? status.Node
                : member.Name);
        await foreach (var reply in Task.WhenEach(others.Append(Task.FromResult(status.Node))).ConfigureAwait(false))
        {
            running.Add(await reply.ConfigureAwait(false));
            var margin = status.Leader is { } leader && running.Contains(leader)
                ? status.Members.CommitMargin(status, member => running.Contains(member.Name))
                : status.Members.ElectionMargin(status, member => running.Contains(member.Name));
            if (margin >= 0)
                return null;
        }

        return $"{status.Node} cannot reach a {(status.CommitQuorum > 0 ? "quorum" : "majority")} of the members of {status.Group}.";
    }

    private async Task<string?> FindLag(GroupStatus status, Dictionary<string, Task<GroupStatus?>> answers)
    {
        var (group, leader) = (status.Group, status.Leader!);
        if (!answers.TryGetValue(leader, out var answer))
            return $"{status.Node} does not know the address of {leader}, the leader of {group}.";
        if (await answer.ConfigureAwait(false) is not { } leaderStatus)
            return $"{leader}, the leader of {group}, does not answer.";

        // A voting witness gets entries only when a commit needs them.
        if (status.Members.Any(member => member.Name == status.Node && member.IsWitness() && member.Votes()))
            return status.Storage?.Repair;

        // Under load a follower always lags slightly, so it only has to reach the commit index that the leader reported.
        return await FindLag(status, leaderStatus.CommitIndex, $"{leader}, the leader of {group}").ConfigureAwait(false);
    }

    /// <summary>A standby replica needs only its site's last cut, so that it stays ready when the primary is lost.</summary>
    private async Task<string?> FindLagOfStandby(GroupStatus status) => SiteContext.Of(system).View.Cut?.Find(status.Group) is { } cut
        ? await FindLag(status, cut.Index, $"the standby's last cut of {status.Group}").ConfigureAwait(false)
        : $"{status.Node} has no consistent cut of {status.Group} yet. smr site status shows the standby's progress.";

    private async Task<string?> FindLag(GroupStatus status, long index, string source)
    {
        using var timer = new PeriodicTimer(Interval);
        for (var tries = MaxWait / Interval; ; tries--)
        {
            var reached = Reached(status);

            // The applied index of a restarted replica includes the snapshot that it is still loading.
            var isLoading = status.IsReplaying && reached <= status.SnapshotIndex;
            if (reached >= index && !isLoading)
                return null;
            if (tries <= 0)
            {
                return reached < index
                    ? $"{status.Node} is {index - reached} entries behind {source}."
                    : $"{status.Node} is loading its snapshot of {status.Group}.";
            }

            await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false);
            status = await Ask(status.Group, system.OwnAddress()).ConfigureAwait(false) ?? status;
        }
    }

    private Task<GroupStatus?> Ask(string group, Address node) => ReplicaStatusProbe.Ask(system, group, node, cancellationToken);

    // A witness applies nothing.
    private static long Reached(GroupStatus status) =>
        status.Members.Any(member => member.Name == status.Node && member.IsWitness()) ? status.CommitIndex : status.AppliedIndex;
}
