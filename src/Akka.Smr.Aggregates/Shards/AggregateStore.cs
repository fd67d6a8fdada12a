using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The aggregates of a shard. Those that were spoken to last are there as objects, up to a number; each of the others costs its bytes, its id, and some 100 bytes
/// beside. What an aggregate does never depends on which of the two it is, so replicas may differ in that.
/// </summary>
/// <remarks>
/// All of them must fit the memory of the node. Whoever wants to hold more keeps bytes elsewhere: they are laid down in <see cref="Rest"/> and taken up in
/// <see cref="Find"/>, and <see cref="View()"/> passes them on.
/// </remarks>
internal sealed class AggregateStore(AggregateRecordCodec codec, int mostAwake, Action<string, Exception> notRested)
{
    private const int BytesBeside = 100;

    // The group waits while they become bytes.
    private const int MostWeighed = 32;

    // By slice and id: an Awake, or the bytes of a Life.
    private readonly Dictionary<int, Dictionary<string, object>> _slices = [];

    // Invariant: the lengths of all bytes in there.
    private long _restingBytes;

    // Those that are awake, from the one that was spoken to last to the one that rests next.
    private Awake? _newest;
    private Awake? _oldest;

    public EndedImports EndedImports { get; } = new();

    /// <summary>How many there are.</summary>
    public int Count => _slices.Values.Sum(static slice => slice.Count);

    /// <summary>How many of them are there as objects.</summary>
    public int AwakeCount { get; private set; }

    /// <summary>Finds an aggregate, and wakes it if it rests; null if there is none.</summary>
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

    /// <summary>An aggregate is like this from now on. It was found just before, if it was there.</summary>
    public void Put(string id, AggregateRecord life)
    {
        if (life.IsNothing)
            Remove(id);
        else if (SliceOf(id).GetValueOrDefault(id) is Awake awake)
            awake.Life = life;
        else
            Wake(id, life);
    }

    /// <summary>An aggregate is gone.</summary>
    public void Remove(string id)
    {
        if (SliceOf(id).Remove(id, out var known))
            Forget(known);
    }

    /// <summary>All aggregates of a slice are gone.</summary>
    public void Drop(int slice)
    {
        EndedImports.Drop(slice);
        if (!_slices.Remove(slice, out var aggregates))
            return;
        foreach (var known in aggregates.Values)
            Forget(known);
    }

    /// <summary>Takes one in as it was written.</summary>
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
    /// All aggregates as of now, in no order: of each the id, and a <see cref="AggregateRecord"/> or its bytes. It stays as it is while commands go on, and costs
    /// 16 bytes for each of them.
    /// </summary>
    public KeyValuePair<string, object>[] View() => View(_slices.Keys);

    /// <summary>The same of some slices.</summary>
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
    /// About how many bytes all would take if they rested. A few of those that are awake and have changed are measured. The others count as they did last, or as
    /// the middle one of those few. Throws what a state's serializer throws.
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
            // It can do without: its objects are as good as ever. Its turn comes again when all others have had theirs.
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

        /// <summary>How many it had when that was last known; zero if it never was.</summary>
        public int Bytes { get; set; }

        public Awake? Newer { get; set; }

        public Awake? Older { get; set; }
    }
}
