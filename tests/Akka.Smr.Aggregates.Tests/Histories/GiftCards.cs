using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Histories;

internal sealed record Credit(int Value, string? Tier = null, int Limit = 0);

internal sealed record CountedCredit(int Cents, int? Payments, int Limit = 0);

/// <summary>Begins with a welcome credit, and adds the numbers of <see cref="Note"/>. Version 1 ignores their sign.</summary>
internal class GiftCard : Aggregate<Credit>
{
    public GiftCard(Credit initial)
        : base(initial)
    {
        Command<Note>((_, note) =>
        {
            var decision = Persist(note.Numbers.Select(static number => new Noted(number, ""))).Reply(0);
            return note.Ends ? decision.End() : decision;
        });
        Event<Noted>((state, noted) => state with { Value = state.Value + (Apply.Version == 1 ? Math.Abs(noted.Number) : noted.Number) });
        Query<GetNotes>(state => $"{state.Value}{state.Tier}");
    }

    public static Props With(int welcome, string? tier = null) => Props.Create<GiftCard>(new Credit(welcome, tier));
}

[StateMachineVersion(2, Since = 1)]
internal sealed class CorrectedGiftCard(Credit initial) : GiftCard(initial);

/// <summary>Has another state, and a welcome credit of 2,500 cents.</summary>
[StateMachineVersion(2)]
internal sealed class CountingGiftCard : Aggregate<CountedCredit>
{
    public CountingGiftCard(Func<Credit, CountedCredit>? upgrade)
        : base(new CountedCredit(2500, 0))
    {
        Event<Noted>((state, noted) => new CountedCredit(state.Cents + (100 * noted.Number), state.Payments + 1));
        Query<GetNotes>(state => $"{state.Cents} in {state.Payments}");
        if (upgrade is not null)
            Upgrade(GiftCard.With(welcome: 10), upgrade);
    }

    public static Props With(Func<Credit, CountedCredit>? upgrade) => Props.Create(() => new CountingGiftCard(upgrade));
}
