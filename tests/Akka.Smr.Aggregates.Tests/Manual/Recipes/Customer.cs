namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public sealed record Register(string Name, string Address);
public sealed record Named(string Name);
public sealed record Moved(string Address);
public sealed record CustomerState(string? Name, string? Address);

// Earlier code has persisted this event. The feeds and the history still have it.
public sealed record Registered(string Name, string Address);

public sealed class Customer : Aggregate<CustomerState>
{
    public Customer()
    {
        Command<Register>((_, c) => Persist(new Named(c.Name), new Moved(c.Address)));
        Event<Named>(Evolve);
        Event<Moved>(Evolve);
        Event<Registered>((state, e) => PartsOf(e).Aggregate(state, Evolve));
    }

    public static IEnumerable<object> PartsOf(object stored) =>
        stored is Registered old ? [new Named(old.Name), new Moved(old.Address)] : [stored];

    private static CustomerState Evolve(CustomerState state, object part) => part switch
    {
        Named e => state with { Name = e.Name },
        Moved e => state with { Address = e.Address },
        _ => state,
    };
}
