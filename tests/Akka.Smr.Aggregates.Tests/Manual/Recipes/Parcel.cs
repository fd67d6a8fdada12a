using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public sealed record Scan(string Depot);
public sealed record Scanned(string Depot);
public sealed record ParcelArrived(string Parcel, string Depot);
public sealed record ParcelState(string? Depot);

public sealed class Parcel : Aggregate<ParcelState>
{
    public Parcel()
    {
        Command<Scan>((_, c) =>
        {
            Effects.RunInOrder(new ParcelArrived(Id, c.Depot));
            return Persist(new Scanned(c.Depot));
        });
        Event<Scanned>((_, e) => new ParcelState(e.Depot));
    }

    public static void Register(AkkaConfigurationBuilder akka) =>
        akka.WithAggregates<Parcel>("parcels", configure: options => options.WithEffect<ParcelArrived, Relay>());
}

public interface IBroker
{
    Task Publish(object message, string messageId, CancellationToken cancellationToken);
}

public sealed class Relay(IBroker broker) : IEffectHandler<ParcelArrived>
{
    public async Task<object?> Handle(ParcelArrived effect, EffectCall call, CancellationToken cancellationToken)
    {
        await broker.Publish(effect, messageId: call.Key, cancellationToken);
        return null;
    }
}
