using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Smr.Model.Health;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Node.Clustering;

/// <summary>
/// Finds the two reasons for which a node never comes up in an Akka.Cluster, and reports them to the log and the
/// <see cref="NodeOutages"/>. It changes nothing in the cluster, and stops when the node is up.
/// </summary>
/// <param name="expectsCluster">False if the settings say how the node joins, or that it need not.</param>
internal sealed class JoinWatch(bool expectsCluster) : TimerActor
{
    // A node of a working cluster is known to all others after a few rounds.
    private const int MaxUnknownRounds = 20;

    private static readonly TimeSpan JoinExpectedWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MinRound = TimeSpan.FromMilliseconds(500);

    private static readonly Outage NoWayToJoin = new(
        OutageKind.NoWayToJoin,
        "This node is in no Akka cluster, and has no way to join one: akka.cluster.seed-nodes is empty, Cluster Bootstrap is not set up, "
        + "and nothing has called Join. Set up one of these. If the groups have a member list, akka.smr.form-cluster-after = 10 s forms a "
        + "cluster through a group's leader instead. If the program joins later, or needs no cluster, set that key to 0 s.");

    private static readonly Outage Unknown = new(
        OutageKind.UnknownToCluster,
        "This node has joined the Akka cluster, but the members do not know it. That happens if its contact is downed or lost at that "
        + "moment. An actor system can join only once, so the process must be restarted.");

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly TimeSpan _startedAt = Now;

    // The members that have seen a state of the cluster which lists this node.
    private readonly HashSet<Address> _seenBy = [];
    private int _unknownRounds;
    private bool _hasLoggedWait;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(bool expectsCluster) => Actor.Props.Create(() => new JoinWatch(expectsCluster));

    protected override void PreStart() => ScheduleCheck();

    protected override void OnReceive(object message)
    {
        if (message is not Signal.CheckDue)
        {
            Unhandled(message);
            return;
        }

        var state = _cluster.State;
        var isOutside = state.Members.IsEmpty;
        var isJoining = _cluster.SelfMember.Status is MemberStatus.Joining or MemberStatus.WeaklyUp;
        if (_cluster.IsTerminated || !(isOutside || isJoining))
        {
            Report(null);
            Context.Stop(Self);
            return;
        }

        Report(isOutside ? CheckOutside() : CheckJoining(state));
        ScheduleCheck();
    }

    private void ScheduleCheck() =>
        Timers.StartSingleTimer(Signal.CheckDue, _cluster.Settings.GossipInterval > MinRound ? _cluster.Settings.GossipInterval : MinRound);

    private Outage? CheckOutside()
    {
        if (!expectsCluster || Now - _startedAt < JoinExpectedWithin)
            return null;
        var system = (ExtendedActorSystem)Context.System;
        var runsBootstrap = JoinRequests.RunsClusterBootstrap(system);
        if (!ClusterJoinRules.HasWayToJoin(system.Settings.Config, runsBootstrap, JoinRequests.Exist(system)))
            return NoWayToJoin;

        // Cluster Bootstrap logs its own progress.
        if (!_hasLoggedWait && !runsBootstrap)
        {
            Context.GetLogger().Warning(
                "This node is in no Akka cluster yet, and waits for its seed nodes or its contact. Of the seed nodes, only the first can "
                + "form a cluster. Groups with a member list serve meanwhile.");
        }

        _hasLoggedWait = true;
        return null;
    }

    /// <summary>
    /// Members ignore the gossip of a node that they do not know, but answer its heartbeats. A node that is known can stay Joining too,
    /// while a member is unreachable. A restart would not help that node, and the reachable members have seen it.
    /// </summary>
    private Outage? CheckJoining(ClusterEvent.CurrentClusterState state)
    {
        _seenBy.UnionWith(state.SeenBy);
        var established = state.Members.Where(static member => member.Status == MemberStatus.Up).ToList();
        var reachable = established.FindAll(member => !state.Unreachable.Contains(member));
        var isKnown = established.Count == 0 || reachable.Count(member => _seenBy.Contains(member.Address)) > reachable.Count / 2;
        _unknownRounds = isKnown ? 0 : _unknownRounds + 1;
        return _unknownRounds >= MaxUnknownRounds ? Unknown : null;
    }

    private static void Report(Outage? outage)
    {
        var outages = Smr.Get(Context.System).Outages;
        if (outage is not null && outage != outages.OfJoining)
            Context.GetLogger().Warning("{0}", outage.Text);
        outages.OfJoining = outage;
    }

    private enum Signal
    {
        CheckDue,
    }
}
