using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Corpus.Tests.Rollouts;
using Akka.Smr.StateMachines;
using Newtonsoft.Json;
using static Akka.Smr.Corpus.Tests.Rollouts.ChangeVerdict;
using static Akka.Smr.Corpus.Tests.Rollouts.Counting;
using static Akka.Smr.Corpus.Tests.Rollouts.Retyping;

namespace Akka.Smr.Corpus.Tests.Changes;

/// <summary>Refactorings of a domain model, each with the result of the check of stored types.</summary>
public static class Refactorings
{
    public enum Stage { Open, Paid }

    public static Change SecondConstructor => new Change(
            OfValues("second-constructor", n => new Price(n, "EUR"), price => $"{price.Amount}"),
            OfValues("second-constructor", n => new ConvenientPrice(n), price => $"{price.Amount}"))
        .Replacing<Price, ConvenientPrice>().Checked(passes: true);

    // The new rule rejects the first five values, which the old leader has accepted.
    public static Change StricterConstructor => new Change(
            OfValues("stricter-constructor", n => new Code(n <= 5 ? $"{n}" : $"{n:000}"), code => code.Text.TrimStart('0')),
            OfValues("stricter-constructor", n => new CheckedCode($"{n:000}"), code => code.Text.TrimStart('0')))
        .Replacing<Code, CheckedCode>().Checked(passes: true);

    public static Change ClassToRecord => InState<List<Fine>, ImmutableList<FineRecord>>(
            "class-to-record", ([], (v, n) => [.. v, new() { Amount = n }], v => Join(v.Select(fine => fine.Amount))),
            ([], (v, n) => v.Add(new(n)), v => Join(v.Select(fine => fine.Amount))))
        .Replacing<Fine, FineRecord>().ReplyingWithText().Checked(passes: true);

    public static Change ExtractBase => InState<Bill, AuditedBill>(
            "extracted-base", (new(0, ""), (v, n) => new(v.Sum + n, $"u{n}"), v => $"{v.Sum} {v.User}"),
            (new(0, ""), (v, n) => new(v.Sum + n, $"u{n}"), v => $"{v.Sum} {v.User}"))
        .Replacing<Bill, AuditedBill>().ReplyingWithText().Checked(passes: true);

    public static Change StoredToComputed => new Change(
            Summing("stored-to-computed", () => new Summed<Computed>([], 0), (s, n) => new(s.Lines.Add(n), s.Sum + n), s => s.Sum),
            Summing("stored-to-computed", () => new Computed([]), (s, n) => new(s.Lines.Add(n)), s => s.Sum))
        .Expecting(Stops, Stops).Checked(passes: false);

    public static Change StoredToComputedDeclared => new Change(
            Summing("computed-declared", () => new Summed<Declared>([], 0), (s, n) => new(s.Lines.Add(n), s.Sum + n), s => s.Sum),
            Summing("computed-declared", () => new Declared([]), (s, n) => new(s.Lines.Add(n)), s => s.Sum))
        .ReplyingWithText().Checked(passes: true);

    public static Change AddInitializedMembers => OfState(
            "added-initialized-array", () => new Limited(0), (s, n) => s with { Sum = s.Sum + n }, s => s.Sum + s.Coupons.Length)
        .ReplyingWithText().Checked(passes: true);

    // A handler that used the list would find null.
    public static Change AddPositionalList => OfState(
            "added-list", () => new WithCoupons(0, []), (s, n) => s with { Sum = s.Sum + n }, s => s.Sum)
        .ReplyingWithText().Checked(passes: false);

    public static Change MemberToBaseType => InState<Card, Means>(
            "member-to-base-type", (new(0), (_, n) => new(n), v => $"{v.Number}"),
            (new DerivedCard(0), (_, n) => new DerivedCard(n), v => $"{((DerivedCard)v).Number}"))
        .Replacing<Card, DerivedCard>().Expecting(Stops, Stops).Checked(passes: false);

    public static Change TextToEnum => InEvent<string, Stage>(
        "text-to-enum", (n => $"{(Stage)(n % 2)}", v => v), (n => (Stage)(n % 2), v => $"{v}")).Checked(passes: false);

    public static Change ListToSet => InState<List<string>, HashSet<string>>(
            "list-to-set", ([], (v, n) => [.. v, $"t{n}"], v => Join(v.Order())), ([], (v, n) => [.. v, $"t{n}"], v => Join(v.Order())))
        .ReplyingWithText().Checked(passes: false);

    public static Change GuidToTypedId => InEvent<Guid, AgentId>(
            "guid-to-typed-id", (n => new(n, 0, 0, new byte[8]), v => $"{v}"), (n => new(new(n, 0, 0, new byte[8])), v => $"{v.Value}"))
        .Checked(passes: false);

    public static Change ExtractValueInVersion =>
        new Change(Flat, Flat) { NewAggregate = Props.Create<Nesting>() }.Expecting(Works, actor: null).Checked(passes: true);

    private static DomainModel Flat => Model<int, int>("extracted-value") with { RepliesWithText = true };

    public sealed record Price(decimal Amount, string Currency);

    public sealed record ConvenientPrice(decimal Amount, string Currency)
    {
        public ConvenientPrice(decimal euros)
            : this(euros, "EUR")
        {
        }
    }

    public sealed record Code(string Text);

    public sealed record CheckedCode(string Text)
    {
        public string Text { get; } = Text.Length == 3 ? Text : throw new ArgumentException("A code has three characters.");
    }

    public sealed class Fine
    {
        public int Amount { get; set; }
    }

    public readonly record struct FineRecord(int Amount);

    public sealed record Bill(int Sum, string User);

    public abstract record Audited(string User);

    public sealed record AuditedBill(int Sum, string User) : Audited(User);

    public sealed record Summed<TRow>(ImmutableList<int> Lines, int Sum);

    public sealed record Computed(ImmutableList<int> Lines)
    {
        public int Sum => Lines.Sum();
    }

    [DroppedMember("Sum")]
    public sealed record Declared(ImmutableList<int> Lines)
    {
        public int Sum => Lines.Sum();
    }

    public sealed record Limited(int Sum)
    {
        public ImmutableArray<string> Coupons { get; init; } = [];

        public Added<int> Limit { get; init; } = new(50);
    }

    public sealed record WithCoupons(int Sum, ImmutableList<string> Coupons);

    public sealed record Card(int Number);

    public abstract record Means;

    public sealed record DerivedCard(int Number) : Means;

    [JsonConverter(typeof(AgentIdConverter))]
    public readonly record struct AgentId(Guid Value);

    public sealed class AgentIdConverter() : ConverterTests.Converter<AgentId, Guid>(static id => id.Value, static value => new(value));

    public sealed record Nested(Added<int> Sum);

    [StateMachineVersion(2)]
    private sealed class Nesting : Aggregate<Nested>
    {
        public Nesting()
            : base(new Nested(new(0)))
        {
            Command<Spent<int>>((_, spent) => Persist(spent).Reply(next => $"{next.Sum.Value}"));
            Event<Spent<int>>((state, spent) => new(new(state.Sum.Value + spent.Amount)));
            Query<Describe>(state => $"{state.Sum.Value}");
            Upgrade<Total<int>>(Flat.Aggregate, old => new Nested(new(old.Sum)));
        }
    }
}
