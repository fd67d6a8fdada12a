using Akka.Smr.Sites.Core;

namespace Akka.Smr.Explorers.Sites;

/// <summary>
/// The properties of each state. <see cref="CallHost"/> checks those of the calls' work: <c>OneCut</c> and <c>GroupsMoveToPrimary</c>.
/// </summary>
internal sealed class SiteProperties(SiteHosts hosts, CallHost calls, SiteActions actions)
{
    private readonly HashSet<ulong> _recoverable = [];

    public void Check(SiteWorld world)
    {
        if (hosts.Slice.HasLease && TakesCommands(world, 0) && TakesCommands(world, 1))
            throw new SafetyViolationException("OneWriter", "Both sites take commands under the lease.");
        RequireNoDiscard(world);
        RequireNoMissedChange(world);
        if (Array.Exists(world.Calls, static call => call.Status == CallStatus.Running))
            return;
        if ((world.Faults & ~SiteFaults.ClockJump) == SiteFaults.None
            && Array.TrueForAll(world.Calls, static call => call is { Command: SiteCommand.SwitchOver, Status: CallStatus.Failed }))
            throw new SafetyViolationException("OneSucceeds", "All switch-overs have failed without a fault.");
        if (_recoverable.Add(world.HashOfSites()))
            RequireRecovery(world.Copy());
    }

    /// <summary>After a promotion, each site has commands that the other lacks. Following or moving groups would lose them.</summary>
    private static void RequireNoDiscard(SiteWorld world)
    {
        foreach (var view in world.Machines.Select(static machine => machine.View))
        {
            if (world.RejoinedTerm < world.Fork.Term && view.Term >= world.Fork.Term
                && view.Role is SiteRole.Standby or SiteRole.HandingOver or SiteRole.TakingOver)
                throw new SafetyViolationException(
                    "NoDiscardWithoutRejoin", $"A node is {view.Role} after a promotion, under {view.Record}.");
        }
    }

    /// <summary>A promotion does not need the other site, so only a lost message lets it miss a change there.</summary>
    private void RequireNoMissedChange(SiteWorld world)
    {
        foreach (var earlier in world.Calls.Where(call => call.HasBegun && !world.Faults.HasFlag(SiteFaults.Wipe)))
        {
            foreach (var later in world.Calls.Where(call => call.KnownTerm < earlier.OwnTerm && earlier.OwnTerm < call.OwnTerm))
            {
                if (later.Command is SiteCommand.SwitchOver || hosts.SiteOf(later.Node) == hosts.SiteOf(earlier.Node)
                    || (world.Faults & ~SiteFaults.ClockJump) == SiteFaults.None)
                    throw new SafetyViolationException(
                        "NoMissedChange", $"The term {later.OwnTerm} replaces {earlier.OwnTerm} without knowing it.");
            }
        }
    }

    /// <summary>Ends all faults, and makes the one call that the status or the runbook names.</summary>
    private void RequireRecovery(SiteWorld world)
    {
        (world.IsPartitioned, world.Late) = (false, null);
        actions.GreetAll(world, rounds: 2);
        actions.FollowSuccessor(world);
        if (!_recoverable.Add(ObjectGraph.Mix(world.HashOfSites(), 1)))
            return;
        var record = world.Machines[0].View.Record;
        var site = Array.IndexOf(SiteHosts.Names, record.Primary);
        var needsOneSite = record.IsContested || !HasData(world, site) || (!record.IsFinished && !HasData(world, 1 - site));
        if (needsOneSite || !record.IsFinished)
        {
            (site, world.IsPartitioned) = (HasData(world, site) ? site : 1 - site, needsOneSite);
            var isPromotion = needsOneSite || record.Change == Protocol.Sites.SiteChange.Promotion;
            world.Calls = [new HostedCall(hosts.NodesOf(site).First(), isPromotion ? SiteSlices.Promote : SiteSlices.SwitchOver)];
            for (calls.Start(world, 0); world.Calls[0].Status == CallStatus.Running;)
                calls.Advance(world, 0);
        }

        RequireNoDiscard(world);
        if (!world.Groups[site].HasMembers
            || hosts.NodesOf(site).Any(node => world.Machines[node].View is not { Role: SiteRole.Primary, Record.IsFinished: true }))
        {
            throw new SafetyViolationException(
                "OneCallRecovers", $"One call at {SiteHosts.Names[site]} does not yield a primary after {record}. {calls.LastFailure}");
        }
    }

    private bool HasData(SiteWorld world, int site) => hosts.NodesOf(site).Any(node => world.Machines[node].HasData);

    private bool TakesCommands(SiteWorld world, int site) => world.Groups[site].HasMembers
        && hosts.NodesOf(site).Any(node => world.Machines[node].View.TakesCommands && hosts.HoldsLease(world, node));
}
