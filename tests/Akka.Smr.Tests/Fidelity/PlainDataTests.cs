using System.Collections.Immutable;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Messages that count as plain are never read back, so each kind must really survive every format that is written.</summary>
public sealed class PlainDataTests : ActorSystemTest
{
    [Fact]
    public void Plain_values_survive_every_format_after_the_first()
    {
        object[] values =
        [
            1, "2020-01-01T00:00:00Z", new Line("", 0), new Payment(1.50m), Cell.Chain(3), new Point(0, -1), new Defaults(0, null, false),
            new Initialized { Days = null, Names = [], Count = 0 }, new Box<IReadOnlyList<Line>>([new Line("a", 1), new Line("b", 2)]),
            new Invoice("ada", [new Line("tea", 1)], ImmutableDictionary<string, decimal>.Empty.Add("tea", 1), DayOfWeek.Sunday),
            new Box<object?[]>([null, 1L, 'c', 0.1f, double.NaN, ulong.MaxValue, Guid.Empty, (DayOfWeek)99, DateTime.MaxValue, TestActor]),
            new Box<HashSet<long>>([1, 2]), new Box<byte[]>([1]), new Box<ImmutableArray<Point?>>([null, new Point(1, 2)]),
            new Dictionary<string, object> { [""] = DateTimeOffset.MaxValue, ["list"] = new List<int> { 1 } },
        ];

        Assert.All(values, value =>
        {
            Assert.True(IsPlain(value));
            foreach (var format in Enum.GetValues<PayloadFormatVersion>().Skip(1))
            {
                var bytes = UserPayload.Encode(Sys.Serialization, value, PayloadUse.Request, format);
                Assert.Null(StateComparison.FirstLoss(value, UserPayload.Decode(Sys.Serialization, bytes)));
            }
        });
    }

    [Fact]
    public void Values_whose_code_or_content_can_change_them_are_not_plain()
    {
        var cycle = new Cell();
        cycle.Next = cycle;
        object[] values =
        [
            new Basket(), new Tags(), new Scaled(1), new Swapped(1, 2), new Conditional(1), new OptIn(1), cycle,
            new Box<object>(new Scaled(1)), new Box<List<Scaled>>([new Scaled(1)]), new Box<Payment>(new Tip(1)),
            new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase), new Dictionary<string, int> { ["$id"] = 1 },
            new Dictionary<int, Scaled> { [1] = new(1) },
        ];

        Assert.All(values, static value => Assert.False(IsPlain(value)));
    }

    private static bool IsPlain(object value) => TypeModel.Of(value.GetType()).PlainData.Covers(value);

    private readonly record struct Point(int X, int Y);

    private sealed record Defaults(int Count = 5, string? Currency = "EUR", bool IsActive = true);

    private sealed class Initialized
    {
        public int? Days { get; init; } = 30;

        public int Count { get; set; } = 5;

        public List<string> Names { get; init; } = ["first"];
    }

    private sealed record Scaled(int Cents)
    {
        public int Cents { get; } = 100 * Cents;
    }

    private sealed record Swapped(int From, int To)
    {
        public int From { get; } = To;

        public int To { get; } = From;
    }

    private sealed record Conditional(int Count)
    {
        public bool ShouldSerializeCount() => Count > 1;
    }

    [JsonObject(MemberSerialization.OptIn)]
    private sealed record OptIn(int Count);

    private sealed record Tip(decimal Amount) : Payment(2 * Amount);
}
