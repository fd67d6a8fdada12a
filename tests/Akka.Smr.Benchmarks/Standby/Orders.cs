using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Extensibility;
using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Standby;

/// <summary>Generates orders whose values are random, so that compression finds little besides the structure of the JSON.</summary>
internal static class Orders
{
    private const int Sampled = 5000;

    private static readonly JsonSerializerOptions BareJson = new() { Converters = { new JsonStringEnumConverter() } };
    private static readonly string[] Roads = ["Street", "Road", "Lane", "Avenue", "Square", "Way"];

    private static readonly string[] Syllables =
        [.. from first in "bdfghklmnprstvw" from vowel in "aeiou" from last in "lnrs" select $"{first}{vowel}{last}"];

    public static string IdOf(long customer) => Invariant($"customer-{customer}");

    /// <summary>Returns the endless sequence of one client's orders, for its customers in turn.</summary>
    public static IEnumerator<object> Of(int client, int customers)
    {
        var random = new Random(client);
        for (var sent = 0L; ; sent++)
        {
            var customer = ((long)client * customers) + (sent % customers);
            yield return new ShardingEnvelope(IdOf(customer), Next(random, (client * 1_000_000L) + sent));
        }
    }

    /// <summary>Returns the mean bytes of an event: as Akka.Smr stores it, which includes type names, and as JSON without them.</summary>
    public static async Task<(double Stored, double Bare)> MeanEventBytes()
    {
        var random = new Random(0);
        var events = Enumerable.Range(1_000_000, Sampled)
            .Select(number => Next(random, number).ToEvent(DateTimeOffset.UtcNow))
            .ToList();
        using var system = ActorSystem.Create("sizes", "akka.loglevel = OFF");
        var stored = events.Average(placed => EntityMessages.Encode(system.Serialization, placed).Length);
        await system.Terminate();
        return (stored, events.Average(static placed => JsonSerializer.SerializeToUtf8Bytes(placed, BareJson).Length));
    }

    private static PlaceOrder Next(Random random, long number)
    {
        Span<byte> id = stackalloc byte[16];
        random.NextBytes(id);
        var delivery = new Delivery(
            Invariant($"{random.Next(1, 300)} {Word(random)} {Roads[random.Next(Roads.Length)]}"),
            Invariant($"{random.Next(10_000, 100_000)}"),
            Word(random));
        var lines = new OrderLine[random.Next(1, 4)];
        for (var i = 0; i < lines.Length; i++)
            lines[i] = new OrderLine(Invariant($"SKU-{random.Next(100_000):00000}"), random.Next(1, 6), random.Next(99, 30_000) / 100m);
        return new PlaceOrder(number, new Guid(id), (SalesChannel)random.Next(4), delivery, lines);
    }

    private static string Word(Random random)
    {
        var first = Syllables[random.Next(Syllables.Length)];
        return $"{char.ToUpperInvariant(first[0])}{first[1..]}{Syllables[random.Next(Syllables.Length)]}";
    }
}
