using System.Collections.Immutable;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests the form in which replicas compare replies whose members have other types.</summary>
public sealed class UntypedFormTests : ChangedTypesTest
{
    [Fact]
    public void Equal_values_of_other_types_have_the_same_form()
    {
        Assert.Equal(FormOf(-7), FormOf(-7m));
        Assert.Equal(FormOf(7), FormOf(7.0));
        Assert.Equal((FormOf(7.5), FormOf(70)), (FormOf(7.50m), FormOf(70.00m)));
        Assert.Equal(FormOf(1.05f), FormOf(1.05));
        Assert.Equal(FormOf(DateTime.UnixEpoch), FormOf(DateTimeOffset.UnixEpoch));
        Assert.Equal(FormOf<IReadOnlyList<IReadOnlyList<int>>>([[1], []]), FormOf<ImmutableList<List<decimal>>>([[1], []]));
    }

    [Fact]
    public void Mutable_and_immutable_hashed_collections_are_sorted_alike()
    {
        using var rules = PayloadSession.Enter(RulesFor.ComparingReplies());
        int[] numbers = [3, 12, 1, -4];
        string[] texts = ["a b", "a", "a\"", "B"];

        Assert.Equal(Sorted(numbers.ToImmutableHashSet()), Sorted(numbers.ToHashSet()));
        Assert.Equal(Sorted(texts.ToImmutableHashSet()), Sorted(texts.ToHashSet()));
        Assert.Equal(Sorted(numbers.ToImmutableDictionary(static one => one)), Sorted(numbers.ToDictionary(static one => one)));

        string Sorted<T>(T value) =>
            Json(UntypedForm.Of(SortedForm.OfStored(Sys.Serialization, Write(new Box<T>(value), 4)), level: 8)).Split("\"Value\":", 2)[1];
    }

    [Fact]
    public void Other_values_have_other_forms() => Assert.Distinct(
    [
        FormOf(1), FormOf(10), FormOf(1.05), FormOf(15), FormOf(1.5m), FormOf("1.0.0"), FormOf(""), FormOf<string?>(null), FormOf("null"),
        FormOf(DateTimeOffset.UnixEpoch), FormOf(DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(1))),
        FormOf<IReadOnlyList<int>>([1, 2]), FormOf<IReadOnlyList<int>>([2, 1]), FormOf<object>(new Box<int>(1)),
        FormOf<object>(new Box<long>(1)),
    ]);

    [Fact]
    public void Stored_algorithm_is_unchanged() => Assert.Equal(
        """{"Item1":[{"Value":2.5}],"Item2":"\"1.0} \\","Item3":3,"Item4":"1970-01-01T00:00:00Z"}}""",
        FormOf<(IReadOnlyList<Box<decimal>>, string, double, DateTimeOffset)>(([new(2.50m)], "\"1.0} \\", 3, DateTimeOffset.UnixEpoch)));

    [Fact]
    public void Reply_at_the_previous_level_is_hashed_as_it_is()
    {
        var reply = Write(new Box<decimal>(7), 4);

        Assert.Equal(reply, UntypedForm.Of(reply, level: 7).ToArray());
    }

    // The JSON after the name of the box, which has the member's type in it.
    private string FormOf<T>(T value) => Json(UntypedForm.Of(Write(new Box<T>(value), 4), level: 8)).Split("\"Value\":", 2)[1];

    public sealed record Box<T>(T Value);
}
