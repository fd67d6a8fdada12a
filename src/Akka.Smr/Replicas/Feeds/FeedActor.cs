using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Cleanup;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Feeds;

/// <summary>
/// Manages a replica's event feed. It stores the chunks that the state machine closes, fetches missing chunks and serves readers. It is
/// created on first use.
/// </summary>
internal sealed class FeedActor : TimerActor
{
    private const int MaxWaitingReaders = 4096;

    // The log has the events of a chunk until it is stored, and a snapshot does not wait for this delay.
    private static readonly TimeSpan FlushDelay = TimeSpan.FromSeconds(1);

    // Caps the wait that a reader requests, because the scheduler does not accept arbitrarily long delays.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private readonly MessageCompressor _compressor = MessageCompressor.Of(Context.System);

    // The limit for the cache and for a bundle. The chunks that wait for their bundle are usually the cached ones.
    private readonly int _maxChunks = (int)TableMemory.Of(Context.System).Scaled(ChunkBundle.MaxChunks);
    private readonly GroupSettings _settings;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IActorRef _replica = Context.Parent;
    private readonly SnapshotStoreClient _store;
    private readonly ChunkStore _chunks;
    private readonly ChunkFetcher _fetcher;
    private readonly ChunkCheck _check;
    private readonly ChainWalk.Source _chains;

    // Chunks that were closed here and are being stored. They can be rebuilt from the log. The state machine's windows bound them.
    private readonly SortedDictionary<long, ReadOnlyMemory<byte>> _unsaved = [];
    private readonly Queue<FilledChunk> _recent = [];
    private readonly List<ServeEvents> _waiting = [];
    private readonly List<SnapshotMeta> _confirming = [];
    private readonly Queue<LogIndex> _windowEnds = [];
    private FeedState _state = FeedState.Empty;
    private ulong _rootId;
    private long _pinnedFrom = long.MaxValue;

    // The number of a fetched chunk that is being stored.
    private long _fetched;
    private EventsMissing _missing = new(0, 0);

    // Chunks that no replica had: the last one, after which fetching continues, and the highest one that a warning was logged for.
    private long _lastSkipped;
    private long _highestWarned;
    private string? _lastFailure;

    public FeedActor(GroupSettings settings, Identity self)
    {
        _settings = settings;
        _store = new SnapshotStoreClient(Context, settings);
        _chunks = new ChunkStore(_store, new SnapshotIds(settings, self.Storage).Events, OnStoreFailed);
        _fetcher = new ChunkFetcher(settings, Context, Timers, OnFetched, OnChunkUnavailable);
        _check = new ChunkCheck(_chunks, () => _state, _unsaved.ContainsKey, FetchMissing);
        var direct = new DirectChunkReader(_store, new SnapshotIds(settings, self.Storage).Events);
        _chains = new(() => _state, _unsaved, _chunks, direct, FetchMissing, settings.SnapshotChunkBytes, _replica);
    }

    private long FirstChunk => _state.Closed.IsEmpty ? _state.Open.Number : _state.Closed[0].Number;

    /// <summary>Creates the feed actor of a replica, which must be its parent.</summary>
    public static Props Props(GroupSettings settings, Identity self) => Actor.Props.Create(() => new FeedActor(settings, self));

    protected override void PreStart() => _chunks.Open();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ServeEvents serve:
                Serve(serve);
                break;
            case FeedUpdated update:
                OnFeedUpdated(update);
                break;
            case SnapshotStoreCall.Answered answer:
                _store.OnAnswered(answer);
                break;
            case ReaderWaitExpired waited when _waiting.Remove(waited.Reader):
                Answer(waited.Reader, EventsAnswer.Events, _state.Last + 1);
                break;
            case ReaderWaitExpired:
                break;
            case StoreChunks store:
                _confirming.Add(store.Snapshot);
                _chunks.Await(() => Confirm(store.Snapshot, null));
                break;
            case PinChunks pin:
                _pinnedFrom = pin.From;
                DeleteTrimmed();
                _chunks.Flush();
                break;
            case PurgeFiles purge when _pinnedFrom < FirstChunk:
                purge.Continue("A running backup reads its trimmed events.");
                break;
            case PurgeFiles purge:
                _chunks.DeleteAgain(_state, failure => purge.Continue(failure is null ? null : $"Its trimmed events remain: {failure}"));
                break;
            case RewriteChunks rewrite:
                new ErasureSweep(_chunks, rewrite.Feed, ChunkBundle.FitsStoreOf(Context.System, _settings), OnRewritten).Next();
                break;
            case CorruptFilesFound:
                _chunks.WriteListLater();
                break;
            case ScrubNext next:
                _check.ReadNext(next, Sender);
                break;
            case ReadChunk read:
                SendChunk(read.Chunk, Sender);
                break;
            case EventsPage page:
                _fetcher.OnPage(page);
                break;
            case OtherReplicas others:
                _fetcher.OnPeerReplicas(others.Replicas);
                break;
            case FetchAgain:
                _fetcher.OnTimer();
                break;
            case Signal.Flush:
                _chunks.Flush();
                break;
            case Signal.RetryStore:
                _chunks.Resume();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnFeedUpdated(FeedUpdated update)
    {
        var isTrimmed = update.State.First != _state.First;
        (_state, _rootId) = (update.State, update.RootId);
        _chunks.ChunksPerRecord = update.AllowsBundles ? _maxChunks : 1;
        DeleteTrimmed();
        if (update.ReplacesDivergedState)
        {
            _unsaved.Clear();
            _recent.Clear();
            _chunks.Verify(_state.Closed);
        }

        if (update.IsRestored)
            _chunks.Expect(_state, OnChunksCounted);
        foreach (var filled in update.Closed)
        {
            _unsaved[filled.Chunk.Number] = filled.Events;
            Cache(filled);
            _chunks.Append(filled, () => _unsaved.Remove(filled.Chunk.Number));
        }

        if (update.WindowEnd is { } end)
        {
            _windowEnds.Enqueue(end);
            _chunks.Await(() => _replica.Tell(new EventWindowStored(_windowEnds.Dequeue())));
        }

        if (_chunks.NeedsFlush && !Timers.IsTimerActive(Signal.Flush))
            Timers.StartSingleTimer(Signal.Flush, FlushDelay);

        // Stop fetching chunks that were trimmed or have changed.
        if (isTrimmed || update.HasErasures)
            FetchMissing();

        // The reader that has waited longest is served first. A reader with no new events keeps waiting.
        var waiting = _waiting.ToArray();
        _waiting.Clear();
        foreach (var reader in waiting)
        {
            if (NextFor(reader.Request) > _state.Last)
            {
                _waiting.Add(reader);
                continue;
            }

            Timers.Cancel(reader);
            Serve(reader);
        }
    }

    private void DeleteTrimmed() => _chunks.DeleteBelow(Math.Min(_pinnedFrom, FirstChunk));

    private void SendChunk(FeedChunk chunk, IActorRef reader)
    {
        if (_unsaved.TryGetValue(chunk.Number, out var events))
        {
            reader.Tell(new ChunkRead(EventStubs.Replace(events, chunk.Erased)), _replica);
            return;
        }

        _chunks.Load(chunk, loaded =>
        {
            reader.Tell(new ChunkRead(loaded), _replica);
            if (loaded.IsEmpty)
                FetchMissing();
        });
    }

    private long NextFor(ReadEvents request) => request.After == ReadEvents.FromOldest ? _state.First : _state.NextAfter(request.After);

    private void Serve(ServeEvents reader)
    {
        var next = NextFor(reader.Request);
        if (_state.GapAt(next) is { } gap)
            Answer(reader, EventsAnswer.NotRestored, gap.After);
        else if (next < _state.First)
            Answer(reader, EventsAnswer.Trimmed, _state.First);
        else if (next > _state.Last)
            HoldReader(reader, next);
        else if (reader.Request.Chain is not null)
            new ChainWalk(_chains, reader, next).Run();
        else if (next >= _state.Open.First)
            Answer(reader, next, _state.Open.First, _state.Open.Events);
        else
            ServeFrom(_state.ChunkOf(next)!.Value, reader, next);
    }

    private void HoldReader(ServeEvents reader, long next)
    {
        if (!reader.IsFollowing || _waiting.Count >= MaxWaitingReaders)
        {
            Answer(reader, EventsAnswer.NotHere, next);
            return;
        }

        if (reader.Request.Wait <= TimeSpan.Zero)
        {
            Answer(reader, EventsAnswer.Events, next);
            return;
        }

        _waiting.Add(reader);
        Timers.StartSingleTimer(reader, new ReaderWaitExpired(reader), reader.Request.Wait < MaxWait ? reader.Request.Wait : MaxWait);
    }

    private void ServeFrom(FeedChunk chunk, ServeEvents reader, long next)
    {
        if (_unsaved.TryGetValue(chunk.Number, out var events))
        {
            Answer(reader, next, chunk.First, EventStubs.Replace(events, chunk.Erased));
            return;
        }

        foreach (var recent in _recent)
        {
            if (recent.Chunk != chunk)
                continue;
            Answer(reader, next, chunk.First, recent.Events);
            return;
        }

        _chunks.Load(chunk, loaded =>
        {
            if (loaded.IsEmpty)
            {
                Answer(reader, EventsAnswer.NotHere, next);
                FetchMissing();
                return;
            }

            Cache(new FilledChunk(chunk, loaded));
            Answer(reader, next, chunk.First, loaded);
        });
    }

    /// <summary>Caches a chunk. Readers are usually at similar positions, and a lagging reader reads a chunk in several pages.</summary>
    private void Cache(in FilledChunk filled)
    {
        _recent.Enqueue(filled);
        if (_recent.Count > _maxChunks)
            _recent.Dequeue();
    }

    private void Answer(ServeEvents reader, long next, long first, ReadOnlyMemory<byte> events)
    {
        var bytes = EventBytes.Slice(events, next - first, _settings.SnapshotChunkBytes);
        var page = new EventsPage(reader.Request.Id, EventsAnswer.Events, next, bytes)
        {
            StartsAfterGap = _state.StartsAfterGap,
            RootId = _rootId,
        };

        // A missing chunk is requested by the feed actor of another replica of this group.
        var traffic = reader.ReplyTo.Path.Parent?.Name == _replica.Path.Name ? Traffic.Feed : Traffic.Events;
        _compressor.Tell(reader.ReplyTo, page, _replica, traffic, bytes.Length);
    }

    private void Answer(ServeEvents reader, EventsAnswer answer, long first) => reader.ReplyTo.Tell(
        new EventsPage(reader.Request.Id, answer, first, default) { StartsAfterGap = _state.StartsAfterGap, RootId = _rootId }, _replica);

    private void OnRewritten(ChunksRewritten progress)
    {
        _replica.Tell(progress);
        FetchMissing();
    }

    private void OnChunksCounted()
    {
        FetchMissing();
        _replica.Tell(EventsCounted.Instance);
    }

    private void FetchMissing()
    {
        var last = _chunks.Missing.LastBelow(_state.Open.Number);
        var missing = new EventsMissing(_chunks.Missing.EventsIn(_state), _state.ChunkAt(last)?.Last ?? 0);
        if (missing != _missing)
            _replica.Tell(_missing = missing);

        // Each lost chunk takes seconds to give up, and many may follow. So the chunks after the loss are fetched from the end.
        var next = _chunks.Missing.Above(_lastSkipped).Concat(_chunks.Missing);
        foreach (var number in _lastSkipped > 0 && last > _highestWarned ? next.Prepend(last) : next)
        {
            if (number == _fetched || _state.ChunkAt(number) is not { } chunk)
                continue;
            _fetcher.Fetch(chunk);
            return;
        }

        _fetcher.Fetch(null);
    }

    private void OnFetched(FilledChunk filled)
    {
        _fetched = filled.Chunk.Number;
        _chunks.Put(filled, () =>
        {
            _fetched = 0;
            FetchMissing();
        });
    }

    private void OnChunkUnavailable(FeedChunk chunk)
    {
        if (chunk.Number > _highestWarned)
        {
            _highestWarned = chunk.Number;
            _log.Warning(
                "Group {0}: the events from {1} to {2} are missing on this node, and no reachable member has them so far. "
                + "Readers of these events have to wait. Start a member that has them. If there is none, give them up with "
                + "SmrClient.DiscardLostEvents.",
                _settings.Name, chunk.First, chunk.Last);
        }

        _lastSkipped = chunk.Number;
        FetchMissing();
    }

    private void Confirm(SnapshotMeta snapshot, string? failure)
    {
        if (_confirming.Remove(snapshot))
            _replica.Tell(new ChunksStored(snapshot, failure));
    }

    private void OnStoreFailed(string reason)
    {
        if (reason != _lastFailure)
            _log.Warning("Group {0}: published events can't be stored or read from storage: {1}", _settings.Name, reason);
        _lastFailure = reason;
        foreach (var snapshot in _confirming.ToArray())
            Confirm(snapshot, $"Published events can't be stored: {reason}");
        if (_windowEnds.TryPeek(out var end))
            _replica.Tell(new EventWindowNotStored(end, reason));
        Timers.StartSingleTimer(Signal.RetryStore, _settings.JournalRestartInterval);
    }

    private sealed record ReaderWaitExpired(ServeEvents Reader) : ILocalMessage;

    private enum Signal
    {
        Flush,
        RetryStore,
    }
}
