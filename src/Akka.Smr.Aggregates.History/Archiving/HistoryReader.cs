using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Aggregates.History.Archiving;

/// <summary>Reads the rows of single aggregates from the journal, without deserializing their events.</summary>
internal sealed class HistoryReader(RegionArchive archive) : IHistoryReader
{
    public async Task WaitUntilCurrent(CancellationToken cancellationToken) =>
        await archive.WaitUntilCurrent(await archive.Shards(cancellationToken).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false);

    public bool IsScanning(string id, IReadOnlyList<int> shards) => false;

    public async Task<HistoryRows> RowsOf(string id, IReadOnlyList<int> shards, CancellationToken cancellationToken)
    {
        if (shards.Count > 0)
            await WaitForShards(shards, cancellationToken).ConfigureAwait(false);
        var stream = await new EventReader(archive.Journal).Stream(archive.PersistenceIdOf(id), cancellationToken).ConfigureAwait(false);
        return new HistoryRows(stream.Value.Highest, after => Read(id, after, stream.Value.Highest, stream.Index, cancellationToken));
    }

    private async Task WaitForShards(IReadOnlyList<int> numbers, CancellationToken cancellationToken)
    {
        var shards = (await archive.Shards(cancellationToken).ConfigureAwait(false)).Where(shard => numbers.Contains(shard.Key)).ToList();
        var ranges = await Task.WhenAll(shards.Select(shard => shard.Value.FeedRange(null, cancellationToken))).ConfigureAwait(false);
        var ends = shards.Zip(ranges).Where(static shard => shard.Second.Last > shard.Second.After).ToList();
        await archive.WaitUntil(
            state => state.Stop is { } stop
                ? throw archive.Journal.Stops.Describe(stop)
                : ends.TrueForAll(shard => state.PositionIn(shard.First.Key).Offset >= shard.Second.Last),
            cancellationToken).ConfigureAwait(false);
    }

    private async IAsyncEnumerable<HistoryRow> Read(
        string id, long after, long last, long index, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var reader = new EventReader(archive.Journal);
        var range = reader.Range(Listing.Stream, archive.PersistenceIdOf(id), after, last);
        await foreach (var page in reader.Pages(range, index, cancellationToken).ConfigureAwait(false))
        {
            await foreach (var events in reader.Events(page, cancellationToken).ConfigureAwait(false))
            {
                foreach (var (_, row) in events)
                {
                    yield return new HistoryRow(row.SequenceNr, row.Timestamp, row.Payload.Data.Memory, HistoryEventGaps.IsIn(row.Tags))
                    {
                        StartId = row.SourceStartState,
                    };
                }
            }
        }
    }
}
