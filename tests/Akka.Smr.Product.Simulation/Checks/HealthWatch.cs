using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Model.Health;
using Akka.Smr.Product.Simulation.Actions;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>The statuses of the members of one group or shard, and the product's verdict on them.</summary>
internal sealed record SurveyedGroup(Part Part, string Name, GroupObservation Seen)
{
    public GroupVerdict Verdict { get; } = HealthRules.Judge(Seen);
}

/// <summary>Does what <c>smr status --wait</c> does, and so checks that everything serves again in bounded time.</summary>
internal sealed class HealthWatch(ProductRun run)
{
    private readonly bool _hasIntactDisks =
        !run.Plan.Actions.Any(static action => action.Name.Split('-').Any(word => word is "corrupt" or "torn" or "old" or "wipe"));

    /// <summary>Asks the members of all groups and shards through one node.</summary>
    public async Task<SurveyedGroup[]> Survey(Host host) =>
        [.. (await Task.WhenAll(run.Parts.Select(part => Survey(host, part))).ConfigureAwait(false)).SelectMany(static groups => groups)];

    /// <summary>Returns the servers of both sites that have a group's state.</summary>
    public List<Host> FullReplicasOf(SurveyedGroup group) =>
    [
        .. run.Fleet.Primaries.Where(host => group.Seen.Members.Any(member => member.Address == run.Fleet.AddressOf(host)))
            .Concat(run.Fleet.Standbys.Where(host => host.Smr.HasReplica(group.Name)))
            .Where(host => group.Part.IsRegion || !run.Fleet[host].IsWitness),
    ];

    /// <summary>Waits until the faults have ended, the primary is healthy, and the standby follows it.</summary>
    public void Settle()
    {
        AwaitPrimary();
        AwaitStandby();
    }

    /// <summary>Waits until the faults have ended and the primary is healthy. Follows the advice of a superseded node.</summary>
    public SurveyedGroup[] AwaitPrimary()
    {
        run.Faults.AwaitEnd();
        var groups = run.Admin.Call("become healthy", Survey, Problem);
        run.Logs.Verify();
        if (SupersededNodes.FindWaiting(run, groups) is { } superseded)
            SupersededNodes.Readmit(run, superseded);
        else if (FindLostEvents(groups) is { } group)
            run.Admin.Done("discard lost events", host => host.Smr.Client(group.Group).DiscardLostEvents(), [LeaderOf(group)]);
        else
            return groups;
        return AwaitPrimary();

        Host LeaderOf(GroupStatus leader) => run.Hosts.First(host => host.Name == leader.Node);

        string? Problem(SurveyedGroup[] seen) => (SupersededNodes.FindWaiting(run, seen) ?? FindLostEvents(seen)) is null
            ? seen.Select(ProblemOf).FirstOrDefault(static problem => problem is not null)
            : null;
    }

    /// <summary>Waits until every replica of the primary has everything that was acknowledged before the returned time.</summary>
    public TimeSpan AwaitReplication()
    {
        AwaitPrimary();
        var since = run.World.Now;
        var committed = AwaitPrimary().ToDictionary(static group => group.Name, static group => group.Seen.Leader!.CommitIndex);
        run.Admin.Call("replicate", Survey, groups => groups.SelectMany(static group => group.Seen.Statuses)
            .Where(static status => !status.Members.Any(member => member.Name == status.Node && member.IsWitness()))
            .FirstOrDefault(status => status.AppliedIndex < committed.GetValueOrDefault(status.Group))?.ToString());
        return since;
    }

    /// <summary>Waits until the standby has a cut that was taken after this call.</summary>
    public void AwaitStandby(bool allowsProblems = true)
    {
        var since = SimulatedWorld.Epoch + run.World.Now;
        if (run.Plan.Layout.HasStandby)
            run.Admin.Call("the standby follows", static host => host.Smr.Site.Status(), Problem, run.Fleet.Standbys);

        string? Problem(SiteStatus status) => IsFollowing(status, since) && (allowsProblems || status.Problems.Count == 0)
            ? null
            : $"{status.Role}, cut at {status.CutAt - SimulatedWorld.Epoch}. {string.Join(' ', status.Problems)}";
    }

    public bool IsFollowing(SiteStatus status, DateTimeOffset since) =>
        status.CutAt > since && status.CutAt <= SimulatedWorld.Epoch + run.World.Now && !status.Groups.Any(static group => group.IsCopying)
        && status.Nodes.All(node => node.Role == (node.Site == run.Primary ? SiteRole.Primary : SiteRole.Standby));

    /// <summary>Waits until each workload can write through a node.</summary>
    public void AwaitService(Host host)
    {
        foreach (var (name, workload) in run.Workloads)
            run.Admin.Call("serve", workload.Probe, isDone => isDone ? null : $"{name} cannot write through {host}.", [host]);
    }

    /// <summary>Waits until the replica on one of the nodes reports a fault.</summary>
    public void AwaitFault(IReadOnlyList<Host> hosts, string group, ReplicaFault fault) => run.Admin.Until($"report {fault}", () =>
    {
        var problems = hosts.Select(host => run.Admin.Try(host, one => one.Smr.Status(group), out var status)
            ?? (status.FaultKind == fault ? null : $"{group} on {host} is {status.Role}. {status.FaultKind} {status.Fault}")).ToList();
        return problems.Contains(null) ? null : string.Join(' ', problems);
    });

    private static async Task<List<GroupStatus>> Ask(SmrClient client, IEnumerable<GroupMember> members)
    {
        var calls = members.Select(client.StatusWithLinksOf).ToList();
        await ((Task)Task.WhenAll(calls)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return [.. calls.Where(static call => call.IsCompletedSuccessfully).Select(static call => call.Result)];
    }

    /// <summary>Only the group knows the names of members that follow the cluster.</summary>
    private static GroupObservation WithoutSpares(GroupObservation seen) => seen.Leader is { Members: var members }
        ? new GroupObservation(members, [.. seen.Statuses.Where(status => members.Any(member => member.Name == status.Node))])
        : seen;

    /// <summary>Returns the nodes of a plan that follows the cluster. It must have forgotten those that have gone.</summary>
    private static List<GroupMember> NodesOf(RegionPlan plan, List<GroupMember> servers, Part part) =>
        plan.Nodes.FirstOrDefault(node => !servers.Exists(server => server.Address == node.Address)) is { } gone
            ? throw new SmrRejectedException(SmrRejection.Unavailable, $"The plan of {part.Name} still lists {gone}.")
            : [.. plan.Nodes.Select(static node => new GroupMember(node.Name, node.Address, "voter"))];

    private async Task<SurveyedGroup[]> Survey(Host host, Part part)
    {
        var servers = run.Fleet.Primaries.ConvertAll(server => new GroupMember(server.Name, run.Fleet.AddressOf(server), "voter"));
        if (!part.IsRegion)
        {
            var seen = new GroupObservation(servers, await Ask(host.Smr.Client(part.Name), servers).ConfigureAwait(false));
            return [new(part, part.Name, run.Plan.Layout.IsInCluster ? WithoutSpares(seen) : seen)];
        }

        var read = await host.Smr.Region(part.Name).Plan().ConfigureAwait(false);
        if (read is not { IsDone: true, Value: { IsFounded: true } plan })
            throw new SmrRejectedException(SmrRejection.Unavailable, $"{part.Name} has no plan. {read.Detail}");
        if (run.Plan.Layout.IsInCluster)
            servers = NodesOf(plan, servers, part);
        var shards = RegionExtension.Of(host.System).GroupsOf(part.Name);
        return await Task.WhenAll(plan.Groups.Where(static group => !group.IsUnused).Select(async group =>
        {
            var members = servers.FindAll(server => group.Needs(server.Name) || group.KeptOn.Contains(server.Name));
            var client = group.Number == 0 ? host.Smr.Client(shards.NameOf(0)) : shards.ClientOf(group.Number, plan);
            var seen = new GroupObservation(members, await Ask(client, members).ConfigureAwait(false))
            {
                Placement = new ShardPlacement(Math.Min(plan.Replicas, servers.Count), group.Joining, group.Leaving),
            };
            return new SurveyedGroup(part, client.Group, seen);
        })).ConfigureAwait(false);
    }

    /// <summary>Returns the leader of a group in which all members lack events, after a promotion that has warned of that.</summary>
    private GroupStatus? FindLostEvents(SurveyedGroup[] groups) => groups
        .Where(group => run.Forks.Exists(fork => fork.MayLackEvents.Contains(group.Name)) && group.Seen.Leader is not null)
        .FirstOrDefault(static group => group.Seen.Statuses.All(status => status.MissingEvents > 0))?.Seen.Leader;

    /// <summary>A warning is no problem here, because it can outlast its cause, such as a copy that has been stopped.</summary>
    private string? ProblemOf(SurveyedGroup group)
    {
        if (_hasIntactDisks && group.Seen.Statuses.FirstOrDefault(static status => status.Storage?.Corruptions > 0) is { } alarmed)
            run.Fail("false corruption", $"{group.Name} on {alarmed.Node} has reported corruption on an intact disk.");
        if (run.Fleet.AllHoldLevel)
            LevelCheck.VerifyHeld(run, group);

        var problems = group.Verdict.Problems.Where(static problem => problem.Kind != ProblemKind.Warning).ToList();
        if (problems.Count > 0 || group.Verdict.Level == HealthLevel.Unavailable || group.Seen.Leader is not { } leader)
            return $"{group.Name}: {group.Verdict.Summary} {string.Join(' ', problems.Select(one => one.Detail))} {group.Seen.Placement}";
        var addresses = run.Fleet.Primaries.ConvertAll(run.Fleet.AddressOf);
        var isPlaced = group.Seen.Placement is null or { Joining: null, Leaving: null } && leader.IntendedMembers.Count == 0
            && leader.Members.Count == group.Seen.Members.Count && leader.Members.All(member => addresses.Contains(member.Address));
        isPlaced &= !run.Plan.Layout.IsInCluster || leader.Members.Count == run.Plan.Layout.East;
        return isPlaced ? null : $"{group.Name} has {string.Join(", ", leader.Members.Select(one => one.Address))}. {group.Seen.Placement}";
    }
}
