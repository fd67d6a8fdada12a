using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>Answers requests while no Raft core runs. Every request gets a reply, even if it is a refusal.</summary>
internal static class UnavailableReplies
{
    /// <summary>Answers the current message. Returns false if it is not a request.</summary>
    public static bool TrySend(object message, string stage, ReplicaContext host, GroupStatus lastStatus)
    {
        switch (message)
        {
            case CommandBatch batch:
                host.Replies.RefuseAll(batch.Requests);
                return true;
            case QueryBatch batch:
                host.Replies.RefuseAll(batch.Requests);
                return true;
            case PastQuery request:
                host.Replies.RefuseAll([request.Request]);
                return true;
            case ReadEvents request:
                Reply(new EventsPage(request.Id, EventsAnswer.NotHere, 0, default));
                return true;
            case AwaitIndex request:
                Reply(new IndexKnown(request.Id, 0));
                return true;
            case GetStatus:
                Reply(StatusReports.Report(lastStatus, host.Health, stage, leader: null, isRunning: false));
                return true;
            case ChangeMembership or ChangeLease or ChangeSessions or TransferLeadership or ResumeScheduledWork:
                // The group may still have a leader on another node.
                Reply(new AdministrationDone(false, false, Reason(), null) { IsRetryable = true });
                return true;
            case DemandSnapshot or GetDigest or GetLog or ReadBackup or ReplaceState or AcceptResults or TakeFinalSnapshot:
                Reply(new AdministrationDone(false, false, Reason(), null));
                return true;
            case DescribeGroup request when request.Group == host.Settings.Name:
                Reply(new GroupDescription(host.Settings.Name, [], [], null, 0) { Fault = Reason(), Region = host.Settings.Region });
                return true;
            case PrepareToLeave:
                host.IsLeaving = true;
                Reply(ReadyToLeave.Instance);
                return true;
            case WatchLeaders:
                host.Replies.SubscribeLocalProxy(host.Sender, known: null);
                return true;
            case FetchEntries request:
                Reply(new FetchedEntries(request.Id, FetchAnswer.Unavailable, default));
                return true;
            case CutRequest { Step: not CutStep.Abort } request:
                Reply(new CutReply(request.Id, request.Step, host.Settings.Name, IsDone: false));
                return true;
            default:
                return false;
        }

        void Reply(object reply) => host.Sender.Tell(reply, host.Me);
        string Reason() => $"The replica is {stage}: {host.Health.Detail ?? "it is not ready yet."}";
    }
}
