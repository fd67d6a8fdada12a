using Akka.Smr.Aggregates;

namespace Cards.Replace;

public sealed record Spend(int Amount, string? Note = null);
public sealed record Paid(long Cents, string Currency, string? Note);
public sealed record CardState(int Sum);

public sealed record Spent(int Amount, string? Note = null) : IFormerEvent
{
    public object Today() => new Paid(100L * Amount, "EUR", Note);
}

public sealed class Card : Aggregate<CardState>
{
    public Card()
    {
        Command<Spend>((_, c) => Persist(new Paid(100L * c.Amount, "EUR", c.Note)).Reply(s => s.Sum));
        Event<Paid>((state, e) => new CardState(state.Sum + (int)(e.Cents / 100)));
    }
}
