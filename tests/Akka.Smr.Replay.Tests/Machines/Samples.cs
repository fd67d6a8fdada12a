using System.Net;

namespace Akka.Smr.Replay.Tests.Machines;

/// <summary>Values that are stored, checked or compared in another way from some feature level on.</summary>
public static class Samples
{
    public static object Of(string name) => name switch
    {
        "plain" => new Holder<int>(1),
        "unordered" => new Holder<Dictionary<string, int>>(new() { ["b"] = 1, ["a"] = 2 }),
        "typed" => new Holder<IReadOnlyList<decimal>>(new List<decimal> { 1.50m }),
        "comparer" => new Ranking { Names = { "one", "three" } },
        "enumeration" => new Holder<Fee>(Fee.Flat),
        "singleton" => new Holder<Closed>(Closed.Instance),
        "method" => new Holder<Stage>(Stage.Last),
        "address" => new Holder<IPAddress>(IPAddress.Loopback),
        "memory" => new Holder<ReadOnlyMemory<byte>>(new byte[] { 1, 2 }),
        _ => throw new ArgumentException($"There is no sample \"{name}\"."),
    };
}

public sealed record Holder<T>(T Value);

/// <summary>Only the constructor has the comparer. It can be stored from level 8 on.</summary>
public sealed class Ranking
{
    public SortedSet<string> Names { get; } = new(Comparer<string>.Create(static (one, other) => other.Length - one.Length));
}

/// <summary>An enumeration class. It can be stored from level 8 on.</summary>
public sealed class Fee
{
    private readonly Func<int, int> _rule;

    private Fee(Func<int, int> rule) => _rule = rule;

    public static Fee Flat { get; } = new(static _ => 5);

    public int For(int amount) => _rule(amount);
}

/// <summary>A singleton. It keeps its identity from level 8 on.</summary>
public sealed class Closed
{
    public static readonly Closed Instance = new();

    private Closed()
    {
    }
}

/// <summary>An enumeration class with a method. It keeps its identity from level 9 on.</summary>
public sealed class Stage
{
    public static readonly Stage First = new(1);
    public static readonly Stage Last = new(2);

    private Stage()
    {
    }

    private Stage(int number) => Number = number;

    public int Number { get; private set; }

    public bool Follows(Stage other) => Number > other.Number;
}
