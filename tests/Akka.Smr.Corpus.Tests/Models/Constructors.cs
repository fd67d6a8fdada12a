using System.Text.Json.Serialization;

namespace Akka.Smr.Corpus.Tests.Models;

/// <summary>The ways in which value objects are constructed.</summary>
public static class Constructors
{
    [Flags]
    public enum Rights { None = 0, Read = 1, Write = 2, All = Read | Write }

    public static DomainModel Private => OfValues("private-constructor", Quantity.Of, quantity => $"{quantity}");

    public static DomainModel OtherParameterName =>
        OfValues("other-parameter-name", step => new Place("Ulm", $"{step}"), place => place.Town + place.PostCode);

    public static DomainModel Usable => OfValues(
        "usable-constructors",
        step => (
            Marked: Seats.Of(step), Primary: new Money(step, "EUR"), Validating: new Percent(step),
            Required: new User { Name = $"n{step}", Roles = step % 2 == 0 ? [] : ["owner"], Rights = (Rights)(step % 4) }),
        one => $"{one.Marked} {one.Primary.Amount} {one.Primary.Currency} {one.Validating} {one.Required.Name} {Join(one.Required.Roles)} "
            + one.Required.Rights);

    public sealed record Quantity
    {
        private Quantity(int pieces) => Pieces = pieces;

        public int Pieces { get; }

        public static Quantity Of(int pieces) => new(pieces);
    }

    public sealed class Place(string town, string zip)
    {
        public string Town { get; } = town;

        public string PostCode { get; } = zip ?? throw new ArgumentNullException(nameof(zip));
    }

    public sealed record Seats
    {
        [JsonConstructor]
        private Seats(int count) => Count = count;

        public int Count { get; }

        public static Seats Of(int count) => new(count);
    }

    public sealed class Money(decimal amount, string currency)
    {
        public decimal Amount => amount;

        public string Currency => currency;
    }

    public readonly record struct Percent
    {
        public Percent(int value) => Value = value <= 100 ? value : throw new ArgumentOutOfRangeException(nameof(value));

        public int Value { get; }
    }

    public sealed class User
    {
        public required string Name { get; init; }

        public List<string> Roles { get; init; } = ["guest"];

        public Rights Rights { get; init; }
    }
}
