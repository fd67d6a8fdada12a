using System.Collections;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests stored values that are converted, because their member has a type now that stores them differently.</summary>
public sealed class ConvertedMemberTests : ChangedTypesTest
{
    private static readonly DateTime Noon = new(2030, 6, 1, 12, 0, 0, 5, DateTimeKind.Utc);
    private static readonly int[] Items = [3, 1, 2];

    [Fact]
    public void Number_is_widened_in_states_and_messages()
    {
        Widens(-7, -7m);
        Widens<int?, decimal?>(7, 7m);
        Widens<int[], decimal?[]>([7], [7m]);
        Widens(long.MinValue, (decimal)long.MinValue);
        Widens(ulong.MaxValue, (decimal)ulong.MaxValue);
        Widens(long.MaxValue, (Int128)long.MaxValue);
        Widens(ulong.MaxValue, (BigInteger)ulong.MaxValue);
        Widens(short.MaxValue, (float)short.MaxValue);
        Widens(0.1, 0.1m);
        Widens(1e-7, 0.0000001m);
        Widens(0.1 + 0.2 - 0.3, 0.0000000000000000555111512313m);
        Widens(1e-7f, 0.0000001m);
        Widens(new Dictionary<int, int> { [1] = 2 }, new Dictionary<decimal, decimal> { [1] = 2 });
    }

    [Fact]
    public void Time_is_widened_to_the_same_instant()
    {
        Widens(Noon, new DateTimeOffset(Noon));
        Widens(default(DateTime), default(DateTimeOffset));
        Widens(new DateOnly(2030, 6, 1), new DateTime(2030, 6, 1, 0, 0, 0, DateTimeKind.Unspecified));
        Assert.True(Change<DateTime, DateTimeOffset>(Noon.ToLocalTime()).EqualsExact(new DateTimeOffset(Noon)));
    }

    [Fact]
    public void States_and_replies_are_narrowed_but_no_message_for_a_handler()
    {
        Narrows(7.00m, 7);
        Narrows(7.00m, 7L);
        Narrows(7.0, 7);
        Narrows(0.1, 0.1f);
        Narrows(new DateTimeOffset(Noon), Noon);
        Assert.Equal(7, Load<Defaulted>(Swap<Box<double>, Defaulted>(Save(new Box<double>(7), 4))).Value);
    }

    [Fact]
    public void Value_that_the_new_type_cannot_hold_is_refused()
    {
        Assert.Contains(
            $"\"Value\" does not fit the type {typeof(DateTimeOffset)}: the stored value has no time zone",
            Refusal<DateTime, DateTimeOffset>(DateTime.SpecifyKind(Noon, DateTimeKind.Unspecified)), StringComparison.Ordinal);
        Refusal<double, decimal>(1e300);
        Refusal<double, decimal>(1e-300);
        Refusal<double, decimal>(double.NaN);
        Refusal<double, float>(1e300);
        Refusal<double, int>(1e-300);
        Refusal<int, float>(16_777_217);
        Refusal<int, Half>(100_000);
        Refusal<int, UInt128>(-1);
        Refusal<Decimal64, Decimal32>((Decimal64)1.23456789m);
        Refusal<float, BFloat16>(1.2345f);
        Refusal<decimal, int>(3_000_000_000.0m);
        Refusal<bool, int>(true);
        Refusal<int?, decimal>(null);
        Refusal<IReadOnlyList<int>, ImmutableHashSet<int>>([7, 7]);
        Assert.Throws<UnreadablePartException>(() => Load<Defaulted>(Swap<Box<double>, Defaulted>(Save(new Box<double>(1.5), 4))));
    }

    [Fact]
    public void Fraction_in_a_key_or_value_of_a_dictionary_is_not_rounded()
    {
        Dictionary<string, double> prices = new() { ["a"] = 1.5 };

        Assert.Contains("1.5 was stored", Refusal<Dictionary<string, double>, Dictionary<string, int>>(prices), StringComparison.Ordinal);
        Refusal<Dictionary<string, double>, ImmutableDictionary<string, int?>>(prices);
        Refusal<Dictionary<double, string>, Dictionary<int, string>>(new() { [1.5] = "a" });
        Assert.Throws<UnknownMemberException>(() => Send<Dictionary<string, double>, Dictionary<string, int>>(prices));
        Assert.Equal(7, Change<Dictionary<string, double>, Dictionary<string, int>>(new() { ["a"] = 7 })["a"]);
    }

    [Fact]
    public void Each_sequence_is_read_as_each_other()
    {
        ReadsAsAll<IReadOnlyList<int>>([.. Items]);
        ReadsAsAll<IReadOnlyList<int>>(Items.ToImmutableList());
        ReadsAsAll<IEnumerable<int>>(Items.Where(item => item > 0));
        ReadsAsAll<ICollection<int>>(new LinkedList<int>(Items));
        ReadsAsAll(Items.ToList());
        ReadsAsAll(Items.ToImmutableList());
        ReadsAsAll(Items);

        void ReadsAsAll<TOld>(TOld value)
        {
            ReadsAs<TOld, ImmutableList<int>>(value);
            ReadsAs<TOld, IImmutableList<int>>(value);
            ReadsAs<TOld, ImmutableArray<int>>(value);
            ReadsAs<TOld, ImmutableArray<int>?>(value);
            ReadsAs<TOld, IReadOnlyList<int>>(value);
            ReadsAs<TOld, List<int>>(value);
            ReadsAs<TOld, Queue<int>>(value);
            ReadsAs<TOld, int[]>(value);
        }

        void ReadsAs<TOld, TNew>(TOld value) =>
            Assert.All(Changes<TOld, TNew>(value), read => Assert.Equal(Items, ((IEnumerable)read!).Cast<int>()));
    }

    [Fact]
    public void Nested_collections_and_their_items_are_converted()
    {
        Widens<IReadOnlyList<int>, IReadOnlyList<long>>([1, 2], [1, 2]);
        Widens<List<List<int>>, ImmutableList<ImmutableList<decimal>>>([[], [1], []], [[], [1], []]);
        var read = Change<Dictionary<string, List<int>>, ImmutableDictionary<string, ImmutableList<int>>>(new() { ["a"] = [1] });
        Assert.Equal(1, Assert.Single(read["a"]));
    }

    [Fact]
    public void Converted_collection_keeps_its_comparer_and_stays_sorted()
    {
        HashSet<string> ignoringCase = new(StringComparer.OrdinalIgnoreCase) { "a" };
        Assert.True(Change<HashSet<string>, ImmutableHashSet<string>>(ignoringCase).TryGetValue("A", out _));
        Assert.True(Change<HashSet<string>, FrozenSet<string>>(ignoringCase).TryGetValue("A", out _));
        Assert.IsType<ImmutableSortedSet<int>>(Change<ISet<int>, IImmutableSet<int>>(new SortedSet<int>(Items)));
        Assert.IsType<SortedDictionary<int, decimal>>(
            Change<IDictionary<int, int>, IDictionary<int, decimal>>(new SortedDictionary<int, int> { [1] = 2 }));
    }

    [Fact]
    public void Shared_collections_and_items_stay_shared()
    {
        List<Box<int>> list = [new(1)];

        var both = Change<(List<Box<int>>, List<Box<int>>, Box<int>), (ImmutableList<Box<int>>, ImmutableList<Box<int>>, Box<int>)>(
            (list, list, list[0]));

        Assert.Same(both.Item1, both.Item2);
        Assert.Same(both.Item1[0], both.Item3);
        Assert.Contains(
            "shares its collection",
            Refusal<(List<Box<int>>, List<Box<int>>), (List<Box<int>>, ImmutableList<Box<int>>)>((list, list)), StringComparison.Ordinal);
    }

    [Fact]
    public void Collection_that_contains_itself_is_read_unless_its_own_type_has_changed()
    {
        List<object> cycle = [];
        cycle.Add(cycle);

        var read = Change<(List<object>, int), (List<object>, decimal)>((cycle, 1)).Item1;

        Assert.Same(read, read[0]);
        Assert.Contains("the collection that contains it", Refusal<List<object>, ImmutableList<object>>(cycle), StringComparison.Ordinal);
    }

    [Fact]
    public void Converter_of_another_member_still_applies()
    {
        var stored = Swap<Stamped<int>, Stamped<decimal>>(Save(new Stamped<int>(1) { Times = [DateTime.UnixEpoch] }, 4));

        Assert.Equal(DateTime.UnixEpoch, Assert.Single(Load<Stamped<decimal>>(stored).Times));
    }

    [Fact]
    public void State_that_is_itself_a_collection_or_an_integer_is_converted()
    {
        Assert.Equal([3m, 1m, 2m], Load<ImmutableList<decimal>>(Save(Items.ToList(), 4)).ToArray());
        Assert.Equal(7m, Load<decimal>(Save(7, 4)));
        Assert.Throws<UnreadablePartException>(() => Load<long>(Save(7.5m, 4)));
        Assert.Throws<UnreadablePartException>(() => Load<int>(Save(long.MaxValue, 4)));
    }

    [Fact]
    public void Command_is_converted_only_if_it_is_vetted()
    {
        var command = Swap<Box<int>, Box<decimal>>(Write(new Box<int>(7), 2, PayloadUse.Request));

        using (PayloadSession.Enter(RulesFor.ReadingEntry(EntryKind.VettedCommand)))
            Assert.Equal(new Box<decimal>(7), Read(command));
        using (PayloadSession.Enter(RulesFor.ReadingEntry(EntryKind.Command)))
            Assert.Throws<SerializationException>(() => Read(command));
    }

    [Fact]
    public void State_that_only_a_conversion_reads_back_is_not_stored()
    {
        var view = new Box<ISet<int>>(new SortedSet<int>(Items).GetViewBetween(1, 2));

        Assert.Throws<UnreadablePartException>(() => new StateCodec(Sys.Serialization, view.GetType()).FindLoss(view, Save(view, 4)));
    }

    private static byte[] Swap<TOld, TNew>(byte[] payload) => Replace(payload, NameOf<TOld>(), NameOf<TNew>());

    private static string NameOf<T>() => new UserTypeNames(null).NameOf(typeof(T));

    private TNew Change<TOld, TNew>(TOld value, int format = 4) =>
        Load<Box<TNew>>(Swap<Box<TOld>, Box<TNew>>(Save(new Box<TOld>(value), format))).Value;

    private TNew Send<TOld, TNew>(TOld value, int format = 4) =>
        ((Box<TNew>)Read(Swap<Box<TOld>, Box<TNew>>(Write(new Box<TOld>(value), format, PayloadUse.Request)))!).Value;

    private TNew[] Changes<TOld, TNew>(TOld value) =>
        [Change<TOld, TNew>(value, 2), Change<TOld, TNew>(value), Send<TOld, TNew>(value, 2), Send<TOld, TNew>(value)];

    private void Widens<TOld, TNew>(TOld value, TNew expected) =>
        Assert.All(Changes<TOld, TNew>(value), read => Assert.Equal(expected, read));

    private void Narrows<TOld, TNew>(TOld value, TNew expected)
    {
        Assert.Equal(expected, Change<TOld, TNew>(value));
        Assert.Equal(expected, Send<TOld, TNew>(value));
        using var rules = PayloadSession.Enter(RulesFor.ReadingForHandler());
        Assert.True(Record.Exception(() => Send<TOld, TNew>(value)) is JsonException or SerializationException or FormatException);
    }

    private string Refusal<TOld, TNew>(TOld value)
    {
        var error = Assert.Throws<UnreadablePartException>(() => Change<TOld, TNew>(value)).Message;
        Assert.DoesNotContain("it is deserialized as", error, StringComparison.Ordinal);
        return error;
    }

    public sealed record Box<T>(T Value);

    public sealed record Defaulted(int Value = 1);

    public sealed record Stamped<T>(T Value)
    {
        [JsonProperty(ItemConverterType = typeof(UnixDateTimeConverter))]
        public List<DateTime> Times { get; init; } = [];
    }
}
