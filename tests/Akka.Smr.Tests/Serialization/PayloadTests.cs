using System.Text;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests that user objects of any kind round-trip unchanged on any node.</summary>
public sealed class PayloadTests() : ActorSystemTest("akka.loglevel = WARNING")
{
    private static readonly PayloadUse[] Uses = [PayloadUse.Request, PayloadUse.Reply, PayloadUse.State];

    [Fact]
    [Hazard(66)]
    public void Plain_values_round_trip() => Assert.All(PayloadSamples.Values, value => Assert.All(Uses, use =>
    {
        Assert.Equal(value, RoundTrip(value, use));
        Assert.Equal(value, Assert.IsType<Envelope>(RoundTrip(new Envelope(value), use)).Content);
        if (value is IFormattable text)
            Assert.Equal(text.ToString(), RoundTrip(value, use)!.ToString());
    }));

    [Fact]
    [Hazard(63)]
    public void Collections_keep_their_type_and_order() => Assert.All(PayloadSamples.Collections, value => Assert.All(Uses, use =>
    {
        var back = RoundTrip(value, use);
        Assert.IsType(value.GetType().IsPublic ? value.GetType() : value.GetType().BaseType!, back, exactMatch: value.GetType().IsPublic);
        Assert.Equal(Structure.Of(value), Structure.Of(back));
    }));

    [Fact]
    [Hazard(63)]
    public void Records_with_collection_expressions_and_linq_sequences_round_trip()
    {
        var order = new Order(
            Guid.Empty, new Place(1, "x"), [new Line("a", 1.50m, [1, 2]), new Line("b", 0.00m, [])], Note: 5L, Colour.Red);
        Assert.Equal(Structure.Of(order), Structure.Of(RoundTrip(order)));

        var loaded = new Loaded(
            "n",
            Enumerable.Range(1, 3).Select(n => n * n),
            new Dictionary<Place, Line> { [new Place(1, "x")] = order.Lines[0] },
            new SortedList<string, object?> { ["a"] = 1.0m });
        Assert.Equal(Structure.Of(loaded with { Numbers = new[] { 1, 4, 9 } }), Structure.Of(RoundTrip(loaded)));
        Assert.Equal([2, 3], Assert.IsType<int[]>(RoundTrip(new[] { 1, 2 }.Select(n => n + 1))));
    }

    [Fact]
    public void Members_set_only_by_the_constructor_round_trip()
    {
        var cart = Assert.IsType<Cart>(RoundTrip(new Cart(7, ["a", "b"]) { Label = null, Copies = 0 }));
        Assert.Equal((7, 2, null, 0), (cart.Limit, cart.Items.Count, cart.Label, cart.Copies));
    }

    [Fact]
    public void Shared_references_are_preserved_in_state_and_written_by_value_in_replies()
    {
        var shared = new List<int> { 1 };
        var both = Assert.IsType<List<int>[]>(RoundTrip(new[] { shared, shared }, PayloadUse.State));
        Assert.Same(both[0], both[1]);

        var twice = new[] { new Line("a", 1, []), new Line("a", 1, []) };
        Assert.Equal(Encode(twice, PayloadUse.Reply), Encode(new[] { twice[0], twice[0] }, PayloadUse.Reply));
    }

    [Fact]
    public void Cyclic_references_round_trip()
    {
        var link = new Link();
        link.Next = new Link { Next = link };
        Assert.All(Uses, use =>
        {
            var back = Assert.IsType<Link>(RoundTrip(link, use));
            Assert.Same(back, back.Next!.Next);
        });
    }

    [Fact]
    [Hazard(58)]
    public void Object_nested_too_deeply_to_be_read_is_not_written()
    {
        Link? chain = null;
        for (var i = 0; i < 100; i++)
            chain = new Link { Next = chain };
        Assert.NotNull(RoundTrip(chain!));
        for (var i = 0; i < 100; i++)
            chain = new Link { Next = chain };
        Assert.Contains("deep", Assert.ThrowsAny<Exception>(() => Encode(chain)).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(58)]
    public void Malformed_payloads_are_refused()
    {
        foreach (var json in new[]
        {
            "",
            "1.5",
            "{",
            "[",
            "[]",
            "[1]",
            "[\"int\"]",
            "[\"No.Such, Type\",1]",
            "[\"guid\",\"x\"]",
            "[\"long\",1,2]",
            "1 2",
            "99999999999",
            "{\"$type\":\"No.Such, Type\"}"
        })
            Assert.ThrowsAny<Exception>(
                () => UserPayload.Decode(Sys.Serialization, new byte[] { 2 }.Concat(Encoding.UTF8.GetBytes(json)).ToArray()));
        Assert.Throws<InvalidDataException>(() => UserPayload.Decode(Sys.Serialization, new byte[] { 9, 0, 0, 0, 0, 0, 0 }));
    }

    [Fact]
    [Hazard(60)]
    public void First_payload_format_is_unchanged()
    {
        var order = new Line("a", 1.5m, new[] { 1 });
        var bytes = UserPayload.Encode(Sys.Serialization, order);
        var json = Sys.Serialization.FindSerializerFor(order);
        Assert.Equal([1, 1, 0, 0, 0, 0, 0, .. json.ToBinary(order)], bytes);
        Assert.Equal(bytes, UserPayload.Encode(Sys.Serialization, order, PayloadUse.Request, PayloadFormatVersion.First));
        Assert.Equal(
            (PayloadFormatVersion.First, PayloadFormatVersion.Second), (UserPayload.FormatOf(bytes), UserPayload.FormatOf(Encode(order))));
    }

    private byte[] Encode(object? value, PayloadUse use = PayloadUse.State) =>
        UserPayload.Encode(Sys.Serialization, value, use, PayloadFormatVersion.Second);

    private object? RoundTrip(object value, PayloadUse use = PayloadUse.State)
    {
        var bytes = Encode(value, use);
        var back = UserPayload.Decode(Sys.Serialization, bytes);
        Assert.Equal(Encoding.UTF8.GetString(bytes), Encoding.UTF8.GetString(Encode(back, use)));
        return back;
    }

    public sealed record Envelope(object? Content);

    public sealed class Link
    {
        public Link? Next { get; set; }
    }
}
