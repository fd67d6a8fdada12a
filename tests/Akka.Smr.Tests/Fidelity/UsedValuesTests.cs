using Akka.Smr.Tests.Serialization;
using Akka.Smr.Values.Outlines;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

public sealed class UsedValuesTests : ChangedTypesTest
{
    private static readonly Parcel Ordinary = new(Carrier.Post, new Cash(), 1m, 1, 1, "a");

    private readonly UsedValues _values;

    public UsedValuesTests() => _values = new UsedValues(Sys.Serialization);

    public enum Carrier
    {
        Post,
        Express,
    }

    [Fact]
    public void Each_kind_of_value_is_new_until_it_is_logged()
    {
        Commit(Ordinary);
        Parcel[] unusual =
        [
            Ordinary with { Carrier = Carrier.Express }, Ordinary with { Payment = new Card() }, Ordinary with { Price = 1.5m },
            Ordinary with { Grams = int.MaxValue + 1L }, Ordinary with { Floor = null },
        ];

        var variants = Array.ConvertAll(unusual, FindNew);

        Assert.Distinct(variants.Append(0UL));
        Assert.Equal(variants, Array.ConvertAll(unusual, FindNew));
        Array.ForEach(unusual, Commit);
        Assert.Equal(0UL, FindNew(new Parcel(Carrier.Express, new Card(), 7.25m, long.MinValue, null, "b")));
        Assert.False(_values.HasUnlogged);
    }

    [Fact]
    public void Other_texts_and_whole_numbers_are_not_new()
    {
        Commit(Ordinary);

        Assert.Equal(0UL, FindNew(Ordinary with { Price = 70.00m, Grams = int.MinValue, Floor = 9, Note = "Fragile, 2026-12-31" }));
    }

    [Fact]
    public void Enum_in_an_untyped_member_is_new_but_a_list_of_texts_is_not()
    {
        Commit(new Tagged(Carrier.Post, ["Doe, Jane", "a"]));

        Assert.Equal(0UL, FindNew(new Tagged(Carrier.Post, ["Roe, Richard", "b"])));
        Assert.NotEqual(0UL, FindNew(new Tagged(Carrier.Express, [])));
    }

    [Fact]
    public void Members_of_one_name_in_different_owners_are_separate()
    {
        Commit(new Pair(Ordinary with { Price = 1.5m }, Ordinary));

        Assert.NotEqual(0UL, FindNew(new Pair(Ordinary, Ordinary with { Price = 1.5m })));
        Assert.Equal(0UL, FindNew(new Pair(Ordinary with { Price = 2.5m }, Ordinary)));
    }

    private ulong FindNew(object parcel)
    {
        var payload = Write(parcel, 4);
        return _values.FindNew(Read(payload)!.GetType(), payload);
    }

    private void Commit(object parcel)
    {
        FindNew(parcel);
        _values.Add(Write(parcel, 4));
    }

    public sealed record Tagged(object Tag, string[] Names);

    public sealed record Pair(Parcel First, Parcel Second);

    public abstract record Payment;

    public sealed record Cash : Payment;

    public sealed record Card : Payment;

    public sealed record Parcel(Carrier Carrier, Payment Payment, decimal Price, long Grams, int? Floor, string Note);
}
