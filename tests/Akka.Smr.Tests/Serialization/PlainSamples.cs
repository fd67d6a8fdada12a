using System.Collections.Immutable;
using Newtonsoft.Json;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Generates plain records with boundary values. A few of them have a value that only Json.NET can write.</summary>
internal sealed class PlainSamples(Random random)
{
    internal enum Channel
    {
        Web,
        [FormerName("Téléphone \"1\"")]
        Phone,
    }

    [Flags]
    internal enum Rights : byte
    {
        None = 0,
        Read = 1,
        Write = 128,
    }

    /// <summary>Values whose types look plain, but are stored or constructed by other rules.</summary>
    public static object[] Irregular =>
    [
        new Renamed(1), new Conditional(1), new Chain(null, 1), new Widened(1), new Box<object>(1L), new Box<char>('a'),
        new Box<byte[]>([1]), new Box<HashSet<int>>([1]), new Box<(int, int)>((1, 2)), new Box<IEnumerable<int>>(Enumerable.Range(0, 2)),
        new Box<Line[]>(new SpecialLine[1]), new Box<IReadOnlyList<byte>>(new byte[1]), new Box<ImmutableArray<int>>(default),
        new Box<IImmutableList<int>>(ImmutableList.Create(1)),
    ];

    public object Next() => random.Next(8) switch
    {
        0 => new Numbers(
            Pick<byte>(0, 255), Pick<short>(0, short.MinValue), Integer(), Pick(0u, uint.MaxValue), Pick(0, long.MinValue, long.MaxValue),
            Real(), Pick(0f, -0f, float.NaN, float.Epsilon, random.NextSingle()), Pick(true, false), Pick<long?>(null, 0, -1)),
        1 => new Times(
            new DateTime(Ticks(), Pick(Enum.GetValues<DateTimeKind>())), new TimeSpan(Pick(long.MinValue, Ticks())),
            Pick(default, DateOnly.MaxValue), Pick(default, TimeOnly.MaxValue), Pick<DateTimeOffset?>(null, Time())),
        2 => new Lists(
            Many(Integer), [.. Many(Text)], [.. Many(NextLine)], [.. Many(NextKey)],
            Many<IEnumerable<int?>>(() => Many(() => Pick<int?>(null, 1)))),
        3 => new Mutable { Name = Text(), Count = Integer(), Tags = [.. Many(Text)], Key = Pick<Key?>(null, NextKey()) },
        4 => Pick<object>(new Empty(), NextKey(), new Box<Empty>(new Empty()), new Box<Box<Channel?>>(new(Pick<Channel?>(null, 0)))),
        5 => Pick<object>(new Checked(Text(), random.Next(3)), new SpecialLine(Text()) { Größe = Integer() }),
        _ => new Order(
            Pick(Guid.Empty, new Guid(random.GetItems<byte>([0, 171, 255], 16))), Time(),
            Rarely((Channel)9, Pick(Channel.Web, Channel.Phone)),
            Pick(Rights.None, Rights.Read | Rights.Write),
            Pick<IReadOnlyList<Line?>?>(
                null, Many(NextLine), Many(NextLine).ToList(), [], [NextLine()], [null, NextLine()], [.. Many(NextLine)]),
            Text(), Integer()),
    };

    private T Pick<T>(params T[] values) => values[random.Next(values.Length)];

    private T Rarely<T>(T rare, T usual) => random.Next(40) == 0 ? rare : usual;

    private T[] Many<T>(Func<T> next) => [.. Enumerable.Range(0, random.Next(3)).Select(_ => next())];

    private int Integer() => Pick(0, -1, 17, int.MinValue, int.MaxValue);

    private long Ticks() => Pick(0, 1, 1_000_000, DateTime.MaxValue.Ticks, random.NextInt64(DateTime.MaxValue.Ticks));

    private DateTimeOffset Time() => Pick(
        new DateTimeOffset(Ticks(), TimeSpan.Zero), DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromMinutes(random.Next(-840, 841))));

    private double Real() => Rarely(
        Pick(double.NaN, double.NegativeInfinity),
        Pick(0, -0.0, 1, 1e15, 1e21, 1e-7, double.Epsilon, double.MinValue, BitConverter.Int64BitsToDouble(random.NextInt64())));

    private Key NextKey() => new(Integer(), Text());

    private Line? NextLine() => Rarely(
        Pick(null, new SpecialLine("a")), new Line(Text(), Pick(0m, 0.00m, -0.0m, 1.50m, 1e-28m, decimal.MinValue)));

    private string? Text() => Rarely(Pick("\uD800", "a\uDC00\n"), Pick(
        null, "", "null", "$type", "2020-01-01T00:00:00Z", "/Date(0)/", "\t/*4*/", "\\uD800", "😀\n",
        new string(random.GetItems(
            "a \"\\/'<&{}[],:\0\b\f\n\r\t\u001f\u007f\u0085é\u2028\u2029\uFEFF\uFFFD\uFFFF".AsSpan(), random.Next(6))),
        $"{(char)random.Next(0x100)}"));

    internal readonly record struct Key(int Number, string? Name = "key");

    internal record Line(string? Article, decimal Price);

    internal sealed record SpecialLine(string? Article) : Line(Article, 1)
    {
        public int Größe { get; init; } = 3;
    }

    internal sealed record Order(
        Guid Id, DateTimeOffset At, Channel Channel, Rights Rights, IReadOnlyList<Line?>? Lines, string? Note = "none", int Priority = 5)
    {
        public bool IsUrgent => Priority > 5;
    }

    internal sealed record Numbers(byte A, short B, int C, uint D, long E, double F, float G, bool H, long? I);

    internal sealed record Times(DateTime A, TimeSpan B, DateOnly C, TimeOnly D, DateTimeOffset? E);

    internal sealed record Lists(int[] A, List<string?> B, ImmutableList<Line?> C, ImmutableArray<Key> D, IList<IEnumerable<int?>> E);

    internal sealed record Empty;

    internal sealed record Box<T>(T Value);

    internal sealed class Mutable
    {
        public required string? Name { get; set; }

        public int Count { get; set; } = 7;

        public List<string?> Tags { get; set; } = ["initial"];

        public Key? Key { get; init; }
    }

    internal sealed class Checked(string? name, int count)
    {
        public int Count { get; } = count < 3 ? count : throw new ArgumentOutOfRangeException(nameof(count));

        public string Name { get; } = name + "!";
    }

    private sealed record Renamed([property: JsonProperty("n")] int Number);

    private sealed record Conditional(int Number)
    {
        public bool ShouldSerializeNumber() => Number > 1;
    }

    private sealed record Chain(Chain? Next, int Number = 0);

    private sealed class Widened(int number)
    {
        public long Number { get; } = number;
    }
}
