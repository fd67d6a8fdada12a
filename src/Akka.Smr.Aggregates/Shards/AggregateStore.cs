using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Stores the aggregates of a shard. The most recently used ones, up to a limit, are active and kept as objects. Each of the others is
/// passivated and costs its serialized bytes, its id and about 100 bytes of overhead. An aggregate behaves the same in both forms, so
/// replicas may differ in which ones are active.
/// </summary>
/// <remarks>
/// All aggregates must fit in the node's memory. To hold more, the bytes would have to be stored elsewhere: they are written in
/// <see cref="Rest"/>, read in <see cref="Find"/> and exposed by <see cref="View()"/>.
/// </remarks>
internal sealed class AggregateStore(AggregateRecordCodec codec, int mostAwake, Action<string, Exception> notRested)
{
    private const int BytesBeside = 100;

    // Limits the serializations per size estimate, because the group is blocked meanwhile.
    private const int MostWeighed = 32;

    // By slice and id: an ActiveAggregate, or a serialized AggregateRecord.
    private readonly Dictionary<int, Dictionary<string, object>> _slices = [];

    // Invariant: the total length of the serialized records in _slices.
    private long _restingBytes;

    // The LRU list of active aggregates, from the most recently used to the next to be passivated.
    private Awake? _newest;
    private Awake? _oldest;

    public EndedImports EndedImports { get; } = new();

    /// <summary>The number of aggregates.</summary>
    public int Count => _slices.Values.Sum(static slice => slice.Count);

    /// <summary>The number of active aggregates.</summary>
    public int AwakeCount { get; private set; }

    /// <summary>Finds an aggregate and activates it if it is passivated; null if it does not exist.</summary>
    public AggregateRecord? Find(string id)
    {
        if (!SliceOf(id).TryGetValue(id, out var known))
            return null;
        if (known is Awake awake)
        {
            Unlink(awake);
            Link(awake);
            return awake.Life;
        }

        var life = codec.Read((byte[])known);
        Wake(id, life);
        return life;
    }

    /// <summary>Stores an aggregate's new record. If the aggregate exists, <see cref="Find"/> was called for it just before.</summary>
    public void Put(string id, AggregateRecord life)
    {
        if (life.IsNothing)
            Remove(id);
        else if (SliceOf(id).GetValueOrDefault(id) is Awake awake)
            awake.Life = life;
        else
            Wake(id, life);
    }

    /// <summary>Removes an aggregate.</summary>
    public void Remove(string id)
    {
        if (SliceOf(id).Remove(id, out var known))
            Forget(known);
    }

    /// <summary>Removes all aggregates of a slice.</summary>
    public void Drop(int slice)
    {
        EndedImports.Drop(slice);
        if (!_slices.Remove(slice, out var aggregates))
            return;
        foreach (var known in aggregates.Values)
            Forget(known);
    }

    /// <summary>Adds a serialized aggregate.</summary>
    public void Add(string id, byte[] life)
    {
        SliceOf(id).Add(id, life);
        _restingBytes += life.Length;
    }

    public void Clear()
    {
        _slices.Clear();
        EndedImports.Clear();
        (_newest, _oldest, AwakeCount, _restingBytes) = (null, null, 0, 0);
    }

    /// <summary>
    /// Returns the id and the <see cref="AggregateRecord"/> or bytes of every aggregate, in no particular order. Later commands do not
    /// change the result. It costs 16 bytes per aggregate.
    /// </summary>
    public KeyValuePair<string, object>[] View() => View(_slices.Keys);

    /// <summary>Returns such a view of the given slices.</summary>
    public KeyValuePair<string, object>[] View(IEnumerable<int> slices)
    {
        var found = slices.Where(_slices.ContainsKey).Select(slice => _slices[slice]).ToList();
        var view = new KeyValuePair<string, object>[found.Sum(static slice => slice.Count)];
        var next = 0;
        foreach (var slice in found)
        {
            foreach (var (id, known) in slice)
                view[next++] = KeyValuePair.Create(id, known is Awake awake ? awake.Life : known);
        }

        return view;
    }

    /// <summary>
    /// Estimates the serialized size of all aggregates. A few of the changed active ones are measured. The others count with their last
    /// known size, or else the median of the measured ones. Exceptions from a state's serializer propagate.
    /// </summary>
    public long Weigh()
    {
        var (bytes, unknown) = (_restingBytes + ((long)(Count + EndedImports.Count) * BytesBeside), 0L);
        var measured = new List<int>();
        for (var awake = _oldest; awake is not null; awake = awake.Newer)
        {
            if (awake.Life.Bytes is null && measured.Count < MostWeighed)
                measured.Add(codec.Write(awake.Life).Length);
            bytes += awake.Bytes = awake.Life.Bytes?.Length ?? awake.Bytes;
            unknown += awake.Bytes == 0 ? 1 : 0;
        }

        return bytes + (unknown * measured.Order().ElementAtOrDefault(measured.Count / 2));
    }

    private Dictionary<string, object> SliceOf(string id) => CollectionsMarshal.GetValueRefOrAddDefault(_slices, Slices.Of(id), out _) ??= new(StringComparer.Ordinal);

    private void Forget(object known)
    {
        if (known is Awake awake)
            Unlink(awake);
        else
            _restingBytes -= ((byte[])known).Length;
    }

    private void Wake(string id, AggregateRecord life)
    {
        ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(SliceOf(id), id, out _);
        var awake = new Awake(id, life) { Bytes = (known as byte[])?.Length ?? 0 };
        _restingBytes -= awake.Bytes;
        known = awake;
        Link(awake);
        if (AwakeCount > mostAwake)
            Rest(_oldest!);
    }

    private void Rest(Awake awake)
    {
        Unlink(awake);
        try
        {
            var bytes = codec.Write(awake.Life);
            SliceOf(awake.Id)[awake.Id] = bytes;
            _restingBytes += bytes.Length;
        }
        catch (Exception thrown) when (thrown is not (OutOfMemoryException or InsufficientExecutionStackException))
        {
            // The objects are still valid, so the aggregate stays active. Passivation is retried after all other active aggregates.
            Link(awake);
            notRested(awake.Id, thrown);
        }
    }

    private void Link(Awake awake)
    {
        (awake.Newer, awake.Older) = (null, _newest);
        if (_newest is not null)
            _newest.Newer = awake;
        _newest = awake;
        _oldest ??= awake;
        AwakeCount++;
    }

    private void Unlink(Awake awake)
    {
        if (awake.Newer is { } newer)
            newer.Older = awake.Older;
        else
            _newest = awake.Older;
        if (awake.Older is { } older)
            older.Newer = awake.Newer;
        else
            _oldest = awake.Newer;
        AwakeCount--;
    }

    private sealed class Awake(string id, AggregateRecord life)
    {
        public string Id => id;

        public AggregateRecord Life { get; set; } = life;

        /// <summary>The last known serialized size; zero if it was never known.</summary>
        public int Bytes { get; set; }

        public Awake? Newer { get; set; }

        public Awake? Older { get; set; }
    }
}
