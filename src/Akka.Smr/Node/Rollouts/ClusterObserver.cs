using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Timers;
using static Akka.Cluster.ClusterEvent;

namespace Akka.Smr.Node.Rollouts;

/// <summary>
/// Writes the node's <see cref="ClusterObservations"/>. It surveys the cluster until each group and region that the node has started, as a
/// replica or as a proxy, is known to have existed. So that knowledge survives a rollout that replaces every node and its storage.
/// </summary>
internal sealed class ClusterObserver : TimerActor
{
    private const int MaxDoublings = 5;

    // A node without Akka.Smr gets no messages until a survey has found that it has started it.
    private const int MaxDoublingsWithoutPlugin = 3;

    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(125);
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(2);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly ClusterObservations _observations = ClusterObservations.Of(Context.System);
    private readonly LocalReplicas _replicas = LocalReplicas.Of(Context.System);
    private readonly List<Address> _otherUpNodes = [];

    // The groups and regions that are not known to have existed.
    private readonly List<RestoreTarget> _pending = [];

    // The nodes of the survey that is in progress; null if there is none.
    private List<Address>? _surveyed;
    private int _doublings;

    /// <summary>Creates the actor. It must be sent the <see cref="GroupStarted"/> of each group that is no shard.</summary>
    public static Props Props() => Actor.Props.Create(() => new ClusterObserver());

    protected override void PreStart() => _cluster.Subscribe(Self, InitialStateAsEvents, typeof(IMemberEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case GroupStarted started:
                if (!_pending.Contains(RestoreTarget.Of(started.Settings)))
                    _pending.Add(RestoreTarget.Of(started.Settings));
                SurveySoon();
                break;
            case IMemberEvent changed:
                if (changed.Member.Address != _cluster.SelfAddress)
                    OnChanged(changed.Member);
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

    private void OnChanged(Member member)
    {
        var address = member.Address;
        _otherUpNodes.Remove(address);
        if (member.Status == MemberStatus.Up)
        {
            _otherUpNodes.Add(address);
            SurveySoon();
        }
        else
        {
            _surveyed?.Remove(address);
            _observations.Forget(address);
        }

        if (member.Status is MemberStatus.Leaving or MemberStatus.Exiting)
            _observations.Departed = _observations.Departed.Add(address.ToString()).Intersect(_replicas.Voters);
        else if (member.Status == MemberStatus.Up)
            _observations.Departed = _observations.Departed.Remove(address.ToString());
    }

    private void SurveySoon()
    {
        _doublings = 0;
        if (_surveyed is null && _pending.Count > 0)
            Timers.StartSingleTimer(Signal.SurveyDue, TimeSpan.Zero);
    }

    private void Survey()
    {
        // A group may have acknowledged commands only once it has had a leader.
        foreach (var replica in _replicas.All.Where(static one => one.State == PartState.Data && (one.IsAdmitted || one.HasLeader())))
            _observations.RecordExistence(replica.Part);
        _pending.RemoveAll(_observations.HasExisted);
        if (_pending.Count == 0 || _otherUpNodes.Count == 0)
        {
            ScheduleSurvey();
            return;
        }

        _surveyed = [.. _otherUpNodes];
        InventorySurvey.Start(Context, [.. _surveyed], SurveyTimeout);
    }

    private void OnReplies(Dictionary<Address, NodeInventory?> replies)
    {
        foreach (var node in _surveyed ?? [])
        {
            var isSilent = replies.TryGetValue(node, out var reply) && reply is null;
            if (!isSilent)
                _pending.ForEach(part => _observations.Record(part, node, reply));
        }

        _observations.WithoutPlugin = [.. (_surveyed ?? []).Where(node => !replies.ContainsKey(node))];
        _surveyed = null;
        _pending.RemoveAll(_observations.HasExisted);
        ScheduleSurvey();
    }

    private void ScheduleSurvey()
    {
        if (_pending.Count == 0)
        {
            _observations.WithoutPlugin = [];
            return;
        }

        if (!_observations.WithoutPlugin.IsEmpty)
            _doublings = Math.Min(_doublings, MaxDoublingsWithoutPlugin);
        Timers.StartSingleTimer(Signal.SurveyDue, Backoff.Doubled(FirstInterval, _doublings));
        _doublings = Math.Min(_doublings + 1, MaxDoublings);
    }

    private enum Signal
    {
        SurveyDue,
    }
}
