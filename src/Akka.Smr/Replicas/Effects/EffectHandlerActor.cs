using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Effects;

/// <summary>Runs a handler for one attempt, instead of a user's actor. It cancels the handler's token if it is stopped first.</summary>
/// <remarks>
/// The handler's continuations do not run in this actor, where a stop would drop them and leave the handler's resources undisposed.
/// </remarks>
internal sealed class EffectHandlerActor(EffectWorkers workers) : UntypedActor
{
    private Action? _cancel;

    protected override void OnReceive(object message)
    {
        if (message is not EffectCall call || workers.Find(call.Message.GetType()) is not { } route)
        {
            Unhandled(message);
            return;
        }

        // The source has no timer and is not disposed, because the handler may outlive this actor.
        var cancellation = new CancellationTokenSource();
        var running = Run(route, call, cancellation.Token);
        _cancel = () =>
        {
            if (!running.IsCompleted)
                cancellation.Cancel();
        };
        _ = Reply(running, Sender, cancellation.Token);
    }

    protected override void PostStop() => _cancel?.Invoke();

    private static async Task<object> Run(EffectRoute route, EffectCall call, CancellationToken cancellationToken)
    {
        try
        {
            return await route.Handle(call, cancellationToken).ConfigureAwait(false) ?? EffectCompleted.Instance;
        }
        catch (Exception thrown)
        {
            return new Status.Failure(thrown);
        }
    }

    private static async Task Reply(Task<object> running, IActorRef attempt, CancellationToken cancellationToken)
    {
        var reply = await running.ConfigureAwait(false);
        if (!cancellationToken.IsCancellationRequested)
            attempt.Tell(reply, ActorRefs.NoSender);
    }
}
