using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Feeds;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>Checks the stored chunks of events, inside the feed's actor. Loading a corrupt chunk marks it as missing.</summary>
/// <param name="chunks">The store.</param>
/// <param name="feed">Returns the feed's current state.</param>
/// <param name="isUnsaved">Returns true for the number of a chunk that is still being written.</param>
/// <param name="fetch">Fetches the missing chunks from other replicas.</param>
internal sealed class ChunkCheck(ChunkStore chunks, Func<FeedState> feed, Func<long, bool> isUnsaved, Action fetch)
{
    private long _first;
    private long _next;
    private long _end;

    private long FirstRetained => feed().Closed is [var first, ..] ? first.Number : feed().Open.Number;

    public void ReadNext(ScrubNext request, IActorRef scrub)
    {
        if (request.IsFirst)
            (_first, _next, _end) = (FirstRetained, 0, feed().Open.Number);
        var number = Math.Max(_next, FirstRetained);
        _next = number + 1;
        var step = new ScrubStep(0, _next < _end ? (double)(_next - _first) / (_end - _first) : null);

        // The store knows which chunks of an installed snapshot it lacks only after its queued work.
        if (feed().ChunkAt(number) is { } chunk)
            chunks.Await(() => Read(chunk, step, scrub));
        else
            scrub.Tell(step);
    }

    private void Read(FeedChunk chunk, ScrubStep step, IActorRef scrub)
    {
        if (isUnsaved(chunk.Number) || chunks.Missing.Contains(chunk.Number) || feed().ChunkAt(chunk.Number) != chunk)
        {
            scrub.Tell(step);
            return;
        }

        chunks.Load(chunk, events =>
        {
            if (events.IsEmpty)
                fetch();
            var name = $"The events from {chunk.First} to {chunk.Last}";
            scrub.Tell(
                !events.IsEmpty || feed().ChunkAt(chunk.Number) != chunk ? step with { Bytes = events.Length }
                : chunks.Missing.Contains(chunk.Number) ? step with { Defect = new(StorageParts.Events, $"{name} are corrupt or missing.") }
                : step with { Failure = $"{name} cannot be read from the snapshot store." });
        });
    }
}
