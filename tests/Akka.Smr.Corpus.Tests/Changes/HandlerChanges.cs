using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Corpus.Tests.Rollouts;
using static Akka.Smr.Corpus.Tests.Rollouts.ChangeVerdict;
using static Akka.Smr.Corpus.Tests.Rollouts.Counting;

namespace Akka.Smr.Corpus.Tests.Changes;

/// <summary>Handlers that change while the stored types stay the same.</summary>
public static class HandlerChanges
{
    public static Change ChangeEventHandler => new Change(
        Model<int, int>("event-handler"),
        Summing("event-handler", () => new Total<int>(0), (s, n) => new(s.Sum + (2 * n)), s => s.Sum)).Expecting(Stops, Stops);

    public static Change FixSpelling => new Change(Spelling("Balanse"), Spelling("Balance")).ReplyingWithText().Expecting(Works, Stops);

    public static Change PersistNewEventType =>
        new Change(Model<int, int>("new-event-type"), Model<int, int>("new-event-type")) { NewAggregate = Props.Create<Charging>() }
            .Expecting(Works, actor: null);

    // Old nodes keep deciding the old event while they run.
    public static Change UpcastInFamily => new Change(Family(Props.Create<OldTill>()), Family(Props.Create<Till>()))
        .Replacing<OldTillEvent, TillEvent>().Replacing<OldSold, Sold>().Expecting(Works, actor: null).Checked(passes: true);

    private static DomainModel Family(Props aggregate) => Model<int, int>("upcast-in-family") with { OwnAggregate = aggregate };

    private static DomainModel Spelling(string label) =>
        Of("spelling", () => new Total<int>(0), n => new Spent<int>(n), (s, e) => new(s.Sum + e.Amount), s => $"{label}: {s.Sum}");

    public sealed record Charged(int Amount);

    public abstract record OldTillEvent;

    public sealed record OldSold(int Euros) : OldTillEvent;

    public abstract record TillEvent;

    public sealed record SoldFor(int Amount, string Currency) : TillEvent;

    public sealed record Sold(int Euros) : TillEvent, IFormerEvent
    {
        public object Today() => new SoldFor(Euros, "EUR");
    }

    private sealed class OldTill : Aggregate<Total<int>>
    {
        public OldTill()
            : base(new Total<int>(0))
        {
            Command<Spent<int>>((_, spent) => Persist(new OldSold(spent.Amount)).Reply(next => next));
            Event<OldTillEvent>((total, happened) => happened is OldSold sold ? new(total.Sum + sold.Euros) : total);
            Query<Describe>(total => $"{total.Sum}");
        }
    }

    private sealed class Till : Aggregate<Total<int>>
    {
        public Till()
            : base(new Total<int>(0))
        {
            Command<Spent<int>>((_, spent) => Persist(new SoldFor(spent.Amount, "EUR")).Reply(next => next));
            Event<TillEvent>((total, happened) => happened is SoldFor sold ? new(total.Sum + sold.Amount) : total);
            Query<Describe>(total => $"{total.Sum}");
        }
    }

    private sealed class Charging : Aggregate<Total<int>>
    {
        public Charging()
            : base(new Total<int>(0))
        {
            Command<Spent<int>>((_, spent) => Persist(new Charged(spent.Amount)).Reply(next => next));
            Event<Spent<int>>((total, spent) => new(total.Sum + spent.Amount));
            Event<Charged>((total, charged) => new(total.Sum + charged.Amount));
            Query<Describe>(total => $"{total.Sum}");
        }
    }
}
