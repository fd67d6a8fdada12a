using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;

namespace Akka.Smr.Node.Slots;

/// <summary>The part of a <see cref="SlotKeeper"/> that chooses what its next survey writes first: a record, a claim or nothing.</summary>
internal sealed class NextWrite(ActorSystem system, SlotStorage storage, SlotNodes nodes, NodeZones zones, FailoverWatch failover)
{
    private SlotChoice _claim;
    private FailoverRecord? _record;
    private TimeSpan? _vacantSince;

    public bool IsPlanned => _claim.Claim is not null || _record is not null;

    /// <summary>The view after which this node has last tried to write a claim.</summary>
    public FailoverView Basis { get; private set; } = failover.View;

    private TimeSpan Now => system.Scheduler.MonotonicClock;

    public Props CreateSurvey() => SlotSurvey.Props(storage, failover.View, _claim, _record);

    public void Clear()
    {
        _claim = default;
        _record = null;
    }

    public void Observe(IReadOnlyList<SlotView> slots) =>
        _vacantSince = slots.Any(static slot => slot.IsVacant) ? _vacantSince ?? Now : null;

    /// <summary>Chooses a decision, the claim of a spare's choice, or the claim with which a holder gets a new writer.</summary>
    public void Plan(IReadOnlyList<SlotView> slots, SlotTenure? tenure, SlotChoice choice)
    {
        var mayClaim = tenure is not null || choice.Claim is not null;
        _record = failover.Decide(slots, tenure, needsRecord: mayClaim);
        _claim = _record is not null ? default
            : tenure is not null ? tenure.ClaimAgain()
            : choice.Claim is not { } claim || LeavesToOthers(slots, claim) ? default
            : choice with { Claim = failover.WithWriter(claim, choice.Slot) };
        if (_claim.Claim is not null)
            Basis = failover.View;
    }

    private bool LeavesToOthers(IReadOnlyList<SlotView> slots, SlotClaim claim)
    {
        if (claim.Number == 1 || claim.Member == storage.Slots.NodeName || _vacantSince is not { } since)
            return false;
        var vacant = slots.Count(static slot => slot.IsVacant);
        return FailedReplicas.Of(system).IsEmpty
            ? SpareRules.LeavesToEarlier(vacant, zones.CountEarlierSpares(slots), Now - since)
            : SpareRules.LeavesToAll(vacant, nodes.Spares(slots).Count(spare => spare != nodes.SelfAddress), Now - since);
    }
}
