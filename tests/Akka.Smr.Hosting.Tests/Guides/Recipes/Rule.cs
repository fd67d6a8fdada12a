using Akka.Smr.Aggregates;
using Cards.Deployed;

namespace Cards.Rule;

public sealed class Card : Aggregate<CardState>
{
    public Card()
    {
        Command<Spend>((state, c) => state.Sum + c.Amount > 500
            ? Refuse("above the limit")
            : Persist(new Spent(c.Amount, c.Note)).Reply(s => s.Sum));
        Event<Spent>((state, e) => new CardState(state.Sum + e.Amount));
    }
}
