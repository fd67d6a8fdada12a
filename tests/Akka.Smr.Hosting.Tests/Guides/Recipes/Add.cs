using Akka.Smr.Aggregates;

namespace Cards.Add;

public sealed record Spend(int Amount, string? Note = null, string? Shop = null);
public sealed record Spent(int Amount, string? Note = null, string? Shop = null);
public sealed record CardState(int Sum, string? LastShop = null);

public sealed class Card : Aggregate<CardState>
{
    public Card()
    {
        Command<Spend>((_, c) => Persist(new Spent(c.Amount, c.Note, c.Shop)).Reply(s => s.Sum));
        Event<Spent>((state, e) => new CardState(state.Sum + e.Amount, e.Shop ?? state.LastShop));
    }
}
