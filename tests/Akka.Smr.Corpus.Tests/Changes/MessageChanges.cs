using Akka.Smr.Corpus.FSharp;
using Akka.Smr.Corpus.Tests.Rollouts;
using static Akka.Smr.Corpus.Tests.Rollouts.ChangeVerdict;
using static Akka.Smr.Corpus.Tests.Rollouts.Counting;

namespace Akka.Smr.Corpus.Tests.Changes;

/// <summary>Changes to a command that is also an event, alone or together with the state.</summary>
public static class MessageChanges
{
    public enum Channel { Shop, Web }

    public enum Carrier { Post }

    public enum NewCarrier { Post, Express }

    public enum Speed { Slow }

    public enum NewSpeed { Slow, Fast }

    public union Code(string);

    public union CodeOrLine(string, Line);

    public union Mark(string);

    public union MarkOrNumber(string, int);

    public static Change AddMember =>
        OfEvent("add-event-member", n => new WithShop(n, "Oslo"), e => e.Amount).Expecting(HeldBack, HeldBack);

    public static Change AddDroppableMember => OfEvent("add-droppable-member", n => new WithTrace(n, "7f"), e => e.Amount);

    public static Change Rename => OfEvent("event-former-name", n => new Renamed(n), e => e.Price);

    public static Change RenameUndeclared => OfEvent("event-rename", n => new Undeclared(n), e => e.Price).Expecting(Stops, Stops);

    public static Change Replace => new Change(
        OfAmounts("replaced-member", n => new WithFax(n, "123"), e => e.Amount),
        OfAmounts("replaced-member", n => new WithWish(n, "window"), e => e.Amount)).Expecting(HeldBack, HeldBack);

    public static Change AddUnrelatedMembers => OfBoth(
        "two-added-members", () => new Card(0), n => new FromWeb(n), (s, e) => s with { Sum = s.Sum + e.Amount }, s => s.Sum);

    public static Change AddValueThatReachesTheState => OfBoth(
        "passed-value", () => new NotedCard(0), n => new Noted(n, "gift"), (s, e) => new(s.Sum + e.Amount, e.Note ?? s.Note), s => s.Sum)
        .Expecting(HeldBack, HeldBack);

    public static Change AddEnumToSharedType => new(
        Of("shared-enum", () => new Values<Line>([]), n => new Added<Line>(new(n)), (s, e) => new(s.Items.Add(e.Value)),
            s => Join(s.Items.Select(line => line.Amount))),
        Of("shared-enum", () => new Values<SoldLine>([]), n => new Added<SoldLine>(new(n)), (s, e) => new(s.Items.Add(e.Value)),
            s => Join(s.Items.Select(line => line.Amount))));

    public static Change UseNewEnumMember => new Change(
            OfAmounts("new-enum-member", n => new Shipped(n, Carrier.Post), e => e.Amount),
            OfAmounts("new-enum-member", n => new Hurried(n, n % 2 == 0 ? NewCarrier.Express : NewCarrier.Post), e => e.Amount))
        .Expecting(HeldBack, HeldBack);

    public static Change UseNewEnumMemberInSubtype => WithLateValue<Delivery, Delivery>(
        "new-enum-member-in-subtype", new ByCarrier(Carrier.Post), new ByNewCarrier(NewCarrier.Post), new ByNewCarrier(NewCarrier.Express))
        .Replacing<ByCarrier, ByNewCarrier>();

    public static Change UseNewEnumMemberInObject =>
        WithLateValue<object, object>("new-enum-member-in-object", Speed.Slow, NewSpeed.Slow, NewSpeed.Fast).Replacing<Speed, NewSpeed>();

    public static Change UseNewEnumMemberInUntypedRecord => WithLateValue<object[], object[]>(
        "new-enum-member-in-untyped", [new Label(Carrier.Post)], [new NewLabel(NewCarrier.Post)], [new NewLabel(NewCarrier.Express)])
        .Replacing<Label, NewLabel>();

    public static Change UseFractionInSecondField => WithLateValue(
        "fraction-in-second-field", Orders.Load.NewPallet(1.5, 2), Orders.ExactLoad.NewPallet(1.5, 2),
        Orders.ExactLoad.NewPallet(1.5, 2.5));

    public static Change UseFractionInOtherCase => WithLateValue<Orders.Load[], Orders.ExactLoad[]>(
        "fraction-in-other-case", [Orders.Load.NewSack(1, 2.5)], [Orders.ExactLoad.NewSack(1, 2.5), Orders.ExactLoad.NewPallet(1, 2)],
        [Orders.ExactLoad.NewPallet(1, 2.5)]);

    public static Change UseFractionInUnion =>
        WithLateValue("fraction-in-union", Orders.Weight.NewKilos(2), Orders.ExactWeight.NewKilos(2), Orders.ExactWeight.NewKilos(2.5));

    public static Change UseNewUnionCase => WithLateValue("new-union-case", Orders.Size.Small, Orders.NewSize.Small, Orders.NewSize.Huge);

    // The old build can read the value, but its union has no such case.
    public static Change UseNewCase => WithLateValue<Code, CodeOrLine>("new-case", "a", "a", new Line(1));

    public static Change UseNewScalarCase => WithLateValue<Mark, MarkOrNumber>("new-scalar-case", "a", "a", 1);

    public static Change UseNewInstance => WithLateValue("new-instance", Zone.Home, NewZone.Home, NewZone.Overseas);

    private static Change WithLateValue<TOld, TNew>(string name, TOld old, TNew same, TNew late) => new Change(
            OfAmounts(name, n => new Before<TOld>(n, old), e => e.Amount),
            OfAmounts(name, n => new After<TNew>(n, n == Rollout.LateCommand ? late : same), e => e.Amount))
        .Expecting(HeldBack, HeldBack);

    public sealed record Before<T>(int Amount, T Value);

    public sealed record After<T>(int Amount, T Value);

    public sealed record Label(Carrier Carrier);

    public sealed record NewLabel(NewCarrier Carrier);

    public abstract record Delivery;

    public sealed record ByCarrier(Carrier Carrier) : Delivery;

    public sealed record ByNewCarrier(NewCarrier Carrier) : Delivery;

    public sealed class Zone
    {
        public static readonly Zone Home = new(1);
        public static readonly Zone Abroad = new(2);

        private Zone(int days) => Days = days;

        public int Days { get; }
    }

    public sealed class NewZone
    {
        public static readonly NewZone Home = new(1);
        public static readonly NewZone Abroad = new(2);
        public static readonly NewZone Overseas = new(9);

        private NewZone(int days) => Days = days;

        public int Days { get; }
    }

    public sealed record Shipped(int Amount, Carrier Carrier);

    public sealed record Hurried(int Amount, NewCarrier Carrier);

    public sealed record WithShop(int Amount, string? Shop = null);

    public sealed record WithTrace(int Amount, [MayBeDropped] string? Trace = null);

    public sealed record Renamed([FormerName("Amount")] int Price);

    public sealed record Undeclared(int Price);

    public sealed record WithFax(int Amount, string? Fax);

    [DroppedMember("Fax")]
    public sealed record WithWish(int Amount, string? Wish = null);

    public sealed record FromWeb(int Amount, string Channel = "web");

    public sealed record Card(int Sum, string? Nickname = null);

    public sealed record Noted(int Amount, string? Note = null);

    public sealed record NotedCard(int Sum, string? Note = null);

    public sealed record Line(int Amount);

    public sealed record SoldLine(int Amount, Channel Channel = Channel.Shop);
}
