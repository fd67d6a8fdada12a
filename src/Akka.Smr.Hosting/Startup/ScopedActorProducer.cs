using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Hosting.Startup;

/// <summary>Constructs each instance of an actor from a scope of its own, and disposes of that scope when the actor has stopped.</summary>
internal sealed class ScopedActorProducer(Type actorType, IServiceProvider services, ILoggingAdapter log) : IIndirectActorProducer
{
    private readonly ConcurrentDictionary<ActorBase, AsyncServiceScope> _scopes = new(ReferenceEqualityComparer.Instance);

    public Type ActorType => actorType;

    public ActorBase Produce()
    {
        var scope = services.CreateAsyncScope();
        try
        {
            var actor = (ActorBase)ActivatorUtilities.CreateInstance(scope.ServiceProvider, actorType);
            _scopes[actor] = scope;
            return actor;
        }
        catch
        {
            _ = Close(scope);
            throw;
        }
    }

    public void Release(ActorBase actor)
    {
        if (actor is not null && _scopes.TryRemove(actor, out var scope))
            _ = Close(scope);
    }

    private async Task Close(AsyncServiceScope scope)
    {
        try
        {
            await scope.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception thrown)
        {
            log.Warning(thrown, "A scoped service of the effect actor {0} has failed when it was disposed.", actorType);
        }
    }
}
