using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Standby;

namespace Akka.Smr.Replicas;

// Dispatches to the components that follow the primary site, or serve the standby.
internal sealed partial class ReplicaIncarnation
{
    private const string StandbyRole = RoleNames.Standby;

    private StandbyFollower Follower { get; }

    private FetchServer Fetches { get; }

    private CutHandler Cuts { get; }

    public bool IsCopy => Follower.IsCopy;

    public IActorRef? CopySource => Follower.Source;

    /// <summary>The lowest index as of which this replica can provide the state.</summary>
    public LogIndex Floor => LogIndex.Max(Core.CommitIndex, Tables.StateAt ?? default);

    /// <summary>Adapts to the site's cut and role.</summary>
    public void OnSiteChanged(bool hasRoleChanged)
    {
        if (hasRoleChanged)
        {
            Host.Metrics.Standby = null;
            Membership.OnSiteRoleChanged();
            ScheduledWork.OnSiteRoleChanged();
            Requests.Admission.ProposeAgain();
            Host.Replies.NotifyLocalProxy(Describe());
        }

        Follower.OnSiteChanged();
        UpdateMetrics();
    }

    /// <summary>Makes the leader move its group to the members of a switch-over.</summary>
    public void MoveTo(Raft.Membership.Configuration target) => MemberChanges.MoveTo(target);

    private bool TryHandleSiteMessage(object message)
    {
        switch (message)
        {
            case FetchEntries request:
                Fetches.OnRequest(request);
                return true;
            case CutRequest request:
                Cuts.OnRequest(request);
                return true;
            default:
                return Follower.Receive(message) || Fetches.Receive(message);
        }
    }
}
