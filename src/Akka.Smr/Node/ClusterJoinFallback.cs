using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using static Akka.Cluster.ClusterEvent;

namespace Akka.Smr.Node;

/// <summary>
/// Forms the Akka.Cluster when its first seed node is absent. Groups need no cluster, but other code on their nodes may. When a group has
/// had a stable leader for a while and this node is in no cluster, the leader's node is used as the first seed node. That node asks the
/// others for an existing cluster and creates one if there is none, and the others join through it. The actor stops once this node has
/// joined, or if Akka.Management's Cluster Bootstrap runs, which could choose another node to create a cluster.
/// </summary>
internal sealed class ClusterJoinFallback(string group, IActorRef replica, TimeSpan formAfter) : TimerActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private (string? Leader, long Term) _seen;
    private TimeSpan? _triedAt;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    // The actor exists until it has decided which cluster to join. The extension would be no evidence: it can be loaded and never started.
    private static bool RunsClusterBootstrap =>
        !((ExtendedActorSystem)Context.System).SystemGuardian.GetChild(["bootstrapCoordinator"]).IsNobody();

    public static Props Props(string group, IActorRef replica, TimeSpan formAfter) =>
        Actor.Props.Create(() => new ClusterJoinFallback(group, replica, formAfter));

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, InitialStateAsEvents, typeof(IMemberEvent));
        ScheduleCheck();
    }

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Signal.CheckStatus when RunsClusterBootstrap:
                Context.Stop(Self);
                break;
            case Signal.CheckStatus:
                ScheduleCheck();
                replica.Tell(GetStatus.Instance);
                break;
            case StatusReport report:
                // During a switch-over the leader may be in the other site's cluster.
                if (Protocol.Sites.SiteContext.Of(Context.System).View.TakesCommands)
                    OnStatus(report.Status);
                break;
            case IMemberEvent changed when changed.Member.UniqueAddress.Equals(_cluster.SelfUniqueAddress):
                Context.Stop(Self);
                break;
            case IMemberEvent:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void ScheduleCheck() => Timers.StartSingleTimer(Signal.CheckStatus, formAfter / 2);

    private void OnStatus(GroupStatus status)
    {
        // Require the same leader in two checks. A partitioned leader has stepped down by then, so two leaders cannot each create a
        // cluster.
        var isSteady = status.Leader is not null && _seen == (status.Leader, status.Term);
        _seen = (status.Leader, status.Term);
        // Do not restart joining before the first seed node has had time to look for an existing cluster.
        if (isSteady && !(Now - _triedAt < 3 * _cluster.Settings.SeedNodeTimeout))
            JoinThroughLeader(status);
    }

    private void JoinThroughLeader(GroupStatus status)
    {
        var seeds = new List<Address>();
        foreach (var member in status.Members)
        {
            if (!Address.TryParse(member.Address, out var address))
                continue;
            if (member.Name == status.Leader)
                seeds.Insert(0, address);
            else
                seeds.Add(address);
        }

        if (!status.Members.Any(member => member.Name == status.Leader) || seeds.Count == 0)
            return;
        _triedAt = Now;
        _log.Info("This node is in no cluster: joining through {0}, where {1} leads group {2}.", seeds[0], status.Leader, group);
        _cluster.JoinSeedNodes(seeds);
    }

    private enum Signal
    {
        CheckStatus,
    }
}
