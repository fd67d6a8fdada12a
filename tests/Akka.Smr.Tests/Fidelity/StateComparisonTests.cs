using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Newtonsoft.Json.Linq;
using Xunit;
using Proto = Akka.Smr.Protocol.Serialization.Proto;

namespace Akka.Smr.Tests.Fidelity;

[Hazard(91)]
public sealed class StateComparisonTests : ActorSystemTest
{
    [Fact]
    public void States_that_survive_serialization_have_no_loss_and_keep_their_fingerprint()
    {
        var words = Enumerable.Range(0, 100).Select(i => $"word {i}").ToList();
        object[] states =
        [
            new Invoice("ada", [new Line("tea", 1)], words.ToImmutableDictionary(word => word, word => 1.50m), DayOfWeek.Monday),
            new Box<IEnumerable<string>>(words.Where(word => word.Length > 6)),
            new Box<IReadOnlyList<Payment>>([new CardPayment(1, "x"), new Payment(2)]),
            Boxed(words.ToFrozenSet()), Boxed(new Stack<string>(words)), Boxed(ImmutableQueue.Create(1, 2)),
            Boxed(new SortedDictionary<string, int> { ["a"] = 1, ["b"] = 2 }), Boxed(words.ToHashSet(StringComparer.Ordinal)),
            Boxed(words.Select(word => new Cell { Number = word.Length }).ToHashSet()),
            Boxed(words.ToDictionary(word => new Cell { Number = word.Length })),
            Boxed(new[,] { { 1, 2 }, { 3, 4 } }), Boxed(new byte[] { 1, 2 }), Boxed((1, "a")), Boxed(Tuple.Create(1, "a")),
            Boxed(new Uri("https://example.org/a?b")), Boxed(new Regex("a+")), Boxed(BigInteger.Pow(7, 50)), Boxed(new Version(1, 2)),
            Boxed(double.NaN), Boxed(new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Local)), Boxed("cut \ud83d"), Boxed(TimeZoneInfo.Utc),
            Boxed(new JObject { ["at"] = DateTime.UnixEpoch, ["price"] = 1.50m, ["list"] = new JArray(1, 2) }),
            Boxed(TestActor), Boxed(TestActor.Path), Boxed(new Address("akka.tcp", "a", "host", 1)), Boxed(typeof(Line)),
            new Marked().Used(), new Memoized([1, 2]).Used(),
        ];

        Assert.All(states, state =>
        {
            var readBack = ReadBack(state);
            Assert.Null(StateComparison.FirstLoss(state, readBack));
            Assert.Equal(Fingerprint.Of(state), Fingerprint.Of(readBack));
        });
    }

    [Fact]
    public void Generated_protobuf_message_is_compared_by_its_fields()
    {
        var message = new Proto.StatusReport { Group = "a", Leader = "cleared", Members = { new Proto.GroupMember { Name = "n1" } } };
        message.ClearLeader();
        var readBack = Proto.StatusReport.Parser.ParseFrom(message.ToByteArray());

        Assert.Null(StateComparison.FirstLoss(message, readBack));
        Assert.Equal(Fingerprint.Of(message), Fingerprint.Of(readBack));

        readBack.Members[0].Name = "n2";
        Assert.StartsWith("StatusReport.Members[0].Name ", StateComparison.FirstLoss(message, readBack), StringComparison.Ordinal);
        Assert.NotEqual(Fingerprint.Of(message), Fingerprint.Of(readBack));
    }

    [Fact]
    public void Private_list_is_reported_with_its_path_type_and_member()
    {
        var state = Boxed<Basket[]>([new Basket(), new Basket().With("tea")]);

        var loss = StateComparison.Find(state, ReadBack(state))!;

        Assert.Equal(
            "Box<Basket[]>.Value[1]._lines does not survive serialization: it has 1 item, but is read back with 0. "
            + "The member is Basket._lines.",
            loss.Description);
        Assert.True(loss.IsPrivate);
    }

    [Fact]
    public void Priority_queue_is_reported_as_a_public_loss_even_after_a_private_one()
    {
        var state = (new Basket().With("tea"), Boxed(Boxed(new PriorityQueue<string, int>([("tea", 1)]))));

        var loss = StateComparison.Find(state, ReadBack(state))!;

        Assert.Contains(".Item2.Value.Value does not survive", loss.Description, StringComparison.Ordinal);
        Assert.False(loss.IsPrivate);
    }

    [Fact]
    public void Lost_comparers_and_members_of_collection_classes_are_reported()
    {
        var names = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        AssertLost(Boxed(names), ".Value loses its comparer");
        AssertLost(Boxed(names.AsReadOnly()), ".Value loses its comparer");
        AssertLost(Boxed(ImmutableSortedSet.Create(Comparer<int>.Create((a, b) => b - a), 1, 2)), ".Value loses its comparer");
        AssertLost(new Tags { Owner = "ada" }, "Tags.Owner does not survive");
        AssertLost(Boxed(new Dictionary<int, Basket> { [1] = new(), [2] = new Basket().With("tea") }), "Basket._lines");
    }

    [Fact]
    public void Every_kind_of_difference_is_found()
    {
        (object?, object?)[] pairs =
        [
            (1, 2), ("a", null), (null, "a"), (new CardPayment(1, "x"), new Payment(1)), (new[] { 1, 2 }, new[] { 2, 1 }),
            (new HashSet<int> { 1, 2 }, new HashSet<int> { 1, 3 }), (new Queue<int>([1, 2]), new Queue<int>([2, 1])),
            (new Dictionary<int, int> { [1] = 1, [2] = 2 }, new Dictionary<int, int> { [1] = 2, [2] = 1 }),
            (DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(1))),
            (new StringBuilder("a"), new StringBuilder("b")), (new JArray(1), new JArray(2)), (TestActor, null),
            (new Timestamp { Seconds = 1 }, new Timestamp()), (new ReadOnlyMemory<byte>([1]), new ReadOnlyMemory<byte>([2])),
        ];
        Assert.All(pairs, pair => Assert.NotNull(StateComparison.FirstLoss(Boxed(pair.Item1), Boxed(pair.Item2))));
    }

    [Fact]
    public void Items_that_differ_only_in_private_fields_are_matched_in_any_order()
    {
        static HashSet<Basket> Set(params string[] lines) => [.. lines.Select(line => new Basket().With(line))];

        Assert.Null(StateComparison.FirstLoss(Set("a", "b", "c"), Set("c", "a", "b")));
        Assert.NotNull(StateComparison.FirstLoss(Set("a", "b", "c"), Set("c", "a", "a")));
    }

    private static Box<T> Boxed<T>(T value) => new(value);

    private void AssertLost(object state, string expected) =>
        Assert.Contains(expected, StateComparison.FirstLoss(state, ReadBack(state)), StringComparison.Ordinal);

    private object? ReadBack(object state)
    {
        var codec = new StateCodec(Sys.Serialization, state.GetType());
        return codec.Decode(codec.Encode(state, PayloadFormatVersion.Second));
    }
}
