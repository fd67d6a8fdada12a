using System.Diagnostics;
using JasperFx.Events;
using Marten;
using Npgsql;

using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Daemon;

/// <summary>Grows a store as the benchmark <c>history</c> grows its region, and prints the median time of a stream's first read.</summary>
internal static class StreamFetch
{
    private const int Streams = 100;
    private const int EventsPerStream = 100;

    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(3);

    public static async Task Run(string connection, long from, long upTo)
    {
        await using var store = DocumentStore.For(options =>
        {
            options.Connection(connection);
            options.DatabaseSchemaName = new NpgsqlConnectionStringBuilder(connection).SearchPath!;
            options.DisableNpgsqlLogging = true;
            options.UseSystemTextJsonForSerialization();
            options.Events.StreamIdentity = StreamIdentity.AsString;
            options.Events.AddEventType<Deposited>();
        });
        await store.Storage.ApplyAllConfiguredChangesToDatabaseAsync();
        await Fill(connection, from, upTo);
        var ids = Enumerable.Range(0, Streams).Select(number => Invariant($"spread-{upTo}-{number}")).ToList();
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < WarmUpTime;)
            await Median(store, ids[..(Streams / 2)]);
        var first = await Median(store, ids[(Streams / 2)..]);
        var again = await Median(store, ids[(Streams / 2)..]);
        Console.WriteLine(Invariant($"{first:0.00} ms, and {again:0.00} ms again."));
    }

    /// <summary>Adds the missing events, a million in each transaction. Only the spread streams have a row, which a read needs.</summary>
    private static async Task Fill(string connection, long from, long upTo)
    {
        await using var database = new NpgsqlConnection(connection);
        await database.OpenAsync();
        var step = Math.Max(1, (upTo - from) / (Streams * EventsPerStream));
        await Execute(Invariant($"""
            set session_replication_role = replica;
            insert into mt_streams (id, version) select 'spread-{upTo}-' || n, {EventsPerStream} from generate_series(0, {Streams - 1}) n
              on conflict do nothing
            """));
        var present = (long)(await Execute("select coalesce(max(seq_id), 0) from mt_events"))!;
        for (var first = present; first < upTo; first += 1_000_000)
        {
            await Execute(Invariant($$"""
                insert into mt_events (seq_id, id, stream_id, version, data, type, mt_dotnet_type)
                select place + 1, gen_random_uuid(),
                  case when is_spread then 'spread-{{upTo}}-' || step % {{Streams}} else 'other-' || place / {{EventsPerStream}} end,
                  1 + case when is_spread then step / {{Streams}} else place % {{EventsPerStream}} end,
                  '{"Amount": 1}', 'deposited', '{{typeof(Deposited).FullName}}, {{typeof(Deposited).Assembly.GetName().Name}}'
                from generate_series({{first}}, {{Math.Min(upTo, first + 1_000_000) - 1}}) place,
                  lateral (select (place - {{from}}) / {{step}} as step) steps,
                  lateral (select (place - {{from}}) % {{step}} = 0 and step < {{Streams * EventsPerStream}} as is_spread) kinds
                """));
        }

        if (present < upTo)
            await Execute("analyze mt_events, mt_streams");

        async Task<object?> Execute(string sql)
        {
            await using var command = new NpgsqlCommand(sql, database);
            return await command.ExecuteScalarAsync();
        }
    }

    private static async Task<double> Median(DocumentStore store, List<string> ids)
    {
        var times = new List<double>();
        foreach (var id in ids)
        {
            var start = Stopwatch.GetTimestamp();
            await using var session = store.QuerySession();
            var stream = await session.Events.FetchStreamAsync(id);
            if (stream.Count(static one => one.Data is Deposited) is not EventsPerStream and var events)
                throw new InvalidOperationException($"{id} has {events} events.");
            times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        return times.Order().ElementAt(times.Count / 2);
    }
}
