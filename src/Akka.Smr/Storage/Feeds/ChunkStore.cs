using System.Buffers.Binary;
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
internal sealed class ChunkStore(SnapshotStoreClient store, string persistenceId, Action<string> failed)
{
    private const int AttemptBits = 16;
    private const long AttemptMask = (1 << AttemptBits) - 1;
    private const int ListEvery = 64;

    private readonly string _listId = ListOf(persistenceId);
    private readonly SortedSet<long> _missing = [];
    private readonly Queue<Action<Action<string?>>> _jobs = [];
    private long _highest;
    private long _deletedBelow;
    private long _lists;
    private bool _isBusy;
    private bool _isPaused;
    private bool _isLooping;

    /// <summary>The chunks that the feed refers to and that are not stored locally.</summary>
    public IReadOnlyCollection<long> Missing => _missing;

    /// <summary>Returns the highest number among <see cref="Missing"/> that is below a number; zero for none.</summary>
    public long LastMissingBelow(long number) => _missing.GetViewBetween(0, number - 1).Max;

    /// <summary>Returns the persistence id of the list of missing chunks.</summary>
    public static string ListOf(string persistenceId) => persistenceId + "-missing";

    /// <summary>Returns the number of the chunk that is stored under a sequence number.</summary>
    public static long ChunkOf(long number) => number >> AttemptBits;

    /// <summary>Returns the highest sequence number under which a chunk may be stored.</summary>
    public static long LastNumberOf(long chunk) => (chunk << AttemptBits) | AttemptMask;

    /// <summary>Determines which chunks are stored. Later operations wait for this.</summary>
    public void Open() =>
        Enqueue(done => store.LoadHighest(persistenceId, long.MaxValue, highest => store.LoadHighest(_listId, long.MaxValue, list =>
    {
        // Corrupt data gives no information, so all chunks count as missing and are fetched from other members.
        if ((highest.IsCorrupt ? null : highest.Failure) is { } unread)
        {
            done(unread);
            return;
        }

        if ((list.IsCorrupt ? null : list.Failure) is { } unlisted)
        {
            done(unlisted);
            return;
        }

        _highest = list.IsCorrupt ? 0 : ChunkOf(highest.Number);
        _lists = Math.Max(list.Number, store.Hundredths);
        if (list.Found is SnapshotPiece piece)
            ReadList(piece.Bytes.Span);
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
        _missing.UnionWith(absent);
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

            MarkIfDifferent(doubted[at], failure =>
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

    /// <summary>Reads the stored copies of these chunks, and marks those that differ as missing.</summary>
    public void Verify(IReadOnlyList<FeedChunk> chunks)
    {
        foreach (var chunk in chunks)
            Enqueue(end => MarkIfDifferent(chunk, end));
        if (chunks.Count > 0)
            WriteListLater();
    }

    /// <summary>Writes a chunk unless it is already stored, as when the log is replayed after a restart.</summary>
    public void Put(FilledChunk filled, Action done) => Enqueue(end =>
    {
        var number = filled.Chunk.Number;
        var attempt = (number << AttemptBits) | (store.Hundredths & AttemptMask);
        if (number < _deletedBelow)
            End(null);
        else if (number > _highest)
            Save(attempt);
        else
            store.LoadHighest(persistenceId, LastNumberOf(number), OnLoaded);

        // The stored copy differs after a fork, or if an operator has accepted changed results.
        void OnLoaded(StoreOutcome stored)
        {
            if (stored is { Failure: not null, IsCorrupt: false })
                End(stored.Failure);
            else if (ChunkOf(stored.Number) != number || stored.Found is not SnapshotPiece piece)
                Save(attempt);
            else if (Matches(filled.Chunk, piece.Bytes.Span))
                OnSaved(null);
            else
                Replace(stored.Number);
        }

        // A purge would not find the old copy below the new one.
        void Replace(long old) => store.Delete(persistenceId, old, outcome =>
        {
            attempt = Math.Clamp(old + 1, attempt, LastNumberOf(number));
            if (outcome.Failure is null)
                store.LoadHighest(persistenceId, old - 1, OnLoaded);
            else
                End(outcome.Failure);
        });

        void Save(long sequenceNumber) =>
            store.Save(persistenceId, sequenceNumber, new SnapshotPiece(filled.Events), outcome => OnSaved(outcome.Failure));

        void OnSaved(string? failure)
        {
            if (failure is null)
            {
                _highest = Math.Max(_highest, number);

                // Until the stored list is updated, a restart fetches this chunk again.
                if (_missing.Remove(number) && _missing.Count % ListEvery == 0)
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

    /// <summary>Calls back when all earlier writes have completed.</summary>
    public void Await(Action done) => Enqueue(end =>
    {
        end(null);
        done();
    });

    /// <summary>Reads the events of a chunk. The result is empty if they are missing or corrupt.</summary>
    public void Load(FeedChunk chunk, Action<ReadOnlyMemory<byte>> done) =>
        store.LoadHighest(persistenceId, LastNumberOf(chunk.Number), outcome =>
    {
        var isStored = IsCopyOf(chunk, outcome);
        if (!isStored && (outcome.Failure is null || outcome.IsCorrupt) && chunk.Number >= _deletedBelow && _missing.Add(chunk.Number))
            WriteListLater();
        done(isStored ? ((SnapshotPiece)outcome.Found!).Bytes : default);
    });

    /// <summary>Deletes the chunks below this number.</summary>
    public void DeleteBelow(long number)
    {
        if (number <= _deletedBelow)
            return;
        _deletedBelow = number;
        _missing.RemoveWhere(missing => missing < number);

        // If this fails, the next deletion covers these chunks too.
        Enqueue(done => store.DeleteUpTo(persistenceId, LastNumberOf(number - 1), _ => done(null)));
    }

    /// <summary>
    /// Repeats the last deletion, and deletes the chunks that a lost history has left beyond the feed's end. Reports a failure, or null.
    /// </summary>
    public void DeleteAgain(FeedState feed, Action<string?> done) => Enqueue(end =>
    {
        var lastDeleted = long.MaxValue;
        store.DeleteUpTo(persistenceId, LastNumberOf(Math.Max(_deletedBelow - 1, 0)), OnDeleted);

        void OnDeleted(StoreOutcome outcome)
        {
            if (outcome.Failure is null && !feed.Gaps.IsEmpty && _highest >= feed.Open.Number)
                store.LoadHighest(persistenceId, lastDeleted - 1, OnLoaded);
            else
                End(outcome.Failure);
        }

        void OnLoaded(StoreOutcome highest)
        {
            if (highest.Failure is null)
                _highest = ChunkOf(highest.Number);
            if (ChunkOf(highest.Number) >= feed.Open.Number)
                store.Delete(persistenceId, lastDeleted = highest.Number, OnDeleted);
            else
                End(highest.Failure);
        }

        void End(string? failure)
        {
            end(null);
            var isReplacing = !feed.Gaps.IsEmpty && LastMissingBelow(feed.Open.Number) > 0;
            done(failure ?? (isReplacing ? "it is still replacing those of a lost history." : null));
        }
    });

    /// <summary>Retries the failed operation after a pause.</summary>
    public void Resume()
    {
        _isPaused = false;
        Next();
    }

    /// <summary>Checks events against the length and digest of a chunk.</summary>
    public static bool Matches(in FeedChunk chunk, ReadOnlySpan<byte> events) => chunk.Describing(events) == chunk;

    private static bool IsCopyOf(in FeedChunk chunk, StoreOutcome outcome) =>
        ChunkOf(outcome.Number) == chunk.Number && outcome.Found is SnapshotPiece piece && Matches(chunk, piece.Bytes.Span);

    private void MarkIfDifferent(FeedChunk chunk, Action<string?> done) =>
        store.LoadHighest(persistenceId, LastNumberOf(chunk.Number), outcome =>
        {
            var failure = outcome.IsCorrupt ? null : outcome.Failure;
            if (failure is null && !IsCopyOf(chunk, outcome) && chunk.Number >= _deletedBelow)
                _missing.Add(chunk.Number);
            done(failure);
        });

    private void WriteListLater() => Enqueue(WriteList);

    private void WriteList(Action<string?> done)
    {
        var list = new byte[_missing.Count * sizeof(long)];
        var at = 0;
        foreach (var number in _missing)
            BinaryPrimitives.WriteInt64LittleEndian(list.AsSpan(sizeof(long) * at++), number);
        var written = ++_lists;
        store.Save(_listId, written, new SnapshotPiece(list), outcome =>
        {
            if (outcome.Failure is null)
                store.DeleteUpTo(_listId, written - 1, static _ => { });
            done(outcome.Failure);
        });
    }

    private void ReadList(ReadOnlySpan<byte> list)
    {
        for (; list.Length >= sizeof(long); list = list[sizeof(long)..])
            _missing.Add(BinaryPrimitives.ReadInt64LittleEndian(list));

        // A trim does not rewrite the list, and may be known before the list has been read.
        _missing.RemoveWhere(missing => missing < _deletedBelow);
    }

    private void Enqueue(Action<Action<string?>> job)
    {
        _jobs.Enqueue(job);
        Next();
    }

    /// <summary>Runs the jobs one at a time. Many complete synchronously, so this uses a loop to avoid deep recursion.</summary>
    private void Next()
    {
        if (_isLooping)
            return;
        _isLooping = true;
        while (!_isBusy && !_isPaused && _jobs.TryPeek(out var job))
        {
            _isBusy = true;
            job(End);
        }

        _isLooping = false;

        void End(string? failure)
        {
            _isBusy = false;
            if (failure is null)
            {
                _jobs.Dequeue();
            }
            else
            {
                _isPaused = true;
                failed(failure);
            }

            Next();
        }
    }
}
