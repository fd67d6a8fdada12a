namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public sealed record Load(int Kilograms);
public sealed record Loaded(int Kilograms);
public sealed record CargoAdded(long Grams);

public sealed class Truck : Aggregate<long>
{
    public Truck()
    {
        Command<Load>((_, c) => Persist(new Loaded(c.Kilograms)).Reply(grams => grams));
        Event<Loaded>((grams, e) => grams + (1000L * e.Kilograms));
        Event<CargoAdded>((grams, e) => grams + e.Grams);
    }
}
