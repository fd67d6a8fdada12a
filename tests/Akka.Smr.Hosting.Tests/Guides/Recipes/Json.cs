using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;
using Cards.Deployed;
using CardV1 = Cards.Deployed.Card;

namespace Cards.Json;

public interface IStored;

public sealed record Charged(int Amount, string? Note) : IStored;
public sealed record Charges(int Sum) : IStored;

[StateMachineVersion(2)]
public sealed class Card : Aggregate<Charges>
{
    public Card()
    {
        Command<Spend>((_, c) => Persist(new Charged(c.Amount, c.Note)).Reply(s => s.Sum));
        Event<Charged>((state, e) => new Charges(state.Sum + e.Amount));
        Event<Spent>((state, e) => new Charges(state.Sum + e.Amount));
        Upgrade<CardState>(Props.Create<CardV1>(), old => new Charges(old.Sum));
    }
}
