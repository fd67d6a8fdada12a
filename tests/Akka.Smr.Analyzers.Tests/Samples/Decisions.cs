using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Akka.Smr;
using Akka.Smr.Aggregates;

namespace Decisions;

public sealed record Go(string Text);
public sealed record Went(string Text, object? Value = null);
public sealed record Trip(string Text, ImmutableHashSet<string> Stops);

public interface IPrices
{
    Task<decimal> Of(string article, CancellationToken cancellation = default);
}

/// <summary>Command handlers run only on the leader. Everything that event handlers reach must still be deterministic.</summary>
public sealed class Journey : Aggregate<Trip>
{
    private static readonly string Host = Environment.MachineName;
    private static int _all;

    private readonly Random _random = new();
    private readonly HttpClient _http = new();
    private readonly string? _region = Environment.GetEnvironmentVariable("REGION");
    private readonly string? _zone = Environment.GetEnvironmentVariable("ZONE"); // SMR0007
    private readonly IPrices _prices;

    public Journey(IPrices prices, IActorRef mailer, TimeProvider clock)
    {
        _prices = prices;
        Command<Go>((s, c) => Persist(
            new Went($"{DateTime.Now} {1.5} {Host} {_region} {_zone}", (Guid.NewGuid(), _random.Next(), s.Stops))));
        Command<Go>((_, c) => Persist(new Went(File.ReadAllText(c.Text), Only())).Reply(s => (clock.GetUtcNow(), s.Stops.ToList())));
        Command<Go>((_, _) => Reply(Shared()));
        Command<Go>(Decide);
        Func<Trip, Go, Decision<Trip>> stored = (_, _) => Reply(DateTime.UtcNow);
        Command(stored);
        Tag<Went>(e => [e.Text.ToLower(), Host]);

        Command<Go>((_, c) => Reply(_prices.Of(c.Text).Result)); // SMR0004
        Command<Go>((_, c) => Reply(_http.GetStringAsync(c.Text).GetAwaiter().GetResult())); // SMR0004
        Command<Go>((_, c) => Reply(mailer.Ask(c).Result)); // SMR0004
        Command<Go>((_, c) =>
        {
            Thread.Sleep(10); // SMR0004
            Task.Run(() => Thread.Sleep(10)); // SMR0004
            mailer.Tell(c); // SMR0005
            return Reply(_all++); // SMR0008
        });

        CommandAsync<Go>(async (_, c) => Persist(new Went(await _http.GetStringAsync(c.Text), await mailer.Ask<int>(c))));
        CommandAsync<Go>(async (_, c, cancellation) =>
        {
            var (one, other) = (_prices.Of("a", cancellation), Quote());
            await Task.WhenAll(one, other).ConfigureAwait(false);
            await Task.Run(() => Thread.Sleep(10), cancellation);
            return Reply(one.Result + other.Result);
        });
        CommandAsync<Go>((_, _) => Task.FromResult(Reply(Guid.NewGuid())));
        CommandAsync<Go>(async (state, c) =>
        {
            _ = _prices.Of(c.Text); // SMR0004
            Quote().Wait(); // SMR0004
            await Task.Yield();
            return Reply(Quote().Result); // SMR0004
        });

        Event<Went>((s, _) => s with { Text = _zone + Shared() });
        Event<Went>((s, _) => s with { Text = Guid.NewGuid().ToString() }); // SMR0003
        Digest((s, writer) => writer.Advance(s.Text.GetHashCode())); // SMR0009
    }

    private static long Only() => Environment.TickCount64;

    private static string Shared() => Environment.UserName; // SMR0007

    private Decision<Trip> Decide(Trip state, Go command) => Reply(DateTime.UtcNow);

    private async Task<decimal> Quote() => await _prices.Of(DateTime.Today.ToString());
}

/// <summary>One instance serves all aggregates of a shard, so its fields cannot hold their data.</summary>
public sealed class Counter : Aggregate<int>
{
    private readonly List<string> _seen = [];
    private readonly Dictionary<string, int> _byAggregate = [];
    private readonly Dictionary<string, int> _lengths = [];
    private readonly List<string> _buffer = [];
    private int _count;
    private int _handled;
    private string? _lazy;

    [Transient]
    private string? _last;

    public Counter()
    {
        Command<Go>((_, c) =>
        {
            _count++; // SMR0018
            _seen.Add(c.Text); // SMR0018
            _byAggregate[Id] = 1; // SMR0018
            _lengths[c.Text] = c.Text.Length;
            _buffer.Clear();
            _buffer.Add(c.Text);
            _lazy ??= "text";
            _last = c.Text;
            _handled++;
            Log.Info("{0} commands", _handled);
            return Reply((_count, _seen.Count, _byAggregate[Id], _lengths[c.Text], _buffer.Count, _lazy, _last));
        });
    }
}
