using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Timers;
using static Akka.Cluster.ClusterEvent;

namespace Akka.Smr.Node.Clustering;

/// <summary>
/// Forms the Akka.Cluster of an application that has asked for that, by a duration in <c>form-cluster-after</c>. When a group has had a
/// stable leader for a while and this node is in no cluster, the leader's node is used as the first seed node. That node asks the others
/// for an existing cluster and creates one if there is none, and the others join through it. The actor stops once this node has joined.
/// </summary>
internal sealed class ClusterJoinFallback(SmrSettings settings) : TimerActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);

    // One group decides which node forms the cluster. It is the one whose name sorts first, so that nodes with the same groups agree.
    private GroupStarted? _group;
    private (string? Leader, long Term) _seen;
    private TimeSpan? _triedAt;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <summary>Creates the actor. It must be sent the <see cref="GroupStarted"/> of each replica.</summary>
    public static Props Props(SmrSettings settings) => Actor.Props.Create(() => new ClusterJoinFallback(settings));

    protected override void PreStart() => _cluster.Subscribe(Self, InitialStateAsEvents, typeof(IMemberEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case GroupStarted started when _group is null || string.CompareOrdinal(started.Settings.Name, _group.Settings.Name) < 0:
                _group = started;
                _seen = default;
                ScheduleCheck();
                break;
            case Signal.CheckStatus when UsesBootstrap():
                Context.Stop(Self);
                break;
            case Signal.CheckStatus:
                ScheduleCheck();
                _group!.Replica!.Tell(GetStatus.Instance);
                break;
            case StatusReport report:
                // During a switch-over the leader may be in the other site's cluster.
                if (Protocol.Sites.SiteContext.Of(Context.System).View.TakesCommands)
                    OnStatus(report.Status);
                break;
            case IMemberEvent changed when changed.Member.UniqueAddress.Equals(_cluster.SelfUniqueAddress):
                Context.Stop(Self);
                break;
            case IMemberEvent or GroupStarted:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void ScheduleCheck() => Timers.StartSingleTimer(Signal.CheckStatus, settings.FormClusterAfter / 2);

    // After its first attempt, this actor cannot tell the application's request from its own.
    private bool UsesBootstrap()
    {
        var system = (ExtendedActorSystem)Context.System;
        return ClusterJoinRules.UsesBootstrap(
            system.Settings.Config,
            JoinRequests.RunsClusterBootstrap(system),
            hasAskedToJoin: _triedAt is null && JoinRequests.Exist(system));
    }

    private void OnStatus(GroupStatus status)
    {
        // Require the same leader in two checks. A partitioned leader has stepped down by then, so two leaders cannot each create a
        // cluster.
        var isSteady = status.Leader is not null && _seen == (status.Leader, status.Term);
        _seen = (status.Leader, status.Term);
        // Do not restart joining before the first seed node has had time to look for an existing cluster.
        if (!isSteady || Now - _triedAt < 3 * _cluster.Settings.SeedNodeTimeout)
            return;
        if (!UsesBootstrap())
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
        _log.Info("This node is in no cluster: joining through {0}, where {1} leads group {2}.", seeds[0], status.Leader, status.Group);
        _cluster.JoinSeedNodes(seeds);
    }

    private enum Signal
    {
        CheckStatus,
    }
}
