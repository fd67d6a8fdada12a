namespace Akka.Smr.Aggregates.Tests.Manual.Recipes.Next;

public sealed record Loaded(int Kilograms) : IFormerEvent
{
    public object Today() => new CargoAdded(1000L * Kilograms);
}

public sealed class Truck : Aggregate<long>
{
    public Truck()
    {
        Command<Load>((_, c) => Persist(new CargoAdded(1000L * c.Kilograms)).Reply(grams => grams));
        Event<CargoAdded>((grams, e) => grams + e.Grams);
    }
}
