using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Replicas.Zones;

namespace Akka.Smr.Replicas;

// Connects the component that moves leadership into the preferred zone.
internal sealed partial class ReplicaIncarnation
{
    private LeaderZoneDriver LeaderZone { get; }

    private LeaderZoneDriver CreateLeaderZoneDriver() => new(
        this,
        mayTransfer: () => !Requests.Decisions.IsUnresponsive,
        transfer: to => Transfers.WhenRecorded(() => Step(Input.TransferRequested(NextNumber(), to))));

    private ZoneReport? ReportZone() => LeaderZone.Report(hasState: _handled.Count > 0 && !Versions.IsCatchingUp && !Tables.AreUnusable);

    /// <summary>Lets the zone rule note a requested transfer, and choose its target if it names none.</summary>
    private TransferLeadership WithZoneRule(TransferLeadership transfer)
    {
        if (!transfer.IsAutomatic)
            LeaderZone.OnOperatorsTransfer(transfer.To);
        return transfer.To.Length > 0 ? transfer : transfer with { To = LeaderZone.ChooseSuccessor() };
    }

    private bool TryHandleZoneMessage(object message)
    {
        switch (message)
        {
            case ZoneRoundDue:
                LeaderZone.RunRound();
                return true;
            case GroupDescription description when IsOurs(description.Group):
                LeaderZone.OnDescribed(description);
                return true;
            case LeaderPreference preference:
                LeaderZone.OnPreference(preference);
                return true;
            default:
                return false;
        }
    }
}
