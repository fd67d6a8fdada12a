using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using static Akka.Cluster.ClusterEvent;

namespace Akka.Smr.Node;

/// <summary>
/// Logs the warning of <see cref="DowningCheck"/> when a node without a replica is up in the cluster, and then stops. Until then, the
/// resolver counts only nodes with replicas.
/// </summary>
internal sealed class DowningWatch(string warning) : TimerActor
{
    // A new node needs some time to start its groups, and to be given its replicas.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);

    // The other nodes that are up and are not known to have a replica, each with the time from which it is asked.
    private readonly Dictionary<Address, TimeSpan> _unchecked = [];

    // The nodes of the survey that is in progress; null if there is none.
    private Address[]? _asked;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(string warning) => Actor.Props.Create(() => new DowningWatch(warning));

    protected override void PreStart() => _cluster.Subscribe(Self, InitialStateAsEvents, typeof(IMemberEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case IMemberEvent { Member: { Status: MemberStatus.Up } member } when member.Address != _cluster.SelfAddress:
                _unchecked[member.Address] = Now + Interval;
                ScheduleSurvey();
                break;
            case IMemberEvent changed:
                _unchecked.Remove(changed.Member.Address);
                break;
            case Signal.SurveyDue:
                Survey();
                break;
            case InventoriesKnown known:
                OnReplies(known.Replies);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private bool IsDue(Address node) => _unchecked.TryGetValue(node, out var dueAt) && dueAt <= Now;

    private void ScheduleSurvey()
    {
        if (_asked is null && _unchecked.Count > 0 && !Timers.IsTimerActive(Signal.SurveyDue))
            Timers.StartSingleTimer(Signal.SurveyDue, Interval);
    }

    private void Survey()
    {
        Address[] due = [.. _unchecked.Keys.Where(IsDue).Order()];
        if (due.Length == 0)
        {
            ScheduleSurvey();
            return;
        }

        _asked = due;
        InventorySurvey.Start(Context, due, InventorySurvey.Timeout);
    }

    private void OnReplies(Dictionary<Address, NodeInventory?> replies)
    {
        foreach (var node in _asked!.Where(IsDue))
        {
            var state = replies.TryGetValue(node, out var reply) ? HighestStateOf(reply) : PartState.Absent;
            if (state == PartState.Data)
            {
                _unchecked.Remove(node);
            }
            else if (state is PartState.Absent or PartState.Proxy or PartState.Outside)
            {
                Context.GetLogger().Warning("The node {0} has no replica. {1}", node, warning);
                Context.Stop(Self);
                return;
            }
        }

        _asked = null;
        ScheduleSurvey();
    }

    private static PartState HighestStateOf(NodeInventory? node) =>
        node is null ? PartState.Unknown : node.ListStarted().Select(node.StateOf).DefaultIfEmpty(PartState.Absent).Max();

    private enum Signal
    {
        SurveyDue,
    }
}
