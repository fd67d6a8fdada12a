using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Smr.StateMachines;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Hosting.Startup;

/// <summary>The effect handlers and the effect actor in the options of a group or region. Each attempt gets a scope of its own.</summary>
internal sealed class HostedEffects
{
    private readonly List<Action<EffectHandlers, IServiceProvider>> _handlers = [];
    private Func<ActorSystem, IServiceProvider, Props>? _actor;

    public void SetActor(Props actor) => _actor = (_, _) => actor;

    public void SetActor<TActor>()
        where TActor : ActorBase =>
        _actor = static (system, services) => Props.CreateBy(new ScopedActorProducer(typeof(TActor), services, system.Log));

    public void Add<TEffect, THandler>(Action<EffectLimits>? limits)
        where THandler : class, IEffectHandler<TEffect> =>
        _handlers.Add((handlers, services) => handlers.Add<TEffect>(
            (effect, call, cancellationToken) => Handle<TEffect, THandler>(services, effect, call, cancellationToken), limits));

    /// <summary>Returns the Props for the group or region; null if nothing is set.</summary>
    public Props? ToProps(ActorSystem system, IDependencyResolver resolver)
    {
        if (_actor is null && _handlers.Count == 0)
            return null;
        var services = resolver.GetService<IServiceProvider>();
        var handlers = new EffectHandlers();
        foreach (var add in _handlers)
            add(handlers, services);
        if (_actor is not null)
            handlers.WithActor(_actor(system, services));
        return handlers.ToProps();
    }

    private static async Task<object?> Handle<TEffect, THandler>(
        IServiceProvider services, TEffect effect, EffectCall call, CancellationToken cancellationToken)
        where THandler : class, IEffectHandler<TEffect>
    {
        var scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            // The container owns a handler that the application has registered.
            if (scope.ServiceProvider.GetService<THandler>() is { } registered)
                return await registered.Handle(effect, call, cancellationToken).ConfigureAwait(false);
            var handler = ActivatorUtilities.CreateInstance<THandler>(scope.ServiceProvider);
            try
            {
                return await handler.Handle(effect, call, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                if (handler is IAsyncDisposable disposable)
                    await disposable.DisposeAsync().ConfigureAwait(false);
                else
                    (handler as IDisposable)?.Dispose();
            }
        }
    }
}
