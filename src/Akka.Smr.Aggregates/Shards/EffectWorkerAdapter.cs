using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Stands between a group and the user's actor that works outside for its aggregates: the one knows of shards, the other of its own messages. How the user's
/// actor ends is how this one ends.
/// </summary>
internal sealed class EffectWorkerAdapter(Props worker) : UntypedActor
{
    private IActorRef _group = ActorRefs.Nobody;
    private AggregateCall? _call;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case EffectCall { Message: AggregateCall call } given when _call is null:
                (_group, _call) = (Sender, call);
                Context.Watch(Context.ActorOf(worker, "worker")).Tell(given with { Message = call.Message, Key = call.Key.Length > 0 ? call.Key : given.Key });
                break;
            case Terminated:
                Context.Stop(Self);
                break;
            case Status.Failure failure:
                _group.Tell(failure);
                break;
            default:
                _group.Tell(_call is null ? message : new AggregateAnswer(_call.Id, message, _call.Born));
                break;
        }
    }

    // Whoever calls hears of what has gone wrong, and says it.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(static _ => Directive.Escalate);
}
