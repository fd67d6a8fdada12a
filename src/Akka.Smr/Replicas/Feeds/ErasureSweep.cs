using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Feeds;

namespace Akka.Smr.Replicas.Feeds;

/// <summary>
/// Removes erased events from the stored chunks, inside the feed's actor. It takes one chunk at a time, so that the writes of new events
/// wait for no more than that.
/// </summary>
/// <param name="chunks">The store.</param>
/// <param name="feed">The feed's state. The replica's snapshot has all its erasures, so a restart needs no earlier form of a chunk.</param>
/// <param name="hasBundles">True if the store may have a <see cref="ChunkBundle"/>.</param>
/// <param name="report">Gets the progress.</param>
internal sealed class ErasureSweep(ChunkStore chunks, FeedState feed, bool hasBundles, Action<ChunksRewritten> report)
{
    private const int ChunksPerReport = 16;

    private readonly Queue<FeedChunk> _left = new(feed.Closed.Where(static chunk => !chunk.Erased.IsZero));
    private string? _obstacle;

    public void Next()
    {
        if (_left.Count % ChunksPerReport == 0)
            report(new ChunksRewritten(_left.Count, _obstacle));
        if (!_left.TryDequeue(out var chunk))
            return;
        chunks.Rewrite(feed, chunk, hasBundles, obstacle =>
        {
            _obstacle ??= obstacle;
            Next();
        });
    }
}
