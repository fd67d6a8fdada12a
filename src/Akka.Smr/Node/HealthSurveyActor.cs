using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Node;

/// <summary>
/// Feeds <see cref="HealthMetrics"/> while a listener reads them. A group is surveyed by the node of its leader, and by those of members
/// that know no leader. The leader's own view would not do: it misses the faults of followers, and everything while it is quiesced. A
/// status request wakes no group.
/// </summary>
#pragma warning disable CA1001 // PostStop disposes the metrics.
internal sealed class HealthSurveyActor : TimerActor
#pragma warning restore CA1001
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(2);

    private readonly HealthMetrics _metrics = new();
    private readonly HashSet<IActorRef> _replicas = [];

    // The answers of this round by group. The first is that of the local replica.
    private readonly Dictionary<string, List<GroupStatus>> _answers = new(StringComparer.Ordinal);

    private enum Step
    {
        Ask,
        Judge,
    }

    public static Props Props() => Actor.Props.Create(static () => new HealthSurveyActor());

    protected override void PreStart() => Timers.StartSingleTimer(Step.Ask, Interval);

    protected override void PostStop() => _metrics.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case GroupStarted { Replica: { } replica }:
                _replicas.Add(replica);
                break;
            case Step.Ask:
                StartRound();
                break;
            case StatusReport { Status: var own } when _replicas.Contains(Sender):
                AskMembers(own);
                break;
            case StatusReport { Status: var status }:
                _answers.GetValueOrDefault(status.Group)?.Add(status);
                break;
            case Step.Judge:
                _metrics.Verdicts =
                [
                    .. _answers.Select(static group =>
                        (group.Key, group.Value[0].Node, HealthRules.Judge(new GroupObservation(group.Value[0].Members, group.Value)))),
                ];
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>Returns false for a standby replica, and for one that has left its group or has not found it yet.</summary>
    private static bool IsMember(GroupStatus own) =>
        !own.IsStandby() && own.Members.Any(member => member.Name == own.Node)
        && own is not ({ Role: RoleNames.Stopped, Fault: null } or { FaultKind: ReplicaFault.NotAMember });

    private void StartRound()
    {
        Timers.StartSingleTimer(Step.Ask, Interval);
        if (!HealthMetrics.IsObserved)
        {
            _metrics.Verdicts = [];
            return;
        }

        _answers.Clear();
        foreach (var replica in _replicas)
            replica.Tell(GetStatus.Instance, Self);
        Timers.StartSingleTimer(Step.Judge, ReplyTimeout);
    }

    private void AskMembers(GroupStatus own)
    {
        if (!IsMember(own) || (own.Leader is not null && !own.IsLeader()) || !_answers.TryAdd(own.Group, [own]))
            return;
        foreach (var member in own.Members)
        {
            if (member.Name != own.Node && AddressCache.TryParse(member.Address, out var node))
                Context.ActorSelection(GroupPaths.ReplicaAt(node, own.Group)).Tell(GetStatus.WithLinks, Self);
        }
    }
}
