using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Daemon;
using JasperFx.Events;
using JasperFx.Events.Projections;
using Marten;
using Npgsql;

if (args is ["fetch", var server, var from, var upTo])
{
    await StreamFetch.Run(server, long.Parse(from, CultureInfo.InvariantCulture), long.Parse(upTo, CultureInfo.InvariantCulture));
    return;
}

// Fills Marten's store from the table source_events, and prints one line for each rebuild by its asynchronous daemon.
// The arguments are a connection string whose search path is a schema, the number of runs, and the projections: sql, documents.
var (connection, runs, variants) = (args[0], int.Parse(args[1], CultureInfo.InvariantCulture), args[2..]);
var schema = new NpgsqlConnectionStringBuilder(connection).SearchPath!;
await using var database = NpgsqlDataSource.Create($"{connection};Command Timeout=0");
await using var store = DocumentStore.For(options =>
{
    options.Connection(connection);
    options.DatabaseSchemaName = schema;
    options.DisableNpgsqlLogging = true;
    options.UseSystemTextJsonForSerialization();
    options.Events.StreamIdentity = StreamIdentity.AsString;
    options.Events.AddEventType<Deposited>();
    options.Projections.Add(new BalanceDocuments(), ProjectionLifecycle.Async);
    options.Projections.Add(new BalanceRows(), ProjectionLifecycle.Async, "sql", static batches =>
    {
        batches.BatchSize = 1000;
        batches.MaximumHopperSize = 10 * batches.BatchSize;
    });
});
await store.Storage.ApplyAllConfiguredChangesToDatabaseAsync();

// Marten's bulk import would sort the events by stream. These statements keep their order.
await Execute($"""
    create table marten_balances (id text primary key, amount bigint, events bigint);
    insert into mt_streams (id, version) select id, max(number) from source_events group by id;
    insert into mt_events (seq_id, id, stream_id, version, data, type, mt_dotnet_type)
      select place, gen_random_uuid(), id, number, jsonb_build_object('Amount', amount), 'deposited',
        '{typeof(Deposited).FullName}, {typeof(Deposited).Assembly.GetName().Name}' from source_events order by place;
    select setval('mt_events_sequence', max(place)) from source_events;
    """);
await Execute("vacuum analyze mt_events, mt_streams");
var events = (long)(await Execute("select count(*) from source_events"))!;
var expected = await Execute("select sum(amount)::bigint from source_events");

using var daemon = await store.BuildProjectionDaemonAsync();
foreach (var variant in variants)
{
    for (var run = 0; run < runs; run++)
    {
        await Execute("truncate marten_balances");
        var (processorTime, clock) = (Environment.CpuUsage.TotalTime, Stopwatch.StartNew());
        await daemon.RebuildProjectionAsync(variant, TimeSpan.FromMinutes(15), CancellationToken.None);
        var (rate, cost) = (events / clock.Elapsed.TotalSeconds, (Environment.CpuUsage.TotalTime - processorTime) / events);
        var total = await Execute(variant == "sql"
            ? "select sum(amount)::bigint from marten_balances"
            : "select sum((data ->> 'Amount')::bigint)::bigint from mt_doc_balance");
        if (!Equals(total, expected))
            throw new InvalidOperationException($"The projection {variant} has a total of {total} instead of {expected}.");
        Console.WriteLine(FormattableString.Invariant($"{rate:0} events/s. Processor time per event: {cost.TotalMicroseconds:0.0} µs."));
    }
}

async Task<object?> Execute(string sql)
{
    await using var command = database.CreateCommand(sql);
    return await command.ExecuteScalarAsync();
}
