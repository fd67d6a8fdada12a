using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Cleanup;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Erases what this node has stored of a shard that has moved away. The node's own plan may be old, so it first makes sure: the shard's members say that
/// they have all events without this one, and the plan as it is now does not want it back. No replica of the shard runs here for as long as it lives, so
/// nothing that it erases has counted since.
/// </summary>
internal sealed class ShardDataCleaner(RegionGroups groups, RegionPlan plan, int shard) : UntypedActor
{
    private readonly string _node = groups.Settings.NodeName;

    // Null once it was acted on.
    private MemberStatusSurvey? _roll;
    private bool _isClean;

    public static Props Props(RegionGroups groups, RegionPlan plan, int shard) => Actor.Props.Create(() => new ShardDataCleaner(groups, plan, shard));

    // Whatever has failed is tried again by the next one.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(static _ => Directive.Stop);

    protected override void PreStart()
    {
        var members = plan.AddressesOf(shard);
        if (members.Count > 0)
            _roll = MemberStatusSurvey.Begin(groups.Proxy(shard, members), members, Self);
        else
            End(isClean: false);
    }

    // However it ends, and only when its eraser has: the shard waits for this.
    protected override void PostStop() => Context.Parent.Tell(new Swept(_isClean));

    protected override void PreRestart(Exception reason, object message)
    {
        // It does not begin anew, so that it ends once.
    }

    protected override void PostRestart(Exception reason) => Context.Stop(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RequestCompleted { About: MemberStatusSurvey roll } told:
                if (roll == _roll)
                    Hear(roll, (told.Result.Value as StatusReport)?.Status);
                break;
            case RequestCompleted { Result: { IsDone: true, Value: PlanUpdate news } } when (news.Plan ?? plan).Find(shard)?.HasLeft(_node) == true:
                Erase();
                break;
            case Erased erased:
                if (erased.Failure is { } failure)
                    Context.GetLogger().Warning("Group {0}: what member {1} has left here could not be erased, which is tried again later: {2}", groups.NameOf(shard), _node, failure);
                End(isClean: erased.Failure is null);
                break;
            case RequestCompleted or Terminated:
                End(isClean: false);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Hear(MemberStatusSurvey roll, GroupStatus? status)
    {
        roll.Hear(status);
        if (roll.HasDoneWithout(_node))
        {
            _roll = null;
            var question = new SmrQuery(new GetPlan(plan.Version), ReadConsistency.Linearizable);
            PlanRequest.Send(groups.Proxy(0, plan.AddressesOf(0)), question, MessageKind.Query, new ActorCompletion(Self, question));
        }
        else if (roll.IsOver)
        {
            End(isClean: false);
        }
    }

    private void Erase()
    {
        try
        {
            Context.Watch(Context.ActorBeside(Smr.Get(Context.System).EraserOf(groups.ForReplica(plan.Find(shard)!, plan))));
        }
        catch (Configuration.ConfigurationException refused)
        {
            Self.Tell(new Erased(refused.Message));
        }
    }

    private void End(bool isClean)
    {
        _isClean = isClean;
        Context.Stop(Self);
    }

    /// <summary>To its parent, once: whether nothing is left of the shard.</summary>
    internal sealed record Swept(bool IsClean) : ILocalMessage;
}
