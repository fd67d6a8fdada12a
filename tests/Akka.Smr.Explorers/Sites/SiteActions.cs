using System.Numerics;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Core;
using Akka.Smr.Sites.Leases;

namespace Akka.Smr.Explorers.Sites;

internal enum SiteActionKind
{
    StartCall,
    JumpClockAndStartCall,
    AdvanceCall,
    CancelCall,
    DelayRequest,
    LoseReport,
    DeliverLateRequest,
    Crash,
    Wipe,
    Reconnect,
    TimeOut,
    Greet,
    Partition,
    Heal,
    StoreLaterCut,
    RenewLease,
    ReadThirdSite,
}

/// <summary>One step of a <see cref="SiteWorld"/>.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Subject">The number of the call or node.</param>
internal readonly record struct SiteAction(SiteActionKind Kind, int Subject = 0)
{
    public override string ToString() => $"{Kind} {Subject}";
}

/// <summary>Creates the first state of a slice, and lists and applies the steps from any state.</summary>
internal sealed class SiteActions(SiteHosts hosts, CallHost calls, int maxFaults)
{
    private SiteSlice Slice => hosts.Slice;

    public SiteWorld First()
    {
        var world = new SiteWorld { Machines = new SiteMachine[Slice.Count], Calls = [] };
        foreach (var node in hosts.Nodes)
        {
            world.Machines[node].HasData = true;
            hosts.Start(world, node);
        }

        GreetAll(world, rounds: 8);
        if (Slice.HasLease)
        {
            var terms = hosts.Terms = world.Machines[0].Disk!.Value.Agreement.Current!;
            var held = new LeaseState { Record = world.Machines[0].View.Record, Duration = terms.Duration, IsSettled = true };
            world.ThirdSite = hosts.Graph.Number(held);
            foreach (var node in hosts.NodesOf(0))
                Apply(world, new(SiteActionKind.RenewLease, node));
        }

        StoreCut(world, hosts.NodesOf(1));
        if (Slice.StartsInterrupted)
        {
            world.Calls = [new HostedCall(Slice.East, SiteSlices.SwitchOver)];
            for (calls.Start(world, 0); !world.Calls[0].HasBegun;)
                calls.Advance(world, 0);
            calls.Abandon(world, 0);
        }

        world.Calls = [.. Slice.Calls.Select(static call => new HostedCall(call.Node, call.Command))];
        return world;
    }

    public void GreetAll(SiteWorld world, int rounds)
    {
        for (var turn = 0; turn < rounds * Slice.Count; turn++)
            hosts.Greet(world, turn % Slice.Count, hosts.Nodes);
    }

    public IEnumerable<SiteAction> Enabled(SiteWorld world)
    {
        for (var id = 0; id < world.Calls.Length; id++)
        {
            var call = world.Calls[id];
            if (call.Status == CallStatus.NotStarted && (id == 0 || !Slice.IsRepeated || world.Calls[0].Status == CallStatus.Failed))
                yield return new(SiteActionKind.StartCall, id);
            if (call.Status == CallStatus.NotStarted && id == world.Calls.Length - 1 && Slice.Faults.HasFlag(SiteFaults.ClockJump))
                yield return new(SiteActionKind.JumpClockAndStartCall, id);
            if (call.Status == CallStatus.Running)
                yield return new(SiteActionKind.AdvanceCall, id);
            if (call.Status == CallStatus.Running && id == 0 && Slice.IsRepeated)
                yield return new(SiteActionKind.CancelCall, id);
            if (CallHost.NextReceiver(call, id) is not { } to || !Allows(world, SiteFaults.Loss) || !hosts.Reaches(world, call.Node, to))
                continue;
            yield return new(SiteActionKind.DelayRequest, id);
            yield return new(SiteActionKind.LoseReport, id);
        }

        if (world.Late is not null)
            yield return new(SiteActionKind.DeliverLateRequest);
        if (world.IsPartitioned || Allows(world, SiteFaults.Partition))
            yield return new(world.IsPartitioned ? SiteActionKind.Heal : SiteActionKind.Partition);
        foreach (var node in hosts.Nodes)
        {
            foreach (var kind in EnabledAt(world, node))
                yield return new(kind, node);
        }
    }

    public void Apply(SiteWorld world, SiteAction action)
    {
        var subject = action.Subject;
        switch (action.Kind)
        {
            case SiteActionKind.StartCall:
                calls.Start(world, subject);
                break;
            case SiteActionKind.JumpClockAndStartCall:
                (world.Machines[world.Calls[subject].Node].IsAhead, world.Faults) = (true, world.Faults | SiteFaults.ClockJump);
                calls.Start(world, subject);
                break;
            case SiteActionKind.AdvanceCall:
                calls.Advance(world, subject);
                break;
            case SiteActionKind.CancelCall:
                calls.Abandon(world, subject);
                break;
            case SiteActionKind.DelayRequest or SiteActionKind.LoseReport:
                world.Faults |= SiteFaults.Loss;
                calls.Advance(world, subject, action.Kind == SiteActionKind.DelayRequest ? Delivery.Late : Delivery.ReportLost);
                break;
            case SiteActionKind.DeliverLateRequest:
                var (survey, from, to) = world.Late!.Value;
                world.Late = null;
                hosts.Request(world, from, to, ((CallWork.Survey)survey.Value).Request);
                break;
            case SiteActionKind.Crash or SiteActionKind.Wipe:
                Restart(world, subject, isWiped: action.Kind == SiteActionKind.Wipe);
                break;
            case SiteActionKind.Reconnect or SiteActionKind.Greet:
                world.HasGreeted |= action.Kind == SiteActionKind.Greet;
                hosts.Greet(world, subject, hosts.Nodes);
                break;
            case SiteActionKind.TimeOut:
                hosts.TimeOut(world, subject);
                break;
            case SiteActionKind.Partition or SiteActionKind.Heal:
                (world.IsPartitioned, world.Faults) = (!world.IsPartitioned, world.Faults | SiteFaults.Partition);
                break;
            case SiteActionKind.StoreLaterCut:
                world.HasLaterCut = true;
                StoreCut(world, [subject]);
                break;
            case SiteActionKind.RenewLease:
                world.Machines[subject].Lease = LeaseHold.Held;
                break;
            case SiteActionKind.ReadThirdSite:
                ReadThirdSite(world, subject);
                break;
        }

        FollowSuccessor(world);
    }

    /// <summary>A standby gives up its log for a successor that the record allows.</summary>
    public void FollowSuccessor(SiteWorld world)
    {
        foreach (var node in hosts.Nodes)
        {
            var (site, view) = (hosts.SiteOf(node), world.Machines[node].View);
            var epoch = world.Groups[1 - site].Epoch;
            if (view.Role == SiteRole.Standby && epoch > world.Groups[site].Epoch && epoch <= view.Record.DiscardEpoch)
                world.Groups[site] = new SiteGroup(epoch, HasMembers: false);
        }
    }

    private IEnumerable<SiteActionKind> EnabledAt(SiteWorld world, int node)
    {
        var (machine, site) = (world.Machines[node], hosts.SiteOf(node));
        if (Allows(world, SiteFaults.Crash))
            yield return SiteActionKind.Crash;
        if (Allows(world, SiteFaults.Wipe))
            yield return SiteActionKind.Wipe;
        if (machine.View.Role == SiteRole.Starting)
        {
            yield return SiteActionKind.Reconnect;
            yield return SiteActionKind.TimeOut;
            yield break;
        }

        // Only a hello with a record that another node lacks can change a role.
        if (Slice.Faults.HasFlag(SiteFaults.Hello) && !world.HasGreeted
            && Array.Exists(world.Machines, other => other.View.Record.Merge(machine.View.Record) != other.View.Record))
            yield return SiteActionKind.Greet;
        if (Slice.HasLaterCut && !world.HasLaterCut && node == Slice.Count - 1 && machine.View.Role == SiteRole.Standby)
            yield return SiteActionKind.StoreLaterCut;
        if (world.ThirdSite?.Value is not { } third)
            yield break;
        if (third.Record!.Term > machine.View.Term || (machine.View.Role == SiteRole.Primary && third.Record.Term < machine.View.Term))
            yield return SiteActionKind.ReadThirdSite;
        var request = new LeaseRequest(0, 0, SiteHosts.Names[site], machine.View.Term);
        var grants = world.IsPartitioned ? 0 : hosts.NodesOf(1 - site).Count(one => LeaseFence.MayGrant(world.Machines[one].View, request));
        if (machine.Lease != LeaseHold.Held && machine.View.Record.MayServe(request.Site)
            && (2 * grants > hosts.NodesOf(1 - site).Count() || (third.IsSettled && third.Record.Primary == request.Site)))
            yield return SiteActionKind.RenewLease;
    }

    private bool Allows(SiteWorld world, SiteFaults fault) => Slice.Faults.HasFlag(fault) && !world.Faults.HasFlag(fault)
        && BitOperations.PopCount((uint)(world.Faults & ~SiteFaults.ClockJump)) < maxFaults;

    private void ReadThirdSite(SiteWorld world, int node)
    {
        var (held, own) = (world.ThirdSite!.Value.Record!, world.Machines[node].View.Record);
        if (held.Term > own.Term)
            hosts.Request(world, node, node, new SiteRequest(0, SiteStep.Update, held));
        else
            calls.Claim(world, new ClaimLease(own.ForThirdSite(), hosts.Terms!.Duration));
    }

    private void StoreCut(SiteWorld world, IEnumerable<int> nodes)
    {
        var poll = new SiteRequest(0, SiteStep.Update, SiteRecord.Initial(SiteHosts.Names[0])) { Cut = SiteHosts.NewCut(world, 0, 0) };
        foreach (var node in nodes)
            hosts.Request(world, node, node, poll);
    }

    private void Restart(SiteWorld world, int node, bool isWiped)
    {
        var site = hosts.SiteOf(node);
        world.Faults |= isWiped ? SiteFaults.Wipe : SiteFaults.Crash;
        for (var id = 0; id < world.Calls.Length; id++)
        {
            if (world.Calls[id] is { Status: CallStatus.Running } call && call.Node == node)
                CallHost.End(world, id, CallStatus.Failed);
        }

        if (isWiped)
            (world.Machines[node].Disk, world.Machines[node].HasData) = (null, false);
        if (!hosts.NodesOf(site).Any(other => world.Machines[other].HasData))
            (world.Groups[site].HasMembers, world.Fork) = (false, world.Fork.Site == site ? default : world.Fork);
        hosts.Start(world, node);
    }
}
