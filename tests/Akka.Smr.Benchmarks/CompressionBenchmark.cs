using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Aggregates;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures the compression of appends and event chunks. The data comes from a real shard with JSON events and 1,000 aggregates. The
/// arguments are the Brotli qualities to compare; by default those that the plugin uses.
/// </summary>
internal static class CompressionBenchmark
{
    private const int Commands = 3000;
    private const int Clients = 20;

    private static readonly string[] Words = ["Berlin", "Lisbon", "Oslo", "Garden", "Market", "Station", "Miller", "Novak", "Silva"];

    public static async Task Run(string[] args)
    {
        int[] qualities = args.Length == 0
            ? [Compression.Fast, Compression.Dense]
            : [.. args.Select(static word => int.Parse(word, CultureInfo.InvariantCulture))];
        Console.WriteLine($"{"data",-24}{"bytes",8}{"quality",9}{"size",8}{"compress MB/s",15}{"decompress MB/s",17}");
        foreach (var (name, command) in new (string, Func<Random, object>)[] { ("one number", Item), ("order", Order) })
        {
            var (entries, chunks) = await Record(command);
            var decisions = entries.Count(static entry => entry.Kind == EntryKind.Decision);
            Console.WriteLine($"{name}: {decisions} of {entries.Length} entries are decisions");
            foreach (var count in new[] { 5, 20, 50, 100 })
                Measure($"{name}, {count} entries", [.. entries.Chunk(count).SkipLast(1).Select(Append)], qualities);
            Measure($"{name}, event chunk", chunks, qualities);
        }
    }

    private static AddItem Item(Random random) => new(random.Next(10_000));

    private static PlaceOrder Order(Random random) => new(
        Guid.NewGuid(),
        $"{Word(random)} {Word(random)}",
        $"{random.Next(200)} {Word(random)} Street, {random.Next(10_000, 99_999)} {Word(random)}",
        DateTimeOffset.UtcNow,
        [
            .. Enumerable.Range(0, random.Next(1, 4))
                .Select(_ => new OrderLine($"SKU-{random.Next(100_000)}", random.Next(1, 5), random.Next(10_000) / 100m)),
        ]);

    private static string Word(Random random) => Words[random.Next(Words.Length)];

    private static byte[] Append(Entry[] entries) => EnvelopeCodec.Write(
        new Raft.Messages.Envelope(default, default, default, default, new AppendEntries(1, default, default, entries)));

    private static async Task<(Entry[] Entries, byte[][] Chunks)> Record(Func<Random, object> command)
    {
        var folder = Directory.CreateTempSubdirectory("akka-smr-compression").FullName;
        var system = ActorSystem.Create("bench", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = ERROR
              smr.regions.carts { shards = 1, group.request-timeout = 30 s }
              persistence.log.folder = "{{folder.Replace('\\', '/')}}"
              persistence.journal.plugin = "akka.persistence.journal.log"
              persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.files"
            }
            """).WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig));
        try
        {
            var carts = Smr.Get(system).StartAggregates("carts", Props.Create<Cart>());
            await Task.WhenAll(Enumerable.Range(0, Clients).Select(async client =>
            {
                var random = new Random(client);
                for (var i = 0; i < Commands / Clients; i++)
                    await carts.Ask<int>(new ShardingEnvelope($"cart-{random.Next(1000)}", command(random)), TimeSpan.FromSeconds(40));
            }));

            var file = Path.Combine(folder, "backup");
            await Smr.Get(system).Region("carts").Backup(file);
            var shard = BackupFile.Open(file, "carts.1");
            return ([.. shard.Entries().TakeLast(Commands - 500)], [.. shard.EventChunks().Select(static chunk => chunk.Events.ToArray())]);
        }
        finally
        {
            await system.Terminate();
            Directory.Delete(folder, recursive: true);
        }
    }

    private static void Measure(string name, byte[][] messages, int[] qualities)
    {
        var plainBytes = messages.Sum(static message => (long)message.Length);
        foreach (var quality in qualities)
        {
            var packed = new byte[messages.Length][];
            var compressing = Fastest(() =>
            {
                for (var i = 0; i < messages.Length; i++)
                    packed[i] = Compression.TryCompress(messages[i], out var compressed, quality) ? compressed : messages[i];
            });
            var decompressing = Fastest(() =>
            {
                for (var i = 0; i < messages.Length; i++)
                {
                    if (packed[i] != messages[i])
                        Compression.Decompress(packed[i], messages[i].Length, messages[i].Length);
                }
            });
            var size = packed.Sum(static message => (double)message.Length) / plainBytes;
            Console.WriteLine(
                $"{name,-24}{plainBytes / messages.Length,8}{quality,9}{size,8:P0}{plainBytes / compressing.TotalMicroseconds,15:N0}"
                + $"{plainBytes / decompressing.TotalMicroseconds,17:N0}");
        }
    }

    private static TimeSpan Fastest(Action round) => Enumerable.Range(0, 5).Min(_ =>
    {
        var start = Stopwatch.GetTimestamp();
        round();
        return Stopwatch.GetElapsedTime(start);
    });

    internal sealed record AddItem(int Price);

    internal sealed record ItemAdded(int Price);

    internal sealed record OrderLine(string Sku, int Quantity, decimal Price);

    internal sealed record PlaceOrder(Guid Id, string Customer, string Address, DateTimeOffset At, OrderLine[] Lines);

    internal sealed record OrderPlaced(Guid Id, string Customer, string Address, DateTimeOffset At, OrderLine[] Lines);

    internal sealed record CartState(int Total);

    internal sealed class Cart : Aggregate<CartState>
    {
        public Cart()
        {
            Command<AddItem>((_, add) => Persist(new ItemAdded(add.Price)).Reply(static state => state.Total));
            Command<PlaceOrder>((_, order) =>
                Persist(new OrderPlaced(order.Id, order.Customer, order.Address, order.At, order.Lines))
                    .Reply(static state => state.Total));
            Event<ItemAdded>(static (state, added) => new CartState(state.Total + added.Price));
            Event<OrderPlaced>(static (state, placed) => new CartState(state.Total + placed.Lines.Length));
        }
    }
}
