using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests stored values whose member has another type after a deployment.</summary>
public sealed class ChangedMemberTypeTests : ChangedTypesTest
{
    private static readonly List<int> Duplicates = [7, 7, 7];

    [Fact]
    public void State_is_refused_if_a_set_drops_items()
    {
        var error = Refusal<List<int>, HashSet<int>>(Duplicates);

        Assert.Contains($"\"Value\" does not fit the type {typeof(HashSet<int>)}: 3 items were stored", error, StringComparison.Ordinal);
        Assert.Contains("Restore the member's previous type", error, StringComparison.Ordinal);
        Refusal<List<int>, ISet<int>>(Duplicates);
        Refusal<List<int>, IReadOnlySet<int>>(Duplicates);
        Refusal<List<int>, SortedSet<int>>(Duplicates);
        Refusal<List<int>, ImmutableHashSet<int>>(Duplicates);
        Refusal<List<int>, ImmutableSortedSet<int>>(Duplicates);
        Refusal<List<int>, IImmutableSet<int>>(Duplicates);
        Refusal<List<int>, FrozenSet<int>>(Duplicates);
        Refusal<string[][], List<HashSet<string>>>([["a", "b"], ["c", "c"]]);
        Refusal<Box<int[]?>[], HashSet<Box<int[]?>>>([new([1, 2]), new(null), new(null)]);
    }

    [Fact]
    public void State_is_refused_if_a_dictionary_drops_items()
    {
        KeyValuePair<int, int>[] pairs = [new(1, 2), new(1, 2)];

        Refusal<KeyValuePair<int, int>[], Dictionary<int, int>>(pairs);
        Refusal<KeyValuePair<int, int>[], ImmutableDictionary<int, int>>(pairs);
        Refusal<KeyValuePair<int, int>[], FrozenDictionary<int, int>>(pairs);
    }

    [Fact]
    public void State_is_refused_if_a_value_loses_content()
    {
        Refusal<double, long>(1.5);
        Refusal<double, short?>(1.5);
        Refusal<double, int>(1.5);
        Refusal<double, float>(1.000000001);
        Refusal<decimal, int>(1.5m);
        Refusal<decimal, float>(1234567.89m);
        Refusal<decimal, double>(1.00000000000000000001m);
        Refusal<long, double>(long.MaxValue);
        Refusal<long, int>(long.MaxValue);
        Refusal<int, bool>(7);
        Refusal<DateTimeOffset, DateTime>(DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(2)));
        Refusal<DateTime, DateOnly>(new DateTime(2000, 1, 1, 10, 0, 0, DateTimeKind.Unspecified));
    }

    [Fact]
    public void State_is_read_if_the_new_type_holds_the_value() => Assert.Empty(WarningsOf(() =>
    {
        Assert.Equal(3, Change<List<int>, HashSet<int>>([1, 2, 3]).Count);
        Assert.Equal(2, Change<int[][], HashSet<int[]>>([[1, 1, 1], [1, 1, 1]]).Count);
        Assert.Equal(7, Change<int, long>(7));
        Assert.Equal(7, Change<int, double>(7));
        Assert.Equal(2, Change<double, long>(2));
        Assert.Equal(1.1, Change<decimal, double>(1.10m));
        Assert.Equal([double.NaN, double.NegativeInfinity], Change<double[], List<double>>([double.NaN, double.NegativeInfinity]));
        Assert.Equal(ulong.MaxValue, Change<ulong, ulong?>(ulong.MaxValue));
    }));

    [Fact]
    public void Message_is_read_with_one_warning()
    {
        var stored = Swap<Box<List<int>>, Box<HashSet<int>>>(Write(new Box<List<int>>(Duplicates), 2, PayloadUse.Request));

        var warnings = WarningsOf(() =>
        {
            for (var i = 0; i < 2; i++)
                Assert.Equal(7, Assert.Single(Load<Box<HashSet<int>>>(stored).Value));
        });

        Assert.Contains("3 items were stored, but only 1", Assert.Single(warnings), StringComparison.Ordinal);
    }

    private static byte[] Swap<TOld, TNew>(byte[] payload) => Replace(payload, NameOf<TOld>(), NameOf<TNew>());

    private static string NameOf<T>() => new UserTypeNames(null).NameOf(typeof(T));

    private TNew Change<TOld, TNew>(TOld value) => Load<Box<TNew>>(Swap<Box<TOld>, Box<TNew>>(Save(new Box<TOld>(value), 2))).Value;

    private string Refusal<TOld, TNew>(TOld value)
    {
        var error = Assert.Throws<UnreadablePartException>(() => Change<TOld, TNew>(value)).Message;
        Assert.DoesNotContain("it is deserialized as", error, StringComparison.Ordinal);
        return error;
    }

    public sealed record Box<T>(T Value);
}
