using Akka.Actor;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Effects;

/// <summary>Runs a handler for one attempt, instead of a user's actor. It cancels the handler's token if it is stopped first.</summary>
/// <remarks>
/// The handler runs on this actor's dispatcher, but not in the actor. There, a handler that blocks would delay the stop that cancels it,
/// and a stop would drop the handler's continuations and leave its resources undisposed.
/// </remarks>
internal sealed class EffectHandlerActor(EffectWorkers workers) : UntypedActor
{
    private Action? _cancel;
    private volatile bool _hasReturned;

    protected override void OnReceive(object message)
    {
        if (message is not EffectCall call || workers.Find(workers.RoutedTypeOf(call.Message)) is not { } route)
        {
            Unhandled(message);
            return;
        }

        // The source has no timer and is not disposed, because the handler may outlive this actor.
        var cancellation = new CancellationTokenSource();
        _cancel = cancellation.Cancel;
        var attempt = Sender;

        // A simulation has one thread, which no handler may block.
        if (Context.System.Scheduler is ISimulatedScheduler)
            _ = Run(route, call, attempt, cancellation.Token);
        else
            Context.Dispatcher.Schedule(() => _ = Run(route, call, attempt, cancellation.Token));
    }

    protected override void PostStop()
    {
        if (!_hasReturned)
            _cancel?.Invoke();
    }

    private async Task Run(EffectRoute route, EffectCall call, IActorRef attempt, CancellationToken cancellationToken)
    {
        object reply;
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            reply = await route.Handle(call, cancellationToken).ConfigureAwait(false) ?? EffectCompleted.Instance;
        }
        catch (Exception thrown)
        {
            reply = new Status.Failure(thrown);
        }

        _hasReturned = true;
        if (!cancellationToken.IsCancellationRequested)
            attempt.Tell(reply, ActorRefs.NoSender);
    }
}
