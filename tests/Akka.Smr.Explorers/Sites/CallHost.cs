using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Core;
using Akka.Smr.Sites.Leases;

namespace Akka.Smr.Explorers.Sites;

internal enum Delivery
{
    InTime,
    Late,
    ReportLost,
}

/// <summary>Does the work of the calls, one request at a time. The group is a model; the third site has its production rules.</summary>
internal sealed class CallHost(SiteHosts hosts)
{
    /// <summary>The message of the last call that has failed.</summary>
    public string? LastFailure { get; private set; }

    public void Start(SiteWorld world, int id) => Step(world, id, new SiteInput.Called(id, world.Calls[id].Command));

    /// <summary>Returns the node that a call's survey asks next. The second call asks in the opposite order, so that they cross.</summary>
    public static int? NextReceiver(HostedCall call, int id) => call.Work?.Value is CallWork.Survey { Addresses: [_, ..] addresses }
        ? SiteHosts.NumberOf(addresses[id == 1 ? ^(call.Reports.Length + 1) : call.Reports.Length])
        : null;

    public void Advance(SiteWorld world, int id, Delivery delivery = Delivery.InTime)
    {
        var (call, site) = (world.Calls[id], hosts.SiteOf(world.Calls[id].Node));
        switch (call.Work!.Value)
        {
            case CallWork.Survey survey:
                Ask(world, id, survey, delivery);
                break;
            case CallWork.AskThirdSite ask:
                if (ask.Claim is { } claim)
                    Claim(world, claim);
                Finish(world, id, new LeaseAnswer(world.ThirdSite!.Value));
                break;
            case CallWork.Wait wait:
                if (wait.Time >= hosts.Terms!.Length)
                    ChangeLeases(world, LeaseHold.Ending, LeaseHold.None);
                Finish(world, id, null);
                break;
            case CallWork.Found found when !Found(world, site, found):
                Abandon(world, id);
                break;
            case CallWork.Move move:
                Finish(world, id, Move(world, site, move) ? [] : move.Groups);
                break;
            case CallWork.ReadForks:
                Finish(world, id, new Dictionary<string, long>());
                break;
            default:
                Finish(world, id, null);
                break;
        }
    }

    public void Abandon(SiteWorld world, int id)
    {
        hosts.Step(world, world.Calls[id].Node, new SiteInput.Abandoned(id));
        End(world, id, CallStatus.Failed);
    }

    public static void End(SiteWorld world, int id, CallStatus status) =>
        world.Calls[id] = world.Calls[id] with { Status = status, Work = null, Reports = [] };

    public void Claim(SiteWorld world, ClaimLease claim) => world.ThirdSite = hosts.Graph.Number(
        SiteLeaseMachine.Claim(world.ThirdSite!.Value, claim, new Guid(0, 0, 0, BitConverter.GetBytes(claim.Record.Term))));

    private static void ChangeLeases(SiteWorld world, LeaseHold from, LeaseHold to)
    {
        foreach (ref var machine in world.Machines.AsSpan())
            machine.Lease = machine.Lease == from ? to : machine.Lease;
    }

    private static void UseCut(SiteWorld world, SiteRecord record, SiteCut? cut)
    {
        var used = (record.FirstTerm, Index: cut?.Groups[0].Index ?? -1);
        if (world.UsedCuts.Contains(used))
            return;

        // Like Paxos, the rule needs nodes that remember what they have stored.
        if (world.UsedCuts.Any(earlier => earlier.Change == used.FirstTerm) && !world.Faults.HasFlag(SiteFaults.Wipe))
            throw new SafetyViolationException("OneCut", $"The change {used.FirstTerm} has used another cut before that of {used.Index}.");
        world.UsedCuts = world.UsedCuts.Add(used);
    }

    private void Ask(SiteWorld world, int id, CallWork.Survey survey, Delivery delivery)
    {
        var call = world.Calls[id];
        if (NextReceiver(call, id) is { } to)
        {
            var arrives = delivery != Delivery.Late && hosts.Reaches(world, call.Node, to);
            var report = arrives ? hosts.Request(world, call.Node, to, survey.Request) : null;
            world.Late = delivery == Delivery.Late ? (call.Work!, call.Node, to) : world.Late;
            world.Calls[id].Reports = call.Reports.Add(delivery == Delivery.InTime ? report : null);
        }

        if (world.Calls[id].Reports is var reports && reports.Length == survey.Addresses.Count)
            Finish(world, id, (id == 1 ? reports.Reverse() : reports).Select(static one => one?.Value).OfType<SiteReport>().ToList());
    }

    /// <summary>Replicas accept a fence only while their site is promoting, or is the primary.</summary>
    private bool Found(SiteWorld world, int site, CallWork.Found work)
    {
        var (record, group) = (work.Picture.Record, world.Groups[site]);
        var survivors = work.Picture.AddressesOf(SiteHosts.Group).Select(address => world.Machines[SiteHosts.NumberOf(address)])
            .Where(static machine => machine.HasData).ToList();
        if (survivors.Count == 0 || survivors.Exists(static machine => machine.View.Role is not (SiteRole.Promoting or SiteRole.Primary)))
            return false;
        UseCut(world, record, work.Decision.Cut);
        if (!group.HasMembers || group.Epoch <= work.Decision.ReplacedEpoch)
        {
            var now = SiteHosts.Noon.AddHours(hosts.NodesOf(site).Any(node => world.Machines[node].IsAhead) ? 1 : 0);
            var epoch = GroupEpochs.AfterRecovery(group.Epoch, now, above: work.Decision.ReplacedEpoch ?? 0);
            world.Groups[site] = new SiteGroup(epoch, HasMembers: true);
        }
        else if (!GroupEpochs.IsRecovered(group.Epoch))
        {
            throw new SafetyViolationException("PromotionForks", $"The promotion {record.Term} has continued the original group.");
        }

        world.Fork = record.Term > world.Fork.Term ? (record.Term, site) : world.Fork;
        return true;
    }

    /// <summary>The last node of the site with the members leads the group. It follows the production rule for requests to move.</summary>
    private bool Move(SiteWorld world, int site, CallWork.Move work)
    {
        var (record, other) = (work.Picture.Record, 1 - site);
        if (record.Primary != SiteHosts.Names[site])
            throw new SafetyViolationException("GroupsMoveToPrimary", $"A call at {SiteHosts.Names[site]} moves the group under {record}.");
        UseCut(world, record, work.Cut);
        var home = world.Groups[site].HasMembers ? site : other;
        var leader = world.Machines[hosts.NodesOf(home).Last()].View;
        if (leader.Role is SiteRole.Starting or SiteRole.Halted || !leader.Record.AnswersMove(record.Term))
            return false;
        if (home == site)
            return true;
        if (world.IsPartitioned || !leader.Record.AllowsMove(record.Term)
            || world.Groups[other] != world.Groups[site] with { HasMembers = true }
            || !hosts.NodesOf(site).Any(node => world.Machines[node].HasData))
            return false;
        (world.Groups[site].HasMembers, world.Groups[other].HasMembers) = (true, false);
        return true;
    }

    private void Finish(SiteWorld world, int id, object? result) => Step(world, id, new SiteInput.WorkDone(id, result));

    private void Step(SiteWorld world, int id, SiteInput input)
    {
        ref var call = ref world.Calls[id];
        var before = call.Work;
        var work = hosts.Graph.Number(hosts.Step(world, call.Node, input).OfType<SiteEffect.Proceed>().Single().Work);
        call.HasBegun |= call.OwnTerm > 0 && work.Value is not CallWork.Fail;
        (call.Status, call.Work, call.Reports) = (CallStatus.Running, work, []);
        switch (work.Value)
        {
            case CallWork.Fail { Failure: not SmrRejectedException and var failure }:
                throw new SafetyViolationException("NoException", failure.ToString());
            case CallWork.Fail or CallWork.Succeed:
                LastFailure = (work.Value as CallWork.Fail)?.Failure.Message;
                End(world, id, work.Value is CallWork.Fail ? CallStatus.Failed : CallStatus.Succeeded);
                break;
            case CallWork.Move or CallWork.Survey { Delay.Ticks: > 0 } when work == before:
                // The clocks stand still, so this is where the call's patience would end.
                Abandon(world, id);
                break;
            case CallWork.Wait:
                ChangeLeases(world, LeaseHold.Held, LeaseHold.Ending);
                break;
            case CallWork.Survey { Request.Record: var record } when call.Command is SiteCommand.Rejoin:
                world.RejoinedTerm = record.IsRejoined ? Math.Max(world.RejoinedTerm, record.Term) : world.RejoinedTerm;
                break;
            case CallWork.Survey { Request.Record: var record } when call.OwnTerm == 0:
                // No node has the record of a first step before it is sent.
                if (Array.TrueForAll(world.Machines, machine => (machine.Disk?.Value.Record.Term ?? 0) != record.Term)
                    && record.Primary == SiteHosts.Names[hosts.SiteOf(call.Node)] && record.Term > call.KnownTerm && !record.IsComplete)
                    call.OwnTerm = record.Term;
                else
                    call.KnownTerm = record.Term;
                break;
        }
    }
}
