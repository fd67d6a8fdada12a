using Akka.Smr;
using Akka.Smr.Aggregates;

namespace Cards.Remove;

[DroppedMember("Note")]
public sealed record Spend(int Amount);

[DroppedMember("Note")]
public sealed record Spent(int Amount);
public sealed record CardState(int Sum);

public sealed class Card : Aggregate<CardState>
{
    public Card()
    {
        Command<Spend>((_, c) => Persist(new Spent(c.Amount)).Reply(s => s.Sum));
        Event<Spent>((state, e) => new CardState(state.Sum + e.Amount));
    }
}
