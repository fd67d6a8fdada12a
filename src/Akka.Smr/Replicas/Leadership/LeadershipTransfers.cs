using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Receipts;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Replicas.Zones;

namespace Akka.Smr.Replicas.Leadership;

/// <summary>Handles requests to transfer leadership: from an operator, a region, a node that is leaving, and the admission.</summary>
internal sealed class LeadershipTransfers(
    IReplicaIncarnation incarnation, AdminRequests adminRequests, NextLeaderSurvey nextLeaders, LeaderZoneDriver zone, TransferGate gate,
    CommandHandler requests) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private Term _announcedIn;

    public override void Register(ComponentRoutes routes)
    {
        routes.OnLeader<TransferLeadership>(OnRequest);
        routes.On<PrepareToLeave>(_ => OnLeaving());
        requests.Admission.Takeovers.TransferWanted += TransferToObjector;
    }

    private void OnRequest(TransferLeadership request)
    {
        // The next leader would get the retries of a stuck command before its failure is logged.
        if (requests.Decisions.IsUnresponsive)
            _host.Sender.Tell(new AdministrationDone(false, false, "A command handler is running.", null) { IsRetryable = true }, _host.Me);
        else
            Transfer(request, _host.Sender);
    }

    private void OnLeaving()
    {
        _host.IsLeaving = true;
        if (incarnation.Role == RoleKind.Leader)
            TransferBeforeShutdown(_host.Sender);
        else
            _host.Sender.Tell(ReadyToLeave.Instance, _host.Me);
    }

    /// <summary>
    /// Transfers leadership to a member that has applied its log. Without one, a region's request is refused, because the region repeats
    /// it. An operator's proxy repeats a request for a member that is replaying. Without a name, the operator gets the best member.
    /// </summary>
    private void Transfer(TransferLeadership transfer, IActorRef requester)
    {
        var isNamed = transfer.To.Length > 0;
        if (!transfer.IsAutomatic)
            zone.OnOperatorsTransfer(transfer.To);
        else if (!isNamed)
            requests.Support.ExpectRemoval();

        // A replica asks for leadership in order to accept changed results, and applies nothing before that.
        if (isNamed && !transfer.IsAutomatic && requester.Path.Elements.SequenceEqual(_host.Me.Path.Elements))
        {
            Start(transfer.To);
            return;
        }

        if (isNamed && !transfer.IsAutomatic)
        {
            nextLeaders.CheckReplaying(transfer.To, isReplaying =>
            {
                if (isReplaying)
                    adminRequests.RefuseUnfitLeader(transfer, requester);
                else
                    Start(transfer.To);
            });
            return;
        }

        nextLeaders.Find(isNamed ? transfer.To : zone.ChooseNextLeader(), isOnlyChoice: isNamed, fit =>
        {
            if (fit is not null || !transfer.IsAutomatic)
                Start(fit ?? "");
            else
                adminRequests.RefuseUnfitLeader(transfer, requester);
        });

        void Start(string to) => gate.WhenRecorded(() => adminRequests.Transfer(to, requester));
    }

    /// <summary>Transfers leadership to a member that cannot apply a decision, but can decide its command.</summary>
    private void TransferToObjector(Identity objector, Action onUnfit)
    {
        var term = incarnation.Core.Term;
        nextLeaders.Find(_host.Peers.NameOf(objector.Member) ?? "", isOnlyChoice: true, fit =>
        {
            if (incarnation is not { HasEnded: false, Role: RoleKind.Leader } || incarnation.Core.Term != term)
                return;
            if (fit is null || _host.Acceptance is not null)
            {
                onUnfit();
                return;
            }

            if (requests.Decisions.IsUnresponsive)
                return;
            if (_announcedIn != term)
                _host.Announce(LogLevel.InfoLevel, $"leadership moves to {fit}, whose code cannot apply this leader's decisions.");
            _announcedIn = term;
            gate.WhenRecorded(() => incarnation.Step(Input.TransferRequested(incarnation.NextNumber(), objector.Member)));
        });
    }

    /// <summary>A leaving node cannot wait. If no member is fit, the core's choice is still better than an election.</summary>
    private void TransferBeforeShutdown(IActorRef requester) => nextLeaders.Find(
        zone.ChooseNextLeader(),
        isOnlyChoice: false,
        fit => gate.WhenRecorded(() => adminRequests.TransferBeforeShutdown(requester, fit ?? "")));
}
