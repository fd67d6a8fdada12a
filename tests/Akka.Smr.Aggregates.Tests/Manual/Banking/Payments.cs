using Akka.Actor;

namespace Akka.Smr.Aggregates.Tests.Manual.Banking;

public sealed record Pay(decimal Amount);

public static class Payments
{
    // Every call with the same customer and key returns the outcome of the first.
    public static Task<SmrResult<decimal>> PayOnce(ActorSystem system, string customer, string key, decimal amount) =>
        Smr.Get(system).Client("payments").ExecuteWithKey<decimal>(new Pay(amount), $"{customer}/{key}");
}
