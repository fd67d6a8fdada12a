using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Replicas.Zones;

namespace Akka.Smr.Replicas;

// Connects the components that choose the next leader: by its zone, and by whether it has applied its log.
internal sealed partial class ReplicaIncarnation
{
    private LeaderZoneDriver LeaderZone { get; }

    private SuccessorSurvey Successors { get; }

    private HandoverCorrection Handover { get; }

    private LeaderZoneDriver CreateLeaderZoneDriver() => new(
        this,
        mayTransfer: () => !Requests.Decisions.IsUnresponsive,
        transfer: to => Transfers.WhenRecorded(() => Step(Input.TransferRequested(NextNumber(), to))));

    private ZoneReport? ReportZone() => LeaderZone.Report(hasState: _handled.Count > 0 && !Versions.IsCatchingUp && !Tables.AreUnusable);

    /// <summary>
    /// Transfers leadership to a member that has applied its log. Without one, a region's request is refused, because the region repeats
    /// it. An operator's proxy repeats a request for a member that is replaying. Without a name, the operator gets the best member.
    /// </summary>
    private void Transfer(TransferLeadership transfer, IActorRef requester)
    {
        var isNamed = transfer.To.Length > 0;
        if (!transfer.IsAutomatic)
            LeaderZone.OnOperatorsTransfer(transfer.To);

        // A replica asks for leadership in order to accept changed results, and applies nothing before that.
        if (isNamed && !transfer.IsAutomatic && requester.Path.Elements.SequenceEqual(Host.Me.Path.Elements))
        {
            Start(transfer.To);
            return;
        }

        if (isNamed && !transfer.IsAutomatic)
        {
            Successors.CheckReplaying(transfer.To, isReplaying =>
            {
                if (isReplaying)
                    AdminRequests.RefuseUnfitSuccessor(transfer, requester);
                else
                    Start(transfer.To);
            });
            return;
        }

        Successors.Find(isNamed ? transfer.To : LeaderZone.ChooseSuccessor(), isOnlyChoice: isNamed, fit =>
        {
            if (fit is not null || !transfer.IsAutomatic)
                Start(fit ?? "");
            else
                AdminRequests.RefuseUnfitSuccessor(transfer, requester);
        });

        void Start(string to) => Transfers.WhenRecorded(() => AdminRequests.Transfer(to, requester));
    }

    /// <summary>A leaving node cannot wait. If no member is fit, the core's choice is still better than an election.</summary>
    private void TransferBeforeShutdown(IActorRef requester) => Successors.Find(
        LeaderZone.ChooseSuccessor(),
        isOnlyChoice: false,
        fit => Transfers.WhenRecorded(() => AdminRequests.TransferBeforeShutdown(requester, fit ?? "")));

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
            case StatusReport report when IsOurs(report.Status.Group):
                Successors.OnStatus(report.Status);
                return true;
            case SuccessorSurvey.Search overdue:
                Successors.End(overdue);
                return true;
            default:
                return false;
        }
    }
}
