using Akka.Smr.Aggregates;

namespace Cards.Deployed;

public sealed record Spend(int Amount, string? Note = null);
public sealed record Spent(int Amount, string? Note = null);
public sealed record CardState(int Sum);

public sealed class Card : Aggregate<CardState>
{
    public Card()
    {
        Command<Spend>((_, c) => Persist(new Spent(c.Amount, c.Note)).Reply(s => s.Sum));
        Event<Spent>((state, e) => new CardState(state.Sum + e.Amount));
    }
}
