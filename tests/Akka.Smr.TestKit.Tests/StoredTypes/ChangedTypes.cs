using System.Collections.Immutable;
using Akka.Smr.StateMachines;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;

namespace Akka.Smr.TestKit.Tests.StoredTypes;

/// <summary>The first release; see <see cref="Releases"/>.</summary>
public static class V1
{
    public enum Phase { Open, Paid }
    public enum Inserted { Open, Paid }
    public enum Lost { Open, Paid }
    public enum NewZero { Open, Paid }

    public interface IPet;

    public sealed record Box<T>(T Value);
    public sealed record Added(int Sum);
    public sealed record AddedRequired(int Sum);
    public sealed record AddedList(int Sum);
    public sealed record AddedName(int Sum);
    public sealed record Currency(string Code);
    public sealed record Amount(int Cents);
    public sealed record Overloaded(decimal Sum);
    public sealed record Encapsulated(List<int> Items);
    public sealed record TwoRenames(int Sum, int Fees);

    public sealed class Tier(int days)
    {
        public static readonly Tier Basic = new(1);
        public static readonly Tier Silver = new(1);

        public int Days { get; } = days;
    }

    public sealed class Labelled(string label)
    {
        public static readonly Labelled Open = new("Open");
        public static readonly Labelled Closed = new("Canceled");

        public string Label { get; } = label;
    }

    public sealed record Renamed(int Sum);
    public sealed record RenamedSilently(int Sum);
    public sealed record Rewritten(int Sum);
    public sealed record Replaced(int Sum, string Nickname);
    public sealed record Reordered(int Sum, int Fees);
    [DroppedMember("Nickname")]
    public sealed record Reused(int Sum);
    public sealed record OldName(int Sum);
    public sealed record Gone(int Sum);
    public sealed record Converted(int Sum);
    public sealed record Cat(int Lives) : IPet;
    public abstract record Shape;
    public sealed record Circle(int Radius) : Shape;
    public sealed record Tree(int Value, List<Tree> Children, Growing<int>? More);
    public sealed record Growing<T>(Growing<List<T>>? Next);
    [JsonConverter(typeof(VersionConverter))]
    public sealed record Opaque(int Value);

    public sealed record Wallet(int Sum, int Fees) : IHyperion;
    public sealed record InPlace(int Sum, int Fees) : IHyperion;
    public sealed record InPlaceSilently(int Sum, int Fees) : IHyperion;
    public sealed record Shuffled(int Sum, int Fees) : IHyperion;
    public sealed record Longer(int Sum) : IHyperion;
    public sealed record Cached(int Sum) : IHyperion;
    public sealed record Bound(int Sum);
    public sealed record Packed<T>(T Value) : IHyperion;
}

/// <summary>The second release.</summary>
public static class V2
{
    public enum Phase { Open, [FormerName("Paid")] Settled, Closed }
    public enum Inserted { Open, Sent, Paid }
    public enum Lost { Open }
    public enum NewZero { Paid, Open }

    public interface IPet;

    public sealed record Box<T>(T Value);
    public sealed record Added(int Sum, ImmutableList<string>? Notes = null);
    public sealed record AddedRequired(int Sum, [property: JsonRequired] string Owner);
    public sealed record AddedList(int Sum, ImmutableList<string> Tags);

    public sealed record TwoRenames(int Balance, int Tax);

    public sealed class Tier(int days)
    {
        public static readonly Tier Basic = new(1);
        public static readonly Tier Silver = new(1);
        public static readonly Tier Gold = new(1);

        public int Days { get; } = days;
    }

    public sealed class Labelled(string label)
    {
        public static readonly Labelled Open = new("Open");
        public static readonly Labelled Closed = new("Cancelled");

        public string Label { get; } = label;
    }

    public sealed record Overloaded(decimal Sum)
    {
        public Overloaded(int cents)
            : this(cents / 100m)
        {
        }
    }

    public sealed class Encapsulated
    {
        private readonly List<int> _items = [];

        public IReadOnlyList<int> Items => _items;
    }

    public sealed record AddedName(int Sum)
    {
        public required string Name { get; init; }
    }

    public sealed record Currency(string Code, int Digits = 2)
    {
        public static readonly Currency Euro = new("EUR");
        public static readonly Currency Yen = new("JPY", 0);
    }

    public sealed record Amount(int Cents, string Unit = "EUR")
    {
        public static readonly Amount Zero = new(0);
        public static readonly Amount One = new(100);
    }

    public sealed record Renamed([FormerName("Sum")] int Balance);
    public sealed record RenamedSilently(int Balance);
    public sealed record Rewritten([FormerName("Total", "Sum")] int Balance);
    [DroppedMember("Nickname")]
    public sealed record Replaced(int Sum, string? Email = null);
    public sealed record Reordered(int Fees, int Sum);
    public sealed record Reused(int Sum, int Nickname);
    [FormerName("OldName")]
    public sealed record NewName(int Sum);
    public sealed record Successor(int Sum);
    [JsonConverter(typeof(VersionConverter))]
    public sealed record Converted(int Sum);
    public sealed record Dog(int Tricks) : IPet;
    public abstract record Shape;
    public sealed record Circle(int Diameter) : Shape;
    public sealed record Tree(long Value, ImmutableArray<Tree> Children, Growing<int>? More);
    public sealed record Growing<T>(Growing<List<T>>? Next);
    [JsonConverter(typeof(VersionConverter))]
    public sealed record Opaque(string Text);

    public sealed record Wallet([FormerName("Sum")] int Balance, int Fees) : IHyperion;
    public sealed record InPlace([FormerName("Sum")] int Total, int Fees) : IHyperion;
    public sealed record InPlaceSilently(int Total, int Fees) : IHyperion;
    public sealed record Shuffled(int Fees, int Sum) : IHyperion;
    public sealed record Longer(int Sum, int Tax) : IHyperion;
    public sealed record Cached(int Sum, [field: Hyperion.Ignore] int Hash) : IHyperion;
    public sealed record Bound(int Sum) : IHyperion;
    public sealed record Packed<T>(T Value) : IHyperion;
}

/// <summary>Stores a value on any number, and shows its state on any text.</summary>
public sealed class Keeper<T> : StateMachineActor
{
    private T? _state;

    public Keeper(T? value)
    {
        Command<int>(_ => (_state = value) is not null);
        Query<string>(_ => $"{_state}");
        Snapshot(() => _state, saved => _state = saved);
    }
}

/// <summary>Like <see cref="Keeper{T}"/>, with a row.</summary>
public sealed class RowKeeper<TKey, T> : TableStateMachine
    where TKey : notnull
{
    public RowKeeper(string table, TKey key, T value)
    {
        var rows = Table<TKey, T>(table);
        Command<int>(_ => (rows[key] = value) is not null);
        Query<string>(_ => $"{rows.Get(key)}");
    }
}
