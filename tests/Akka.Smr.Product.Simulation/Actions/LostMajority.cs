using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Model.Health;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>The runbook "A majority is lost". The operator may forget <c>bootstrap = join</c>, and old members may return.</summary>
internal static class LostMajority
{
    private static readonly RecoveryOptions Confirmed = new() { MissingMembersAreStopped = true };

    public static bool Recover(ProductRun run, SeededRandom random)
    {
        var (fleet, servers) = (run.Fleet, random.Shuffle(run.Fleet.Primaries));
        if (servers.Count == 3 && fleet[servers[0]].IsWitness)
            servers.Reverse();
        var keptBefore = run.Health.AwaitReplication();
        var (survivors, lost) = (servers[..(servers.Count / 2)], servers[(servers.Count / 2)..]);
        if (!run.Regions.TrueForAll(region => IsRecoverable(run.Admin.PlanOf(region), survivors)))
            return false;
        Reshaping.Maybe(run, random);

        // No survivor may hold entries that a later leader replaces, because no node could detect that. So the survivors either hand
        // over their leaderships, or are cut off for less than an election timeout.
        var leaves = servers.Count == 3 && random.Chance(0.5);
        if (leaves)
            fleet.ShutDown(survivors[0]);
        run.Hurry(1);
        run.Wait(leaves ? random.Seconds(1, 3) : 0.4);
        var links = fleet.Between(survivors, lost).Partition();
        run.Wait(random.Seconds(0, 0.6));
        var fork = run.BeginFork(ForkKind.Recovery, keptBefore);
        fleet.Stop(lost);
        run.Logs.Record(fork, run.Hosts);
        links.Reset().Heal();

        // A site needs a majority of its nodes.
        var replaced = lost.FindAll(_ => run.Plan.Layout.HasStandby || random.Chance(0.6));
        fleet.Wipe(replaced);
        lost.ForEach(host => fleet[host].Joins = random.Chance(0.7));

        // With a commit quorum, a surviving leader would continue until its restart.
        fleet.Start([.. replaced, .. survivors.Where(_ => leaves || run.Plan.Layout.HasCommitQuorum || random.Chance(0.3))]);
        foreach (var group in run.Groups)
            RecoverGroup(run, random, fork, group, survivors);
        RecoverRegions(run, fork, survivors);
        fork.EndedAt = run.World.Now;
        run.Admin.Resume(random);
        Readmit(run, random, [.. lost.Except(replaced)]);
        SiteRunbooks.RejoinIfAdvised(run);
        run.CompleteFork(fork);
        return true;
    }

    /// <summary>Recovers the regions in turn, because each may need the other. A loss is accepted only if the product names it.</summary>
    public static void RecoverRegions(ProductRun run, Fork fork, List<Host> through)
    {
        var (open, accepted) = (new Queue<string>(run.Regions), new HashSet<string>());
        run.Admin.Until("recover a region", () =>
        {
            while (open.TryDequeue(out var region))
            {
                if (run.Admin.Try(run.Admin.Any(through), host => Recover(host.Smr.Region(region), region), out _) is not { } refusal)
                    continue;
                if (refusal.Contains(nameof(RecoveryOptions.AcceptLossOfShards), StringComparison.Ordinal)
                    && refusal.Contains("because it would", StringComparison.Ordinal))
                {
                    accepted.Add(region);
                    fork.Damaged.UnionWith(run.Workloads.Values.Select(static workload => workload.Parts.Select(static part => part.Name))
                        .First(parts => parts.Contains(region)));
                }

                open.Enqueue(region);
                return refusal;
            }

            return null;
        }, minAttempts: 3 * open.Count);

        async Task<bool> Recover(RegionClient client, string region)
        {
            var plan = await client.InspectSurvivors().ConfigureAwait(false);
            if (!plan.NeedsRecovery)
                return false;
            var shards = plan.Shards.Select(static shard => shard.Shard).ToList();
            var options = Confirmed with { AcceptLossOfShards = accepted.Contains(region) ? shards : [] };
            var report = await client.Recover(plan, options).ConfigureAwait(false);
            foreach (var shard in report.Shards.Where(static shard => shard.Outcome != ShardRecoveryOutcome.Intact))
                fork.Kept[$"{region}.{shard.Shard}"] = (shard.RecoveredIndex, shard.RecoveredTerm);
            if (report.SlicesInDoubt.Count > 0)
                fork.Damaged.Add(region);
            return true;
        }
    }

    /// <summary>A recovery needs a replica of group 0, and one of some shard.</summary>
    private static bool IsRecoverable(RegionPlan plan, List<Host> survivors) =>
        plan.Groups.Where(group => survivors.Exists(host => group.Members.Contains(host.Name))).ToList() is [{ Number: 0 }, _, ..];

    private static void RecoverGroup(ProductRun run, SeededRandom random, Fork fork, string group, List<Host> survivors)
    {
        survivors.ForEach(survivor => run.Admin.Call(
            "report the lost majority",
            host => host.Smr.Status(group),
            static status => status is { Leader: null, Role: not RoleNames.Recovering } ? null : $"{status.Node} is {status.Role}.",
            [survivor]));
        var plan = run.Admin.Call(
            "inspect survivors",
            host => host.Smr.Client(group).InspectSurvivors(),
            plan => plan.Obstacle ?? (plan.NeedsRecovery ? null : $"{group} claims to need no recovery."),
            survivors);
        run.Faults.MayInterrupt(run.Fleet.Primaries, random, random.Pick([0.05, 0.5, 4]));
        var options = Confirmed with { Revision = run.Forks[^1].Revision };
        var report = run.Admin.Call("recover a group", host => host.Smr.Client(group).Recover(plan, options), null, survivors);
        fork.Kept[group] = (report.RecoveredIndex, report.RecoveredTerm);
        run.Faults.AwaitEnd();
    }

    /// <summary>Lets one old member return with its data, which must halt it. Wipes the other old members, and adds all nodes.</summary>
    private static void Readmit(ProductRun run, SeededRandom random, List<Host> old)
    {
        if (old.Count > 0 && random.Chance(0.6))
        {
            run.Fleet.Start(old[0]);
            run.Groups.ForEach(group => run.Health.AwaitFault(old[..1], group, ReplicaFault.Superseded));
            old = old[1..];
        }

        run.Fleet.Wipe(old);
        run.Fleet.Start(old);
        run.Fleet.Primaries.ForEach(run.Admin.AddToGroups);
    }
}
