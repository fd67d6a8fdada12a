using Akka.Actor;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Effects;

/// <summary>An attempt that runs a handler. It cancels the handler's token if it is stopped first.</summary>
/// <remarks>
/// The handler runs on the workers' dispatcher, and not in the actor. There, a handler that blocks would delay the stop that cancels it,
/// and a stop would drop the handler's continuations and leave its resources undisposed.
/// </remarks>
internal sealed class HandlerAttempt(EffectWorkers workers) : EffectAttempt
{
    private Action? _cancel;
    private volatile bool _hasReturned;

    protected override void Begin(EffectCall call)
    {
        // The executor creates this actor only for an effect with a route.
        var route = workers.Find(workers.RoutedTypeOf(call.Message))!;

        // The source has no timer and is not disposed, because the handler may outlive this actor.
        var cancellation = new CancellationTokenSource();
        var self = Self;

        // A simulation has one thread, which no handler may block.
        if (Context.System.Scheduler is ISimulatedScheduler)
        {
            _cancel = cancellation.Cancel;
            _ = Run(route, call, self, cancellation.Token);
            return;
        }

        // The token's callbacks are the user's code too, which must not hold the replicas' dispatcher.
        _cancel = () => _ = cancellation.CancelAsync();
        workers.DispatcherIn(Context.System).Schedule(() => _ = Run(route, call, self, cancellation.Token));
    }

    protected override void PostStop()
    {
        if (!_hasReturned)
            _cancel?.Invoke();
    }

    private async Task Run(EffectRoute route, EffectCall call, IActorRef self, CancellationToken cancellationToken)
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
            self.Tell(reply, ActorRefs.NoSender);
    }
}
