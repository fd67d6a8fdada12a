using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;
using Cards.Deployed;
using CardV1 = Cards.Deployed.Card;

namespace Cards.State;

public sealed record CountedCard(int Sum, int? Payments);

[StateMachineVersion(2)]
public sealed class Card : Aggregate<CountedCard>
{
    public Card()
        : base(new CountedCard(0, 0))
    {
        Command<Spend>((_, c) => Persist(new Spent(c.Amount, c.Note)).Reply(s => s.Sum));
        Event<Spent>((state, e) => new CountedCard(state.Sum + e.Amount, state.Payments + 1));
        Upgrade<CardState>(Props.Create<CardV1>(), old => new CountedCard(old.Sum, null));
    }
}
