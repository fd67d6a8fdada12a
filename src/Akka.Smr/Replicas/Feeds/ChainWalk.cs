using System.Buffers;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Feeds;

namespace Akka.Smr.Replicas.Feeds;

/// <summary>
/// Serves one request with an <see cref="EventChain"/>, inside the <see cref="FeedActor"/>. The page ends before an event that this replica
/// cannot provide, and the reader learns the reason when it asks for that event.
/// </summary>
/// <param name="feed">The feed.</param>
/// <param name="reader">The request.</param>
/// <param name="first">The event at which the walk begins. The feed has it.</param>
internal sealed class ChainWalk(ChainWalk.Source feed, ServeEvents reader, long first)
{
    // Limits the time until the reply, whatever the store's latency is.
    private const int MaxLoads = 32;

    // Limits the time for which the embedded store's other requests wait.
    private const int MaxDirectReads = 128;

    private readonly EventChain _chain = reader.Request.Chain!;
    private readonly long _first = first;
    private readonly ArrayBufferWriter<byte> _page = new();
    private readonly List<int> _starts = [];
    private long _taken;
    private int _loads;
    private int _directReads;

    // The event at which a direct read has last begun or ended. If it is still the next one, its chunk needs a load.
    private long _triedDirectly;

    // Zero once the page is complete.
    private long Next { get; set; } = first;

    /// <summary>Follows the links, and replies when the page is complete.</summary>
    public void Run()
    {
        var state = feed.State();
        if (Next >= state.Open.First)
            Take(state.Open.First, state.Open.Events);
        while (state.ChunkOf(Next) is { } chunk && _loads < MaxLoads && _directReads < MaxDirectReads)
        {
            if (feed.Unsaved.TryGetValue(chunk.Number, out var events))
            {
                Take(chunk.First, events);
                continue;
            }

            if (_triedDirectly != Next)
            {
                _triedDirectly = Next;
                if (feed.Direct.TryRun(read => TakeDirectly(state, read), Run))
                    return;
            }

            _loads++;
            feed.Chunks.Load(chunk, loaded =>
            {
                if (loaded.IsEmpty)
                    feed.OnMissing();
                Take(chunk.First, loaded);
                Run();
            });
            return;
        }

        var answer = _page.WrittenCount > 0 ? EventsAnswer.Events : EventsAnswer.NotHere;
        reader.ReplyTo.Tell(new EventsPage(reader.Request.Id, answer, _first, _page.WrittenMemory), feed.Replica);
    }

    /// <summary>Runs on the store's thread, while the actor does not use this walk.</summary>
    private void TakeDirectly(FeedState state, Func<FeedChunk, ReadOnlyMemory<byte>> read)
    {
        while (_directReads < MaxDirectReads && state.ChunkOf(Next) is { } chunk && read(chunk) is { IsEmpty: false } events)
        {
            Take(chunk.First, events);
            _directReads++;
            _triedDirectly = Next;
        }
    }

    /// <summary>Adds the events of the chain that are in one chunk.</summary>
    private void Take(long firstOfChunk, ReadOnlyMemory<byte> events)
    {
        if (_chain == EventChain.RestOfChunk)
        {
            _page.Write(EventBytes.Slice(events, Next - firstOfChunk, feed.MaxPageBytes).Span);
            Next = 0;
            return;
        }

        _starts.Clear();
        for (var rest = events; _starts.Count <= Next - firstOfChunk && !rest.IsEmpty; EventBytes.TryRead(ref rest, out _, out _))
            _starts.Add(events.Length - rest.Length);
        if (_starts.Count <= Next - firstOfChunk)
            Next = 0;
        while (Next >= firstOfChunk)
        {
            var from = events[_starts[(int)(Next - firstOfChunk)]..];
            var rest = from;
            EventBytes.TryRead(ref rest, out _, out var payload);
            var whole = from.Span[..^rest.Length];
            if (_taken > 0 && _page.WrittenCount + whole.Length > feed.MaxPageBytes)
            {
                Next = 0;
                return;
            }

            _page.Write(whole);
            Next = ++_taken < _chain.MaxEvents ? _chain.Before(Next, payload) : 0;
        }
    }

    /// <summary>The parts of the feed actor that a walk uses.</summary>
    /// <param name="State">Returns the feed's present state.</param>
    /// <param name="Unsaved">The events of the chunks that are not stored yet, by number.</param>
    /// <param name="Chunks">The other chunks.</param>
    /// <param name="Direct">The faster way to read those, which may fail.</param>
    /// <param name="OnMissing">Called for a chunk that this replica lacks.</param>
    /// <param name="MaxPageBytes">The size of a page. Only its first event may exceed it.</param>
    /// <param name="Replica">The sender of the reply.</param>
    internal sealed record Source(
        Func<FeedState> State, IReadOnlyDictionary<long, ReadOnlyMemory<byte>> Unsaved, ChunkStore Chunks, DirectChunkReader Direct,
        Action OnMissing, int MaxPageBytes, IActorRef Replica);
}
