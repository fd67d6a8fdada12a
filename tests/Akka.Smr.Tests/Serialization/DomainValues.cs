namespace Akka.Smr.Tests.Serialization;

/// <summary>The types of <see cref="DomainValueTests"/>.</summary>
public static class DomainValues
{
    public sealed record Box<T>(T Content);

    public sealed record Quantity
    {
        private Quantity(int pieces) => Pieces = pieces > 0 ? pieces : throw new ArgumentOutOfRangeException(nameof(pieces));

        public int Pieces { get; }

        public static Quantity Of(int pieces) => new(pieces);
    }

    public sealed class Street(string name, string zip)
    {
        public string PostCode { get; } = zip ?? throw new ArgumentNullException(nameof(zip));

        [FormerName("Road")]
        public string Name { get; } = name;
    }

    /// <summary>Has named instances among other values.</summary>
    public sealed class Rating
    {
        public static readonly Rating Worst = new(1);
        public static readonly Rating Best = new(5);

        private Rating(int number) => Stars = number;

        public int Stars { get; }

        public static Rating Of(int stars) => new(stars);
    }

    public sealed record Amount(decimal Sum);

    public sealed record Price(decimal Sum, string Currency = "EUR")
    {
        public Price(int cents)
            : this(cents / 100m, "USD")
        {
        }

        public string Note { get; init; } = "net";
    }

    public sealed record Phone(string Number, string? Label);

    public sealed class CheckedPhone
    {
        private readonly string _number;

        public CheckedPhone(string number, string? label = "home")
        {
            _number = number.StartsWith('+') ? number : throw new ArgumentException("It lacks a country code.", nameof(number));
            Label = label;
        }

        public string Number => _number;

        public string? Label { get; }

        [Newtonsoft.Json.JsonIgnore]
        public List<int> Calls { get; } = [];
    }

    public sealed class DialledPhone(string number)
    {
        private readonly string _digits = number.StartsWith('+') ? number[1..] : throw new ArgumentException("It lacks a country code.");

        public string Number { get; } = number;

        public override string ToString() => $"00{_digits}";
    }

    public sealed class Token
    {
        private readonly string _text;

        private Token(string text) => _text = $"<{text}>";

        public static Token Of(string text) => new(text);

        public override string ToString() => _text;
    }

    public sealed class Stage(int number)
    {
        public static readonly Stage Open = new(1);
        public static readonly Stage Done = new(2);
        public static readonly Stage Closed = new(2);

        public int Number { get; private set; } = number;

        public bool Follows(Stage other) => Number > other.Number;
    }

    public sealed class Quota(int left)
    {
        public static readonly Quota Small = new(1);
        public static readonly Quota Large = new(9);

        public int Left { get; private set; } = left;

        public Action Spend(int amount) => () => Left -= amount;
    }

    public sealed class Attempt
    {
        public string? Error { get; init; }

        public int Value { get => Error is null ? field : throw new InvalidOperationException(Error); init; }
    }
}
