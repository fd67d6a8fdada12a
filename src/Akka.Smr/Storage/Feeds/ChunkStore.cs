using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Storage.Feeds;

/// <summary>
/// A replica's copies of the full feed chunks, in the snapshot store. Chunks are written in order, so the highest stored number shows which
/// chunks exist. The exception is a member that has installed a snapshot and lacks earlier chunks. Those are recorded in a stored list,
/// which is written before any later chunk.
/// </summary>
/// <remarks>
/// Every attempt to write a chunk has its own sequence number, and the highest counts. A store may delete a failed write late, which would
/// otherwise also delete a later copy.
/// </remarks>
/// <param name="store">The snapshot store.</param>
/// <param name="persistenceId">The persistence id of the chunks.</param>
/// <param name="failed">Called when a read or write fails. Work then pauses until <see cref="Resume"/>.</param>
/// <param name="splitsBundles">See <see cref="ChunkRecords"/>.</param>
internal sealed class ChunkStore(SnapshotStoreClient store, string persistenceId, Action<string> failed, bool splitsBundles = false)
{
    private const int AttemptBits = 16;
    private const long AttemptMask = (1 << AttemptBits) - 1;

    private readonly string _listId = ListOf(persistenceId);
    private readonly MissingChunks _missing = new();

    // The missing chunks whose stored copy may be that of a diverged state. They are not served.
    private readonly HashSet<long> _distrusted = [];
    private readonly SerialJobs _jobs = new(failed);
    private readonly ChunkRecords _records = new(store, persistenceId, splitsBundles);
    private long _highest;
    private long _deletedBelow;
    private long _lists;
    private bool _isDeletionDue;
    private List<(FilledChunk Filled, Action Done)> _held = [];

    // True if corrupt data has hidden the highest stored chunk. Bundles could then overlap.
    private bool _mayHaveHigher;

    // The chunks that a bundle has just stored, until their own jobs have run.
    private HashSet<long> _bundled = [];

    /// <summary>The number of chunks that <see cref="Append"/> collects for one record.</summary>
    public int ChunksPerRecord { get; set; } = 1;

    /// <summary>True if writes or a deletion wait for <see cref="Flush"/>.</summary>
    public bool NeedsFlush => _held.Count > 0 || _isDeletionDue;

    /// <summary>The chunks that the feed refers to and that are not stored locally.</summary>
    public MissingChunks Missing => _missing;

    /// <summary>Returns the persistence id of the list of missing chunks.</summary>
    public static string ListOf(string persistenceId) => persistenceId + "-missing";

    /// <summary>Returns the number of the chunk that is stored under a sequence number.</summary>
    public static long ChunkOf(long number) => number >> AttemptBits;

    /// <summary>Returns the highest sequence number under which a chunk may be stored.</summary>
    public static long LastNumberOf(long chunk) => (chunk << AttemptBits) | AttemptMask;

    /// <summary>Determines which chunks are stored. Later operations wait for this.</summary>
    public void Open() =>
        Enqueue(done => _records.LoadHighest(long.MaxValue, highest => store.LoadHighest(_listId, long.MaxValue, list =>
    {
        // Corrupt data gives no information, so all chunks count as missing and are fetched from other members.
        if (((highest.IsCorrupt ? null : highest.Failure) ?? (list.IsCorrupt ? null : list.Failure)) is { } unread)
        {
            done(unread);
            return;
        }

        _highest = list.IsCorrupt ? 0 : ChunkOf(highest.Number);
        _mayHaveHigher = list.IsCorrupt || highest.IsCorrupt;
        _lists = Math.Max(list.Number, store.Hundredths);
        if (list.Found is SnapshotPiece piece)
            _missing.AddEncoded(piece.Bytes.Span);

        // A trim does not rewrite the list, and may be known before the list has been read.
        _missing.RemoveBelow(_deletedBelow);
        done(null);
    })));

    /// <summary>Registers the chunks of a restored feed. Those that are not stored are marked as missing.</summary>
    /// <remarks>
    /// After a fork, this storage may have followed the lost history. That has given other events to the last chunk numbers, and may have
    /// trimmed the first chunks. So the chunks at both ends are read, up to the first that matches.
    /// </remarks>
    public void Expect(FeedState feed, Action done) => Enqueue(end =>
    {
        var absent = feed.Closed.Select(static chunk => chunk.Number).Where(number => number > _highest).ToList();
        absent.ForEach(number => _missing.Add(number));
        var doubted = feed.Gaps.IsEmpty ? [] : feed.Closed;
        Compare(doubted.Count - 1, step: -1, () => Compare(0, step: 1, Record));

        void Compare(int at, int step, Action next)
        {
            // A reader may find a chunk missing during the search, which must continue after that chunk.
            while (at >= 0 && at < doubted.Count && _missing.Contains(doubted[at].Number))
                at += step;
            if (at < 0 || at >= doubted.Count)
            {
                next();
                return;
            }

            MarkIfDifferent(doubted[at], needsProof: false, failure =>
            {
                if (failure is not null)
                    End(failure);
                else if (_missing.Contains(doubted[at].Number) || doubted[at].Number < _deletedBelow)
                    Compare(at + step, step, next);
                else
                    next();
            });
        }

        // Write the list even if no chunk is newly missing, because an earlier attempt may have failed to write it.
        void Record()
        {
            if (absent.Count > 0 || (!feed.Gaps.IsEmpty && _missing.Count > 0))
                WriteList(End);
            else
                End(null);
        }

        void End(string? failure)
        {
            end(failure);
            if (failure is null)
                done();
        }
    });

    /// <summary>Reads the stored copies of these chunks after a divergence, and marks those that may differ as missing.</summary>
    public void Verify(IReadOnlyList<FeedChunk> chunks)
    {
        foreach (var chunk in chunks)
            Enqueue(end => MarkIfDifferent(chunk, needsProof: true, end));
        if (chunks.Count > 0)
            WriteListLater();
    }

    /// <summary>Writes a chunk unless it is already stored, as when the log is replayed after a restart.</summary>
    public void Put(FilledChunk filled, Action done) => Enqueue(end =>
    {
        var number = filled.Chunk.Number;
        var attempt = AttemptFor(number);
        if (_bundled.Remove(number))
            OnSaved(null);
        else if (number < _deletedBelow)
            End(null);
        else if (number <= _highest)
            _records.LoadHighest(LastNumberOf(number), OnLoaded);
        else if (_mayHaveHigher)
            _records.LoadHighest(long.MaxValue, OnHighestLoaded);
        else
            Save(attempt);

        // A corrupt copy of this chunk may exist. It must be replaced, or it could outrank the new one, and every scrub would report it.
        void OnHighestLoaded(StoreOutcome highest)
        {
            _mayHaveHigher = highest.Failure is not null || ChunkOf(highest.Number) > _highest;
            _records.LoadHighest(LastNumberOf(number), OnLoaded);
        }

        // The stored copy differs after a fork, or if an operator has accepted changed results.
        void OnLoaded(StoreOutcome stored)
        {
            if (stored is { Failure: not null, IsCorrupt: false })
                End(stored.Failure);
            else if (stored.IsCorrupt) // The corrupt copy's attempt is unknown, so only the last one is sure to supersede it.
                store.DeleteRangeIfEmbedded(persistenceId, number << AttemptBits, LastNumberOf(number), () => Save(LastNumberOf(number)));
            else if (ChunkOf(stored.Number) != number || stored.Found is not SnapshotPiece piece)
                Save(attempt);
            else if (!EventBytes.Compared(piece.Bytes.Span).SequenceEqual(EventBytes.Compared(filled.Events.Span)))
                Replace(stored.Number);
            else
                OnSaved(null);
        }

        // A purge would not find the old copy below the new one.
        void Replace(long old) => _records.Delete(old, outcome =>
        {
            attempt = Math.Clamp(old + 1, attempt, LastNumberOf(number));
            if (outcome.Failure is null)
                _records.LoadHighest(old - 1, OnLoaded);
            else
                End(outcome.Failure);
        });

        void Save(long sequenceNumber) =>
            _records.Save(sequenceNumber, [filled.Events], outcome => OnSaved(outcome.Failure));

        void OnSaved(string? failure)
        {
            if (failure is null)
            {
                _highest = Math.Max(_highest, number);
                _distrusted.Remove(number);
                if (_missing.Remove(number) && _missing.IsWorthStoring)
                    WriteListLater();
            }

            End(failure);
        }

        void End(string? failure)
        {
            end(failure);
            if (failure is null)
                done();
        }
    });

    /// <summary>Writes a chunk that was just closed, once a record is full or another operation follows.</summary>
    public void Append(FilledChunk filled, Action done)
    {
        _held.Add((filled, done));
        if (_held.Count >= ChunksPerRecord)
            Flush();
    }

    /// <summary>Starts the deletion and the writes that are waiting.</summary>
    public void Flush()
    {
        if (!NeedsFlush)
            return;
        var (held, deletes) = (_held, _isDeletionDue);
        (_held, _isDeletionDue) = ([], false);

        // If this fails, the next deletion covers these chunks too.
        if (deletes)
            Enqueue(done => _records.DeleteBelow(_deletedBelow, _ => done(null)));
        if (held.Count > 1)
            Enqueue(done => WriteBundle(held.ConvertAll(static one => one.Filled), done));
        foreach (var (filled, done) in held)
            Put(filled, done);
    }

    /// <summary>Calls back when all earlier writes have completed.</summary>
    public void Await(Action done) => Enqueue(end =>
    {
        end(null);
        done();
    });

    /// <summary>Reads the events of a chunk. The result is empty if they are missing or corrupt.</summary>
    public void Load(FeedChunk chunk, Action<ReadOnlyMemory<byte>> done) =>
        _records.LoadHighest(LastNumberOf(chunk.Number), outcome =>
    {
        var events = EventsIn(outcome, chunk, needsProof: _distrusted.Contains(chunk.Number));
        if (events.IsEmpty && (outcome.Failure is null || outcome.IsCorrupt))
            MarkMissing(chunk);
        done(events);
    });

    /// <summary>Removes the erased events of a chunk from its stored copies. Reports why some may remain, or null.</summary>
    public void Rewrite(FeedState feed, FeedChunk chunk, bool hasBundles, Action<string?> done) => Enqueue(end =>
        new ChunkRewriter(_records, feed, chunk, hasBundles, (failure, invalid) =>
        {
            if (invalid is { } awaited && awaited.Number >= _deletedBelow)
            {
                MarkMissing(awaited);
                failure = $"it is still replacing its copy of the events from {awaited.First} to {awaited.Last}.";
            }

            end(null);
            done(failure);
        }).Start());

    /// <summary>Deletes the chunks below this number.</summary>
    public void DeleteBelow(long number)
    {
        if (number <= _deletedBelow)
            return;
        _deletedBelow = number;
        _missing.RemoveBelow(number);
        _isDeletionDue = true;

        // A deletion may rewrite a bundle, so several are combined.
        if (ChunksPerRecord == 1)
            Flush();
    }

    /// <summary>
    /// Repeats the last deletion, and deletes the chunks that a lost history has left beyond the feed's end. Reports a failure, or null.
    /// </summary>
    public void DeleteAgain(FeedState feed, Action<string?> done) => Enqueue(end =>
    {
        var lastDeleted = long.MaxValue;
        _records.DeleteBelow(_deletedBelow, OnDeleted);

        void OnDeleted(StoreOutcome outcome)
        {
            if (outcome.Failure is null && !feed.Gaps.IsEmpty && _highest >= feed.Open.Number)
                _records.LoadHighest(lastDeleted - 1, OnLoaded);
            else
                End(outcome.Failure);
        }

        void OnLoaded(StoreOutcome highest)
        {
            if (highest.Failure is null)
                _highest = ChunkOf(highest.Number);
            if (ChunkOf(highest.Number) >= feed.Open.Number)
                _records.Delete(lastDeleted = highest.Number, OnDeleted);
            else
                End(highest.Failure);
        }

        void End(string? failure)
        {
            end(null);
            var isReplacing = !feed.Gaps.IsEmpty && _missing.LastBelow(feed.Open.Number) > 0;
            done(failure ?? (isReplacing ? "it is still replacing those of a lost history." : null));
        }
    });

    /// <summary>Retries the failed operation after a pause.</summary>
    public void Resume() => _jobs.Resume();

    // A digest that ignores the order also matches an event in which two values are exchanged, so it is no proof.
    private static ReadOnlyMemory<byte> EventsIn(StoreOutcome outcome, in FeedChunk chunk, bool needsProof) =>
        ChunkOf(outcome.Number) == chunk.Number && outcome.Found is SnapshotPiece piece && chunk.CurrentFormOf(piece.Bytes) is { } events
        && (!needsProof || chunk.Describing(events.Span) == chunk)
            ? events
            : default;

    private void MarkMissing(FeedChunk chunk)
    {
        if (chunk.Number >= _deletedBelow && _missing.Add(chunk.Number))
            WriteListLater();
    }

    private void MarkIfDifferent(FeedChunk chunk, bool needsProof, Action<string?> done) =>
        _records.LoadHighest(LastNumberOf(chunk.Number), outcome =>
        {
            var failure = outcome.IsCorrupt ? null : outcome.Failure;
            if (failure is null && EventsIn(outcome, chunk, needsProof).IsEmpty && chunk.Number >= _deletedBelow)
            {
                _missing.Add(chunk.Number);
                _distrusted.Add(chunk.Number);
            }

            done(failure);
        });

    /// <summary>Stores the list of missing chunks.</summary>
    public void WriteListLater() => Enqueue(WriteList);

    private void WriteList(Action<string?> done)
    {
        var written = ++_lists;
        store.Save(_listId, written, new SnapshotPiece(_missing.Encode()), outcome =>
        {
            if (outcome.Failure is null)
                store.DeleteUpTo(_listId, written - 1, static _ => { });
            done(outcome.Failure);
        });
    }

    private void Enqueue(Action<Action<string?>> job)
    {
        Flush();
        _jobs.Enqueue(job);
    }

    /// <summary>Writes chunks as one record if they are consecutive and new. Otherwise each is compared with its stored copy.</summary>
    private void WriteBundle(List<FilledChunk> chunks, Action<string?> done)
    {
        var (first, last) = (chunks[0].Chunk.Number, chunks[^1].Chunk.Number);
        if (_mayHaveHigher || first <= _highest || first < _deletedBelow
            || chunks.Index().Any(one => one.Item.Chunk.Number != first + one.Index))
        {
            done(null);
            return;
        }

        _records.Save(AttemptFor(first), chunks.ConvertAll(static filled => filled.Events), outcome =>
        {
            if (outcome.Failure is null)
                (_highest, _bundled) = (last, [.. chunks.Select(static filled => filled.Chunk.Number)]);
            done(outcome.Failure);
        });
    }

    private long AttemptFor(long chunk) => (chunk << AttemptBits) | (store.Hundredths & AttemptMask);
}
