using System.Buffers.Binary;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Storage.Feeds;

/// <summary>
/// A replica's own copies of the full chunks, in the snapshot store. They are written in the order of their numbers, so that the highest one says
/// what is there; but a member that has installed a snapshot lacks chunks below it. Those stand on a list in the store, which is written before
/// anything above them.
/// </summary>
/// <remarks>
/// All attempts to write a chunk write the same bytes, each under a number of its own: a store deletes late what it has failed to write, and would
/// take a later copy with it.
/// </remarks>
/// <param name="store">Where it is.</param>
/// <param name="persistenceId">Under which id.</param>
/// <param name="failed">Told when something can't be written or read. Nothing more is done until <see cref="Resume"/>.</param>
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
    private bool _isResting;
    private bool _isLooping;

    /// <summary>The chunks that are named by the feed and are not here.</summary>
    public IReadOnlyCollection<long> Missing => _missing;

    /// <summary>Where the list of missing chunks stands.</summary>
    public static string ListOf(string persistenceId) => persistenceId + "-missing";

    /// <summary>Which chunk stands under a number of the store.</summary>
    public static long ChunkOf(long number) => number >> AttemptBits;

    /// <summary>The highest number of the store under which a chunk may stand.</summary>
    public static long LastNumberOf(long chunk) => (chunk << AttemptBits) | AttemptMask;

    /// <summary>Finds out what is there. Whatever is asked for before that waits.</summary>
    public void Open() => Do(done => store.LoadHighest(persistenceId, long.MaxValue, highest => store.LoadHighest(_listId, long.MaxValue, list =>
    {
        // What is damaged tells nothing, so that all chunks count as missing: others have them.
        if ((highest.IsDamage ? null : highest.Failure) is { } unread)
        {
            done(unread);
            return;
        }

        if ((list.IsDamage ? null : list.Failure) is { } unlisted)
        {
            done(unlisted);
            return;
        }

        _highest = list.IsDamage ? 0 : ChunkOf(highest.Number);
        _lists = Math.Max(list.Number, store.Hundredths);
        if (list.Found is SnapshotPiece piece)
            ReadList(piece.Bytes.Span);
        done(null);
    })));

    /// <summary>The feed names these chunks, and their events did not come with it: those that are not here are missing.</summary>
    public void Expect(IReadOnlyList<FeedChunk> chunks, Action done) => Do(end =>
    {
        var absent = chunks.Select(static chunk => chunk.Number).Where(number => number > _highest).ToList();
        _missing.UnionWith(absent);

        // Even if none of them is new: an attempt before this one may have failed to write the list.
        if (absent.Count > 0)
            WriteList(End);
        else
            End(null);

        void End(string? failure)
        {
            end(failure);
            if (failure is null)
                done();
        }
    });

    /// <summary>Writes a chunk, unless it is here already, as after a restart, when the log is run again.</summary>
    public void Put(FilledChunk filled, Action done) => Do(end =>
    {
        var number = filled.Chunk.Number;
        if (number < _deletedBelow || (number <= _highest && !_missing.Contains(number)))
        {
            end(null);
            done();
            return;
        }

        store.Save(persistenceId, (number << AttemptBits) | (store.Hundredths & AttemptMask), new SnapshotPiece(filled.Events), outcome =>
        {
            if (outcome.Failure is null)
            {
                _highest = Math.Max(_highest, number);

                // Until the list says so, too, a restart fetches it once more.
                if (_missing.Remove(number) && _missing.Count % ListEvery == 0)
                    WriteListLater();
            }

            end(outcome.Failure);
            if (outcome.Failure is null)
                done();
        });
    });

    /// <summary>Says when all that was to be written before is written.</summary>
    public void Await(Action done) => Do(end =>
    {
        end(null);
        done();
    });

    /// <summary>Reads the events of a chunk. Gives none if they are not here, or not what they were.</summary>
    public void Load(FeedChunk chunk, Action<ReadOnlyMemory<byte>> done) => store.LoadHighest(persistenceId, LastNumberOf(chunk.Number), outcome =>
    {
        var isHere = ChunkOf(outcome.Number) == chunk.Number && outcome.Found is SnapshotPiece piece && IsRight(chunk, piece.Bytes.Span);
        if (!isHere && (outcome.Failure is null || outcome.IsDamage) && chunk.Number >= _deletedBelow && _missing.Add(chunk.Number))
            WriteListLater();
        done(isHere ? ((SnapshotPiece)outcome.Found!).Bytes : default);
    });

    /// <summary>The chunks below this one are not needed any more.</summary>
    public void DeleteBelow(long number)
    {
        if (number <= _deletedBelow)
            return;
        _deletedBelow = number;
        _missing.RemoveWhere(missing => missing < number);

        // What is not deleted now goes with the next ones.
        Do(done => store.DeleteUpTo(persistenceId, LastNumberOf(number - 1), _ => done(null)));
    }

    /// <summary>After a rest, what has failed is done again.</summary>
    public void Resume()
    {
        _isResting = false;
        Next();
    }

    /// <summary>Whether these are a chunk's events.</summary>
    public static bool IsRight(in FeedChunk chunk, ReadOnlySpan<byte> events) => events.Length == chunk.Length && SnapshotDigest.Of(events) == chunk.Digest;

    private void WriteListLater() => Do(WriteList);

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
    }

    private void Do(Action<Action<string?>> job)
    {
        _jobs.Enqueue(job);
        Next();
    }

    /// <summary>One thing at a time. Many of them have nothing to do, and end at once: they must not end inside each other.</summary>
    private void Next()
    {
        if (_isLooping)
            return;
        _isLooping = true;
        while (!_isBusy && !_isResting && _jobs.TryPeek(out var job))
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
                _isResting = true;
                failed(failure);
            }

            Next();
        }
    }
}
