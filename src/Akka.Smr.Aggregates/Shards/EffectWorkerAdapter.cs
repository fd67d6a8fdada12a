using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Adapts between a group, which sends shard envelopes, and the user's effect actor, which handles its own messages. It stops or fails when
/// the user's actor does.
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

    // The parent receives the failure and reports it.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(static _ => Directive.Escalate);
}
