using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Timers;
using static Akka.Cluster.ClusterEvent;

namespace Akka.Smr.Node.Clustering;

/// <summary>
/// Logs the warning of <see cref="DowningCheck"/> when the resolver counts a node that lacks a replica of one of this node's groups
/// or regions, and then stops.
/// </summary>
internal sealed class DowningWatch(string warning) : TimerActor
{
    // A new node needs some time to start its groups, and to be given its replicas.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly string _role = DowningCheck.CountedRole(Context.System.Settings.Config);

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
            case IMemberEvent { Member: { Status: MemberStatus.Up } member } when IsCountedPeer(member):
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

    private bool IsCountedPeer(Member node) => node.Address != _cluster.SelfAddress && (_role.Length == 0 || node.HasRole(_role));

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
        // Any node can take the place of a member that follows the cluster.
        var own = ClusterInventory.Describe(Smr.Get(Context.System), new GetInventory(0));
        var parts = own.ListStarted().Where(part => own.StateOf(part) == PartState.Data && own.Find(part) is not { Follows: true })
            .ToList();
        foreach (var node in _asked!.Where(node => IsDue(node) && parts.Count > 0))
        {
            var hasPlugin = replies.TryGetValue(node, out var reply);
            var states = parts.ConvertAll(part => hasPlugin ? reply?.StateOf(part) ?? PartState.Unknown : PartState.Absent);
            var lacking = states.FindIndex(static state => state is PartState.Absent or PartState.Proxy or PartState.Outside);
            if (lacking >= 0)
            {
                Context.GetLogger().Warning("The node {0} has no replica of {1}. {2}", node, parts[lacking].Name, warning);
                Context.Stop(Self);
                return;
            }

            if (states.TrueForAll(static state => state == PartState.Data))
                _unchecked.Remove(node);
        }

        _asked = null;
        ScheduleSurvey();
    }

    private enum Signal
    {
        SurveyDue,
    }
}
