namespace Akka.Smr.Aggregates.Tests.Manual.Banking;

public sealed record Spend(int Amount, string? Shop = null);        // Shop is new.
public sealed record Spent(int Amount, string? Shop = null);
public sealed record CardState([FormerName("Sum")] int Total);      // Total was named Sum.

public sealed class Card : Aggregate<CardState>
{
    public Card()
    {
        // The limit is new. The event handler computes the same state as before.
        Command<Spend>((_, c) => c.Amount > 500 ? Refuse("above the limit") : Persist(new Spent(c.Amount, c.Shop)));
        Event<Spent>((state, e) => new CardState(state.Total + e.Amount));
    }
}
