using System.Collections.Immutable;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests which properties of a marked request a reader with older types must not skip.</summary>
public sealed class RequestMarkTests : ChangedTypesTest
{
    public enum Channel { Shop, Web }

    [Fact]
    public void Property_with_its_declared_default_may_be_dropped() => Assert.Null(LossOf<Sell>(new NewSell(2)));

    [Fact]
    public void Property_with_any_other_value_is_a_loss()
    {
        (string Name, NewSell Request)[] cases =
        [
            ("IsReduced", new(2, IsReduced: true)), ("IsConfirmed", new(2, IsConfirmed: false)), ("Limit", new(2, Limit: 0)),
            ("Shop", new(2, Shop: null)), ("Channel", new(2, Channel: Channel.Web)), ("Currency", new(2) { Currency = "" }),
            ("Tags", new(2) { Tags = ["a"] }),
        ];

        Assert.All(cases, one => Assert.Contains($"\"{one.Name}\", which its Sell", LossOf<Sell>(one.Request), StringComparison.Ordinal));
    }

    [Fact]
    public void Attribute_of_the_sender_or_of_the_reader_permits_the_loss()
    {
        Assert.Null(LossOf<Sell>(new HintedSell(2, Trace: "a") { Agent = "b" }));
        Assert.Null(LossOf<Sell>(new SellValue(2, Trace: "a")));
        Assert.Null(LossOf<DroppingSell>(new NewSell(2, IsReduced: true)));
    }

    [Fact]
    public void Struct_and_class_with_a_default_constructor_have_their_declared_defaults()
    {
        Assert.Null(LossOf<Sell>(new SellValue(2)));
        Assert.Null(LossOf<Sell>(new SellClass { Seats = 2 }));
        Assert.NotNull(LossOf<Sell>(new SellValue(2, IsConfirmed: false)));
        Assert.NotNull(LossOf<Sell>(new SellClass { Seats = 2, IsConfirmed = false }));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Property_is_found_in_items_in_dictionaries_and_in_untyped_members(bool isReduced)
    {
        var (plain, last) = (new NewSell(1), new NewSell(2, isReduced));
        object[] contents =
        [
            last, new[] { plain, last }, ImmutableDictionary<string, NewSell>.Empty.Add("a", plain).Add("b", last),
            new List<object> { 1, new Box(last) },
        ];

        Assert.All(contents, content => Assert.Equal(isReduced, LossOf<NewSell, Sell>(new Box(content)) is not null));
    }

    [Fact]
    public void Filled_property_of_another_type_with_the_same_name_is_no_loss()
    {
        Assert.Null(LossOf<NewSell, Sell>(new Box(new NewSell(2), IsReduced: true)));
        Assert.NotNull(LossOf<NewSell, Sell>(new Box(new NewSell(2, IsReduced: true), IsReduced: true)));
    }

    [Fact]
    public void Cycle_has_a_finite_list()
    {
        var ring = new Link();
        ring.Next = new Link { Next = ring };

        Assert.DoesNotContain(RequestMark.AnyProperty, FilledProperties.Of(Sys.Serialization).AllIn(ring));
    }

    [Fact]
    public void Iterator_is_not_run_again_and_permits_no_loss()
    {
        var runs = 0;

        var filled = FilledProperties.Of(Sys.Serialization).AllIn(new Box(Enumerable.Range(1, 2).Select(_ => new Sell(++runs))));

        Assert.Equal(0, runs);
        Assert.Contains(RequestMark.AnyProperty, filled);
    }

    [Fact]
    public void Mark_with_too_many_properties_permits_no_loss()
    {
        var mark = RequestMark.Of([.. Enumerable.Range(1, RequestMark.MaxProperties + 1).Select(static id => (ulong)id)]);

        Assert.Equal(1, mark.Count);
        Assert.NotNull(LossIn(Retype<NewSell, Sell>(Write(new NewSell(2), format: 4)), mark));
    }

    private string? LossOf<TOld>(object request) => LossOf(request, request.GetType(), typeof(TOld));

    private string? LossOf<TNew, TOld>(object request) => LossOf(request, typeof(TNew), typeof(TOld));

    private string? LossOf(object request, Type sent, Type read)
    {
        List<ulong> filled = [];
        FilledProperties.Of(Sys.Serialization).AddRequired(request, filled);
        var payload = UserPayload.Encode(Sys.Serialization, request, RulesFor.Sent());
        Assert.DoesNotContain(RequestMark.AnyProperty, filled);
        return LossIn(Replace(payload, sent.FullName!, read.FullName!), RequestMark.Of(filled));
    }

    private string? LossIn(byte[] payload, RequestMark mark)
    {
        var marked = new MarkedRead(mark);
        using var rules = PayloadSession.Enter(RulesFor.ReadingMarked(marked));
        Assert.NotNull(Read(payload));
        return marked.Loss;
    }

    public sealed record Sell(int Seats);

    [DroppedMember("IsReduced")]
    public sealed record DroppingSell(int Seats);

    public sealed record NewSell(
        int Seats, bool IsReduced = false, bool IsConfirmed = true, int? Limit = null, string? Shop = "Oslo",
        Channel Channel = Channel.Shop)
    {
        public string Currency { get; init; } = "EUR";

        public List<string> Tags { get; init; } = [];
    }

    public sealed record HintedSell(int Seats, [MayBeDropped] string? Trace = null)
    {
        [MayBeDropped]
        public string? Agent { get; init; }
    }

    public readonly record struct SellValue(int Seats, bool IsConfirmed = true, [MayBeDropped] string? Trace = null);

    public sealed class SellClass
    {
        public int Seats { get; set; }

        public bool IsConfirmed { get; set; } = true;
    }

    public sealed record Box(object Content, bool IsReduced = false);

    public sealed class Link
    {
        public Link? Next { get; set; }
    }
}
