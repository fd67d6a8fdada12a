using Akka.Actor;
using Akka.Util;

namespace Akka.Smr.Corpus.Tests.Models;

/// <summary>Objects that static fields hold, and that programs compare by reference.</summary>
public static class NamedInstances
{
    public interface IPhase;

    public static DomainModel SingletonInState => Of(
        "singleton-in-state", () => new Ticket(null, 0), step => new Added<bool>(step == 2),
        (ticket, closes) => new Ticket(closes.Value ? Closed.Instance : ticket.Phase, ticket.Comments + 1),
        ticket => $"{ticket.Comments} {ticket.Phase == Closed.Instance}");

    public static DomainModel SingletonInCommands =>
        OfValues<IPhase>("singleton-in-commands", _ => Closed.Instance, phase => $"{phase == Closed.Instance}");

    public static DomainModel PublicConstructor => OfValues(
        "enumeration-class", step => step % 2 == 0 ? CardType.Debit : CardType.Credit, type => $"{type.Name} {type == CardType.Debit}");

    public static DomainModel PrivateConstructor => OfValues(
        "closed-enumeration", step => step % 2 == 0 ? Fee.Flat : Fee.Share, fee => $"{fee.For(200)} {fee == Fee.Flat}");

    public static DomainModel WithoutMembers =>
        OfValues("enumeration-without-members", step => step % 2 == 0 ? Side.Buy : Side.Sell, side => $"{side == Side.Buy}");

    public static DomainModel EqualMembers =>
        OfValues("enumeration-with-equal-members", step => step % 2 == 0 ? Vat.Books : Vat.Food, vat => $"{vat.Percent}");

    public static DomainModel EnumerationInState => Of(
        "enumeration-in-state", () => new Values<Fee>([]), step => new Added<bool>(step % 2 == 0),
        (state, isFlat) => new Values<Fee>(state.Items.Add(isFlat.Value ? Fee.Flat : Fee.Share)),
        state => Join(state.Items.Select(fee => fee == Fee.Flat))) with
    {
        RepliesWithText = true,
    };

    public static DomainModel MutableLookAlike => Of(
        "mutable-look-alike", () => new Values<Tally>([]), _ => new Added<bool>(true),
        (state, _) =>
        {
            state.Items.ForEach(tally => tally.Increment());
            return new Values<Tally>(state.Items.Add(Tally.Create()));
        },
        state => $"{Join(state.Items.Select(tally => tally.Count))} {Tally.Zero.Count}");

    public static DomainModel MethodInSubclass => OfValues(
        "enumeration-with-method", step => step % 2 == 0 ? Stage.Draft : Stage.Sent, stage => $"{stage.CanEdit()}");

    public static DomainModel PrivateSettersAndMethod => OfValues(
        "closed-enumeration-with-setters", step => step % 2 == 0 ? Rate.Low : Rate.High, rate => $"{rate.For(200)} {rate == Rate.Low}");

    public static DomainModel MapperConstructorAndMethod => OfValues(
        "mapped-enumeration-with-method", step => step % 2 == 0 ? Step.First : Step.Last, one => $"{one == Step.Last}");

    public static DomainModel SurrogateUnderHyperion => Of(
        "hyperion-surrogated-singleton", () => new Packed<Parked[]>([]), _ => new Packed<Parked>(Parked.Instance),
        (state, added) => new([.. state.Value, added.Value]), state => Join(state.Value.Select(phase => phase == Parked.Instance)));

    public sealed record Packed<T>(T Value) : IHyperion;

    public sealed class Parked : ISurrogated
    {
        public static readonly Parked Instance = new();

        public ISurrogate ToSurrogate(ActorSystem system) => new Surrogate();

        public sealed class Surrogate : ISurrogate
        {
            public ISurrogated FromSurrogate(ActorSystem system) => Instance;
        }
    }

    public sealed class Stage(int id, string name) : Enumeration(id, name)
    {
        public static readonly Stage Draft = new(1, nameof(Draft));
        public static readonly Stage Sent = new(2, nameof(Sent));

        public bool CanEdit() => this == Draft;
    }

    public sealed class Rate
    {
        public static readonly Rate Low = new(7);
        public static readonly Rate High = new(19);

        private Rate(int percent) => Percent = percent;

        public int Percent { get; private set; }

        public int For(int amount) => amount * Percent / 100;
    }

    public sealed class Step
    {
        public static readonly Step First = new(1);
        public static readonly Step Last = new(2);

        private Step()
        {
        }

        private Step(int number) => Number = number;

        public int Number { get; private set; }

        public bool Follows(Step other) => Number > other.Number;
    }

    public sealed record Ticket(IPhase? Phase, int Comments);

    public sealed class Closed : IPhase
    {
        public static readonly Closed Instance = new();

        private Closed()
        {
        }
    }

    public abstract class Enumeration(int id, string name)
    {
        public int Id { get; private set; } = id;

        public string Name { get; private set; } = name;

        public override bool Equals(object? obj) => obj is Enumeration other && other.GetType() == GetType() && other.Id == Id;

        public override int GetHashCode() => Id;
    }

    public sealed class CardType(int id, string name) : Enumeration(id, name)
    {
        public static readonly CardType Credit = new(1, nameof(Credit));
        public static readonly CardType Debit = new(2, nameof(Debit));
    }

    public sealed class Fee
    {
        private readonly Func<int, int> _rule;

        private Fee(Func<int, int> rule) => _rule = rule;

        public static Fee Flat { get; } = new(_ => 5);

        public static Fee Share { get; } = new(amount => amount / 100);

        public int For(int amount) => _rule(amount);
    }

    public sealed class Side
    {
        public static readonly Side Buy = new();
        public static readonly Side Sell = new();

        private Side()
        {
        }
    }

    public sealed class Vat(int percent)
    {
        public static readonly Vat Books = new(7);
        public static readonly Vat Food = new(7);

        public int Percent { get; } = percent;
    }

    public sealed class Tally
    {
        public static readonly Tally Zero = new();

        private Tally()
        {
        }

        public int Count { get; private set; }

        public static Tally Create() => new();

        public void Increment() => Count++;
    }
}
