using System.Collections.Frozen;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Smr.Clients;
using Akka.Smr.Fidelity;
using Akka.Smr.Values.Keys;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json.Linq;
using Xunit;

namespace Akka.Smr.Tests.Serialization.Equality;

public sealed class KeyFingerprintTests() : ActorSystemTest(Unordered.Config)
{
    // The assemblies of release 1.2.0 have computed these for Requests(1).
    private static readonly string[] Released =
    [
        "0000000015c050dd74d217d715c050dd74d217d7",
        "000000005f43161b246bc1e05f43161b246bc1e0",
        "000000000b35cbf03a683e3a0b35cbf03a683e3a",
        "da810ec939e5a5f2448c934392d6b553daf6db69",
        "00000000d4639d403d4aa904d4639d403d4aa904",
    ];

    [Fact]
    public void Retry_matches_whatever_the_order_of_a_collection_and_another_value_does_not() => Assert.All(Unordered.Cases, one =>
    {
        var (first, retry) = (Unordered.Of(one.Format, one.Kind, seed: 1), Unordered.Of(one.Format, one.Kind, seed: 2));
        var sent = Encode(first);
        Assert.NotEqual(sent, Encode(retry));

        Assert.True(Of(first).Matches(Of(retry)));

        Assert.False(Of(first).Matches(Of(Unordered.Of(one.Format, one.Kind, seed: 1, isOther: true))));
        Assert.Equal(sent, Encode(first));
    });

    [Theory]
    [InlineData("""{"b":[{"y":2,"x":1},3],"a":null}""", true)]
    [InlineData("""{"a":null,"b":[3,{"x":1,"y":2}]}""", false)]
    [InlineData("""{"a":null,"b":[{"x":2,"y":1},3]}""", false)]
    [InlineData("""{"a":false,"b":[{"x":1,"y":2},3]}""", false)]
    [InlineData("""{"a":null,"b":[{"x":1,"y":2},"3"]}""", false)]
    public void Document_matches_only_with_reordered_properties(string retry, bool isSame) => Assert.All<Func<string, object>>(
        [text => JsonElement.Parse(text), text => JsonNode.Parse(text)!, JToken.Parse],
        parse => Assert.Equal(
            isSame, Of(new InJson<object>(parse("""{"a":null,"b":[{"x":1,"y":2},3]}"""))).Matches(Of(new InJson<object>(parse(retry))))));

    [Fact]
    public void Protobuf_message_matches_whatever_the_order_of_its_map()
    {
        var first = Unordered.MapOf([new("b", 1), new("a", 2)]);
        var sent = Encode(first);

        Assert.True(Of(first).Matches(Of(Unordered.MapOf([new("a", 2), new("b", 1)]))));

        Assert.False(Of(first).Matches(Of(Unordered.MapOf([new("a", 1), new("b", 2)]))));
        Assert.True(Of(first).Matches(RequestFingerprint.Of(Sys.Serialization, first)));
        Assert.Equal(sent, Encode(first));
    }

    [Fact]
    public void Order_of_a_list_or_of_the_keys_of_a_dictionary_makes_another_request()
    {
        Dictionary<string, int> one = new() { ["a"] = 1, ["b"] = 1 }, other = new() { ["b"] = 1, ["a"] = 1 };
        Assert.All<Func<Dictionary<string, int>, IEnumerable<string>>>(
            [from => from.Keys.ToList(), from => from.Keys, from => from.Select(pair => pair.Key)],
            keys => Assert.False(
                Of(new InMessagePack<IEnumerable<string>>(keys(one))).Matches(Of(new InMessagePack<IEnumerable<string>>(keys(other))))));
    }

    [Fact]
    public void Retry_between_release_1_2_0_and_this_one_matches_in_both_directions()
    {
        var (requests, others) = (Requests(1), Requests(2));
        Assert.Equal(Released, requests.Select(request => Hex(RequestFingerprint.Of(Sys.Serialization, request))));
        for (var i = 0; i < requests.Length; i++)
        {
            var (released, current) = (RequestFingerprint.Read(Convert.FromHexString(Released[i])), Of(requests[i]));
            Assert.True(released.Matches(current) && current.Matches(released), $"{requests[i]}");
            Assert.False(released.Matches(Of(others[i])) || Of(others[i]).Matches(released), $"{others[i]}");
        }
    }

    [Fact]
    public void Steps_of_a_transaction_match_across_orders_and_releases()
    {
        var released = Requests(1).Select(request => RequestFingerprint.Of(Sys.Serialization, request)).Aggregate(Append);
        Assert.True(released.Matches(Requests(1).Select(Of).Aggregate(Append)));
        Assert.False(released.Matches(Requests(2).Select(Of).Aggregate(Append)));

        Assert.True(Steps(seed: 1).Matches(Steps(seed: 2)));

        RequestFingerprint Steps(int seed) => Unordered.Cases.Select(one => Of(Unordered.Of(one.Format, one.Kind, seed))).Aggregate(Append);
        static RequestFingerprint Append(RequestFingerprint before, RequestFingerprint next) => before.Append(next);
    }

    [Fact]
    public void Stored_hashes_of_sorted_requests_do_not_change() => Assert.Equal(
        "be68ec417dc29b189df71404a2705f51bbfc8799", Hex(Requests(1).Select(Of).Aggregate(static (before, next) => before.Append(next))));

    [Fact]
    public void Frozen_collections_are_sorted_and_messages_without_hashed_ones_are_not_copied()
    {
        Assert.Equal(SortedKeys(seed: 1), SortedKeys(seed: 2));
        Assert.All<object>(
            [new InHyperion<List<Line>>([new("a", 1), new("b", 2)]), new InHyperion<object>(new HashSet<int> { 1 }), Protobuf()],
            message => Assert.Same(message, SortedCopy.Of(Sys.Serialization, message)));

        string[] SortedKeys(int seed)
        {
            var names = Enumerable.Range(1, 20).Select(number => $"a{number}").ToFrozenSet(new Unordered.SeededComparer(seed));
            var frozen = Tuple.Create(names, names.ToFrozenDictionary(name => name, new Unordered.SeededComparer(seed)));
            var (set, dictionary) = (Tuple<FrozenSet<string>, FrozenDictionary<string, string>>)SortedCopy.Of(Sys.Serialization, frozen);
            return [.. set, .. dictionary.Keys];
        }

        static Google.Protobuf.WellKnownTypes.FieldMask Protobuf() => new() { Paths = { "b", "a" } };
    }

    private static object[] Requests(int amount) =>
    [
        new Order(amount, null),
        new Order(amount, new() { ["b"] = 1, ["a"] = 2 }),
        new PackedOrder(new() { ["b"] = amount, ["a"] = 2 }),
        new Letter(JsonElement.Parse($$"""{"b":{{amount}},"a":2}"""), ["y", "x"]),
        new Unordered.Ring { Quantities = new() { ["b"] = amount, ["a"] = 2 } }.Closed(),
    ];

    private static string Hex(RequestFingerprint fingerprint)
    {
        var bytes = new byte[RequestFingerprint.Bytes];
        fingerprint.Write(bytes);
        return Convert.ToHexStringLower(bytes);
    }

    private RequestFingerprint Of(object request) => ProxyApi.FingerprintOf(Sys.Serialization, request);

    private byte[] Encode(object request) => UserPayload.Encode(Sys.Serialization, request, RulesFor.Message());

    public sealed record Order(int Amount, Dictionary<string, int>? Quantities) : IInHyperion;

    public sealed record PackedOrder(Dictionary<string, int> Quantities) : IInMessagePack;

    public sealed record Letter(JsonElement Body, HashSet<string> Labels, bool IsInsured = true);
}
