using Akka.Smr;
using Akka.Smr.Aggregates;

namespace Cards.Rename;

public sealed record Spend(int Amount, string? Note = null);

[FormerName("Spent")]
public sealed record Charged(int Amount, string? Note = null);
public sealed record CardState([FormerName("Sum")] int Total);

public sealed class Card : Aggregate<CardState>
{
    public Card()
    {
        Command<Spend>((_, c) => Persist(new Charged(c.Amount, c.Note)).Reply(s => s.Total));
        Event<Charged>((state, e) => new CardState(state.Total + e.Amount));
    }
}
