using System.Numerics;
using Akka.Smr.Tests.Serialization;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Tests which differences between a leader's state and a follower's stop the follower.</summary>
public sealed class StateHasherTests : ChangedTypesTest
{
    private enum Stage
    {
        New,
        Paid,
        Sent,
    }

    private enum LongerStage
    {
        New,
        Reserved,
        Paid,
        Sent,
    }

    private enum RenamedStage
    {
        New,
        [FormerName("Paid")]
        Settled,
    }

    [Fact]
    public void Every_part_of_a_scalar_is_compared()
    {
        bool[] found =
        [
            AreToldApart("\U0001F44D", "\U0001F44E"),
            AreToldApart(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(-2))),
            AreToldApart(BigInteger.One << 64, BigInteger.One << 65),
            AreToldApart(1e-20m, 2e-20m),
            AreToldApart<bool?>(null, false),
            AreToldApart(null, new Holder<int>(0)),
        ];

        Assert.All(found, Assert.True);
    }

    [Fact]
    public void Changes_that_storage_makes_are_no_difference()
    {
        Assert.False(AreToldApart("\U0001F44D\uD83D", "\U0001F44D\uFFFD"));
        Assert.False(AreToldApart(null, ""));
        Assert.False(AreToldApart<int[]?>(null, []));
        Assert.False(AreToldApart<object>(BigInteger.MinusOne, -1L));
        Assert.False(AreToldApart(1.5m, 1.50000000000000000000m));
    }

    [Fact]
    public void Decimal_of_any_size_scale_and_sign_has_its_released_hash()
    {
        int[] words = [0, 1, 1999, int.MaxValue, -1];
        var numbers =
            from low in words
            from middle in words
            from high in words
            from scale in Enumerable.Range(0, 29)
            from sign in Enumerable.Range(0, 2)
            select new decimal(low, middle, high, sign == 1, (byte)scale);

        Assert.All(numbers, static number => Assert.Equal(
            (ulong)(Int128)decimal.Truncate(number)
            + Fingerprint.Mix((ulong)(long)((number - decimal.Truncate(number)) * 1_000_000_000_000_000_000m)),
            Fingerprint.OfScalar(number)));
    }

    [Fact]
    public void Type_is_compared_unless_it_was_renamed()
    {
        Assert.True(AreToldApart(typeof(Stage), typeof(Basket)));
        Assert.False(AreToldApart(typeof(Basket), typeof(RenamedBasket)));
    }

    [Fact]
    public void Members_of_a_collection_class_are_compared() =>
        Assert.True(AreToldApart(new Basket { Discount = 1 }, new Basket { Discount = 2 }));

    [Fact]
    public void Items_are_compared_although_an_enum_has_a_new_member()
    {
        Assert.False(ItemsDiffer((5, Stage.Paid), (5, LongerStage.Paid)));
        Assert.False(ItemsDiffer((5, Stage.Paid), (5, RenamedStage.Settled)));
        Assert.True(ItemsDiffer((5, Stage.Paid), (6, LongerStage.Paid)));
        Assert.True(ItemsDiffer((5, Stage.Paid), (5, LongerStage.Reserved)));
    }

    [Fact]
    public void Added_default_is_no_difference_if_the_constructor_validates_its_arguments() =>
        Assert.False(ItemsDiffer(new Holder<string>("tea"), new Validated("tea")));

    [Fact]
    public void Added_default_is_no_difference_if_the_constructor_is_private()
    {
        Assert.False(ItemsDiffer(new Holder<string>("tea"), Manufactured.Of("tea")));
        Assert.True(ItemsDiffer(new Holder<string>("tea"), Manufactured.Of("rum")));
    }

    [Fact]
    public void More_precise_type_of_a_fraction_is_no_difference()
    {
        Assert.False(ItemsDiffer(19.99f, 19.99));
        Assert.False(ItemsDiffer(19.99, 19.99m));
        Assert.False(ItemsDiffer(0.1 + 0.2, 0.1m + 0.2m));
        Assert.True(ItemsDiffer((19.99, 1), (19.99m, 2)));
    }

    private bool AreToldApart<T>(T one, T other)
    {
        var differs = Differs(one, other);
        Assert.Equal(differs, Differs(other, one));
        return differs;
    }

    private bool ItemsDiffer<TOld, TNew>(TOld before, TNew after) => Differs<TOld[], TNew[]>([before], [after]);

    private bool Differs<TOld, TNew>(TOld before, TNew after) =>
        HasherOf<TNew>().Differs(HasherOf<TOld>().Of(new Holder<TOld>(before)), new Holder<TNew>(after), out _);

    private StateHasher HasherOf<T>() => new(typeof(Holder<T>), Sys.Serialization, new LossPolicy());

    private sealed record Holder<T>(T Value);

    private sealed record Validated(string Value, bool IsActive = true)
    {
        public string Value { get; } = Value ?? throw new ArgumentNullException(nameof(Value));
    }

    private sealed class Manufactured
    {
        [JsonConstructor]
        private Manufactured(string value) => Value = value;

        public string Value { get; }

        public bool IsActive { get; init; } = true;

        public static Manufactured Of(string value) => new(value);
    }

    [FormerName("Shop.EarlierBasket")]
    private sealed record RenamedBasket;

    [JsonObject]
    private sealed class Basket : List<int>
    {
        public int Discount { get; init; }
    }
}
