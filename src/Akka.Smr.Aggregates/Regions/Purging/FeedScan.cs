using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>Reads the chunks of a shard's feed for a purge. While the shard has commands, it leaves most of the time to them.</summary>
internal sealed class FeedScan(PurgeScope region, SmrClient shard)
{
    private const int PausePerWork = 3;

    /// <summary>Returns the chunks that have an event up to an offset, in pages. It closes the open chunk if that has one.</summary>
    public async IAsyncEnumerable<List<FilledChunk>> UpTo(long end)
    {
        await region.Execute<bool>(shard, new CloseChunk(end)).ConfigureAwait(false);
        var last = long.MaxValue;
        var work = TimeSpan.Zero;
        for (var after = 0L; after < end;)
        {
            var page = await region.Query<ChunkPage>(shard, new ListChunks(after)).ConfigureAwait(false);
            if (page.Last > last)
                await region.Clock.Delay(PausePerWork * work, region.Cancellation).ConfigureAwait(false);
            var started = region.Clock.Now;
            var chunks = page.Chunks.Select(static chunk => chunk.ToChunk()).TakeWhile(chunk => chunk.First <= end).ToList();
            if (chunks.Count == 0)
                yield break;
            List<FilledChunk> read = [];
            foreach (var chunk in chunks)
                read.Add(new FilledChunk(chunk, await Read(chunk).ConfigureAwait(false)));
            yield return read;
            work = region.Clock.Now - started;
            last = page.Last;
            after = chunks[^1].Last;
        }
    }

    /// <summary>Returns the events of a chunk; empty if it was trimmed meanwhile. No page reaches into the next chunk.</summary>
    private async Task<ReadOnlyMemory<byte>> Read(FeedChunk chunk)
    {
        ReadOnlyMemory<byte> events = default;
        for (var after = chunk.First - 1; after < chunk.Last;)
        {
            var page = await shard.ReadRaw(after, region.Cancellation).ConfigureAwait(false);
            if (page.FollowsLost)
                throw new SmrRejectedException(SmrRejection.Unavailable, $"{shard.Group} was restored or recovered during the purge.");
            if (page.First != after + 1)
                return default;
            events = events.IsEmpty ? page.Events : (byte[])[.. events.Span, .. page.Events.Span];
            after += EventBytes.Count(page.Events);
        }

        return events;
    }
}
