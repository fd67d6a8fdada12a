using System.Collections.Immutable;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Values.Keys;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

[Hazard(107)]
public sealed class RequestFingerprintTests : ActorSystemTest
{
    [Fact]
    public void Fingerprint_survives_added_renamed_and_widened_members_but_not_another_value()
    {
        Assert.True(OfMember(new Charge(10)).Matches(OfMember(new LaterCharge(10.00m))));
        LaterCharge[] others = [new(11), new(10, IsUrgent: false), new(10, Day: null), new(10) { Unit = null }, new(10) { Tags = ["a"] }];
        Assert.All(others, other => Assert.False(OfMember(new Charge(10)).Matches(OfMember(other))));

        // The default has changed between two versions.
        Assert.True(OfMember(new Charge(5)).Matches(OfMember(new ChargeOfFive())));
        Assert.False(OfMember(new Charge(0)).Matches(OfMember(new ChargeOfFive())));
    }

    [Fact]
    public void Different_requests_differ_and_equal_requests_match()
    {
        var (first, second) = (Requests(), Requests());
        for (var i = 0; i < first.Length; i++)
        {
            for (var j = 0; j < first.Length; j++)
                Assert.True(AreSame(new Box<object?>(first[i]), new Box<object?>(second[j])) == (i == j), $"{i} and {j}: {first[i]}");
        }

        Assert.True(AreSame(new HashSet<int> { 1, 2 }, new HashSet<int> { 2, 1 }));
        Assert.True(AreSame(new Dictionary<int, int> { [1] = 2, [3] = 4 }, new Dictionary<int, int> { [3] = 4, [1] = 2 }));
    }

    [Fact]
    public void Stored_hashes_do_not_change()
    {
        Assert.Equal("fdd5f6a05f22ca7955080b4cbd5cfef8", $"{KeyText.Hash("key"):x32}");
        var fingerprint = RequestFingerprint.Of(Sys.Serialization, new LaterCharge(1.5m) { Tags = ["a", "b"] });
        Assert.Equal("69341076189a7b82ab20b69bee59b27cd11b8ad1", Hex(fingerprint));
    }

    private object?[] Requests() =>
    [
        null, "", "1", 1, 1.5, new Charge(0), new Charge(5), new ChargeOfFive(), (1, 2), (2, 1), DayOfWeek.Monday, DayOfWeek.Friday,
        new List<int>(), new List<int> { 1, 2 }, new List<int> { 2, 1 }, new List<string?> { null }, "a"u8.ToArray(), "b"u8.ToArray(),
        new Dictionary<string, int> { ["a"] = 1, ["b"] = 2 }, new Dictionary<string, int> { ["a"] = 2, ["b"] = 1 },
        new Box<ImmutableArray<int>>([1]), new Box<ImmutableArray<int>>([2]), DateTime.UnixEpoch, DateTime.UnixEpoch.AddTicks(1),
        new Uri("urn:a"), new Uri("urn:b"), new BigInteger(1), new BigInteger(2), (Int128)1, (Int128)2,
        JsonElement.Parse("[1]"), JsonElement.Parse("[2]"), JsonNode.Parse("[3]"), JsonNode.Parse("[4]"), TestActor, Sys.DeadLetters,
        Ring.Of(1), Ring.Of(2), new Version(1, 0), new Version(1, 1),
    ];

    private static string Hex(RequestFingerprint fingerprint)
    {
        var bytes = new byte[RequestFingerprint.Bytes];
        fingerprint.Write(bytes);
        return Convert.ToHexStringLower(bytes);
    }

    private bool AreSame(object one, object other) =>
        RequestFingerprint.Of(Sys.Serialization, one).Matches(RequestFingerprint.Of(Sys.Serialization, other));

    // The declared type of an item is not hashed, so two types can stand for two versions of one.
    private RequestFingerprint OfMember<T>(T value) => RequestFingerprint.Of(Sys.Serialization, new List<T> { value });

    private sealed record Box<T>(T Value);

    private sealed record Charge(int Amount);

    private sealed record ChargeOfFive(int Amount = 5);

    private sealed record LaterCharge([FormerName("Amount")] decimal Sum, bool IsUrgent = true, DayOfWeek? Day = DayOfWeek.Friday)
    {
        public string? Unit { get; init; } = "EUR";

        public List<string> Tags { get; init; } = [];
    }

    private sealed class Ring
    {
        public Ring? Next { get; set; }

        public int Value { get; set; }

        public static Ring Of(int value)
        {
            var ring = new Ring { Value = value };
            return ring.Next = ring;
        }
    }
}
