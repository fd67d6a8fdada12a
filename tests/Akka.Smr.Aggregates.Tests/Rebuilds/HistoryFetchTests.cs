using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Shards.Rebuilds;
using Akka.Smr.Runtime.Timers;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Rebuilds;

/// <summary>A rebuild from the feeds waits for them only if the rows that the node has read are not provably complete.</summary>
public sealed class HistoryFetchTests
{
    private static readonly HistoryRow[] Events = [new(1, 10, new byte[] { 1 }), new(2, 20, new byte[] { 2 })];

    [Theory]
    [InlineData("complete", 0)]
    [InlineData("lagging", 1)]
    [InlineData("foreign", 1)]
    [InlineData("no hash", 1)]
    public async Task Feeds_are_awaited_unless_the_present_rows_have_the_hash_of_the_aggregate(string rows, int waits)
    {
        using var system = ActorSystem.Create("fetch");
        var feeds = new Feeds(rows switch
        {
            "lagging" => Events[..1],
            "foreign" => [Events[0], Events[1] with { UtcTicks = 21 }],
            _ => Events,
        });
        var first = rows == "no hash" ? EventHash.None : EventHash.Empty;
        var hash = Events.Aggregate(first, static (before, row) => EventHash.Add(before, row.UtcTicks, row.Body.Span));
        var record = new AggregateRecord(Events.Length, default(AggregateMetadata) with { EventHash = hash }, null);
        var fetch = new HistoryFetch("ann", record, known: null) { AwaitedShards = [1], TriesPresentRows = true };

        await fetch.Run(feeds, new TaskClock(system), TimeSpan.FromMinutes(1));

        Assert.Equal(Events, fetch.Rows);
        Assert.True(fetch.IsAtEnd);
        Assert.Equal(waits, feeds.Waits);
    }

    private sealed class Feeds(HistoryRow[] present) : IHistoryReader
    {
        public int Waits { get; private set; }

        public Task WaitUntilCurrent(CancellationToken cancellationToken) => Task.CompletedTask;

        public bool IsScanning(string id, IReadOnlyList<int> shards) => false;

        public Task<HistoryRows> RowsOf(string id, IReadOnlyList<int> shards, CancellationToken cancellationToken)
        {
            Waits += shards.Count;
            var rows = shards.Count > 0 ? Events : present;
            return Task.FromResult(new HistoryRows(rows.Length, after => rows.Skip((int)after).ToAsyncEnumerable()));
        }
    }
}
