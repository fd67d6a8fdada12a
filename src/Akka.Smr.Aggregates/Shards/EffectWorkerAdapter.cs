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
    private AggregateEffect? _effect;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case EffectCall { Message: AggregateEffect effect } request when _effect is null:
                (_group, _effect) = (Sender, effect);
                Context.Watch(Context.ActorOf(worker, "worker")).Tell(request with
                {
                    Message = effect.Message,
                    Key = effect.Key.Length > 0 ? effect.Key : request.Key,
                    Metadata = effect.Metadata ?? CallMetadata.None,
                });
                break;
            case Terminated:
                Context.Stop(Self);
                break;
            case Status.Failure failure:
                _group.Tell(failure);
                break;
            default:
                _group.Tell(_effect is null ? message : _effect.ResultOf(message));
                break;
        }
    }

    // The parent receives the failure and reports it.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(static _ => Directive.Escalate);
}
