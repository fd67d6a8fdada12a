using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Health;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Erases this node's data of a shard that has moved away. The local plan may be stale, so it first verifies that the shard's members have
/// all events without this node, and that the current plan does not place the shard here again. No replica of the shard runs here while
/// this actor lives, so nothing that it erases can have counted towards a quorum since that check. The eraser also gets the
/// leader's report, and keeps data that the shard has lost.
/// </summary>
/// <param name="groups">The region's groups.</param>
/// <param name="plan">This node's plan.</param>
/// <param name="shard">The shard's number.</param>
/// <param name="isStandby">True at a standby, which skips the checks: its copies count towards no quorum.</param>
/// <param name="isUnusedBootstrap">True if the data has no entry, so that it is erased although the plan adds this node.</param>
internal sealed class ShardDataCleaner(RegionGroups groups, RegionPlan plan, int shard, bool isStandby, bool isUnusedBootstrap)
    : UntypedActor
{
    private readonly string _node = groups.Settings.NodeName;
    private readonly FormerReplica _replica = new(Context, groups.NameOf(shard));

    // Null once its result has been acted on.
    private MemberStatusSurvey? _survey;
    private bool _isClean;

    public static Props Props(RegionGroups groups, RegionPlan plan, int shard, bool isStandby = false, bool isUnusedBootstrap = false) =>
        Actor.Props.Create(() => new ShardDataCleaner(groups, plan, shard, isStandby, isUnusedBootstrap));

    // The next cleaner retries whatever has failed.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(static _ => Directive.Stop);

    protected override void PreStart()
    {
        var members = plan.AddressesOf(shard);
        if (isStandby)
            Erase();
        else if (members.Count > 0)
            _survey = MemberSurveys.Start(groups.Proxy(shard, members), members, Self);
        else
            Finish(isClean: false);
    }

    // Reports in every case, and only after the child that erases has stopped: the shard cannot start here until then.
    protected override void PostStop() => Context.Parent.Tell(new CleanupCompleted(_isClean));

    protected override void PreRestart(Exception reason, object message)
    {
        // The actor does not restart, so that it reports only once.
    }

    protected override void PostRestart(Exception reason) => Context.Stop(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RequestCompleted { About: MemberStatusSurvey survey } completed:
                if (survey == _survey)
                    OnStatus(survey, completed.Result.Value as GroupStatus);
                break;
            case RequestCompleted completed when _replica.TryTakeReport(completed.Result):
                var query = new SmrQuery(new GetPlan(plan.Version), ReadConsistency.Linearizable);
                PlanRequest.Send(groups.Proxy(0, plan.AddressesOf(0)), query, MessageKind.Query, new ActorCompletion(Self, query));
                break;
            case RequestCompleted { Result: { IsDone: true, Value: PlanUpdate update } }
                when (update.Plan ?? plan) is var latest && latest.Find(shard) is { } group
                    && (isUnusedBootstrap || latest.MayErase(group, _node)):
                Erase();
                break;
            case var _ when FormerReplica.IsResult(message, out var failure):
                if (failure is not null)
                    Context.GetLogger().Warning(
                        "Group {0}: the local data of former member {1} could not be erased; retrying later: {2}",
                        groups.NameOf(shard),
                        _node,
                        failure);
                Finish(isClean: failure is null);
                break;
            case RequestCompleted or Terminated:
                Finish(isClean: false);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnStatus(MemberStatusSurvey survey, GroupStatus? status)
    {
        survey.Add(status);
        if (survey.IsIndependentOf(_node))
        {
            _survey = null;
            var members = plan.AddressesOf(shard);
            _replica.AskLeader(groups.Proxy(shard, members), members, new ActorCompletion(Self, _replica));
        }
        else if (survey.IsComplete)
        {
            Finish(isClean: false);
        }
    }

    private void Erase() =>
        _replica.Erase(isStandby ? groups.ForStandby(shard) : groups.ForReplica(plan.Find(shard)!, plan));

    private void Finish(bool isClean)
    {
        _isClean = isClean;
        Context.Stop(Self);
    }

    /// <summary>Sent to the parent once. Reports whether all data of the shard is erased.</summary>
    internal sealed record CleanupCompleted(bool IsClean) : INoSerializationVerificationNeeded;
}
