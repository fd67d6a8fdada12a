using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Stores the aggregates of a shard. The most recently used ones, up to a limit, are active and kept as objects. Each of the others is
/// passivated and costs its serialized bytes, its id and about 100 bytes of overhead. An aggregate behaves the same in both forms, so
/// replicas may differ in which ones are active.
/// </summary>
/// <remarks>
/// After <see cref="MoveToDisk"/>, the passivated aggregates are in <see cref="Rows"/> and cost no memory.
/// </remarks>
internal sealed partial class AggregateStore(AggregateRecordCodec codec, int maxActive, Action<string, Exception> onPassivationFailed)
{
    private const int OverheadBytes = 100;

    // Limits the serializations per size estimate, because the group is blocked meanwhile.
    private const int MaxMeasured = 32;

    // By slice and id: an ActiveAggregate, or a serialized AggregateRecord. On disk it has only the former.
    private readonly Dictionary<int, Dictionary<string, object>> _slices = [];

    // Invariant: the total length of the serialized records in _slices.
    private long _passivatedBytes;

    // The LRU list of active aggregates, from the most recently used to the next to be passivated.
    private ActiveAggregate? _newest;
    private ActiveAggregate? _oldest;

    public EndedImports EndedImports { get; } = new();

    /// <summary>The idempotency keys. They are on disk whenever the aggregates are.</summary>
    public required ShardKeys Keys { get; init; }

    /// <summary>Returns the <see cref="AggregateRecord.OmitsMembers"/> of a record that the current entry changes.</summary>
    public required Func<bool> OmitsMembers { get; init; }

    /// <summary>The number of aggregates.</summary>
    public long Count => Rows?.Count ?? _slices.Values.Sum(static slice => slice.Count);

    /// <summary>The number of active aggregates.</summary>
    public int ActiveCount { get; private set; }

    /// <summary>Finds an aggregate and activates it if it is passivated; null if it does not exist.</summary>
    public AggregateRecord? Find(string id)
    {
        if (!SliceOf(id).TryGetValue(id, out var stored))
            return Rows is { } rows ? Load(rows, id) : null;
        if (stored is ActiveAggregate active)
        {
            Unlink(active);
            Link(active);
            return active.Record;
        }

        var record = codec.Read((byte[])stored);
        Activate(id, record);
        return record;
    }

    /// <summary>
    /// Finds an aggregate for the handlers of a logged command, which may change its state in place. A view keeps the earlier state.
    /// </summary>
    public AggregateRecord? FindToChange(string id)
    {
        if (SliceOf(id).GetValueOrDefault(id) is ActiveAggregate { IsInView: true } active)
            (active.Record, active.IsInView) = (active.Record with { State = StateCopy.Of(active.Record.State) }, false);
        return Find(id);
    }

    /// <summary>Returns an aggregate's lock and commits without reading a state, whose upgrade may throw.</summary>
    public Transactions.OpenTransactions? TransactionsOf(string id) => SliceOf(id).GetValueOrDefault(id) switch
    {
        ActiveAggregate active => active.Record.Transactions,
        byte[] record => codec.Read(record, isStateWanted: false).Transactions,
        _ => Rows?.Find(id) is { } row ? codec.Read(Disk.RowCodec.StoredRecordIn(row.Span), isStateWanted: false).Transactions : null,
    };

    /// <summary>Stores an aggregate's new record. If the aggregate exists, <see cref="Find"/> was called for it just before.</summary>
    public void Put(string id, AggregateRecord record)
    {
        if (record.OmitsMembers != OmitsMembers())
            record = record with { OmitsMembers = !record.OmitsMembers, Bytes = null };
        if (record.IsEmpty)
            Remove(id);
        else if (Rows is { } rows)
            PutOnDisk(rows, id, record);
        else if (SliceOf(id).GetValueOrDefault(id) is ActiveAggregate active)
            active.Record = record;
        else
            Activate(id, record);
    }

    /// <summary>Removes an aggregate.</summary>
    public void Remove(string id)
    {
        if (Rows is { } rows)
            RemoveFromDisk(rows, id);
        if (SliceOf(id).Remove(id, out var stored))
            Forget(stored);
    }

    /// <summary>Removes all aggregates of a slice.</summary>
    public void Drop(int slice)
    {
        EndedImports.Drop(slice);
        Rows?.Drop(slice);
        if (!_slices.Remove(slice, out var aggregates))
            return;
        foreach (var stored in aggregates.Values)
            Forget(stored);
    }

    /// <summary>Adds a serialized aggregate.</summary>
    public void Add(string id, byte[] record)
    {
        if (Rows is { } rows)
        {
            rows.Add(id, record);
            return;
        }

        SliceOf(id).Add(id, record);
        _passivatedBytes += record.Length;
    }

    public void Clear()
    {
        ClearAggregates();
        EndedImports.Clear();
        Keys.Clear();
    }

    /// <summary>
    /// Returns the id and the <see cref="AggregateRecord"/> or bytes of every aggregate in memory, in no particular order. Later commands
    /// do not change the result. It costs 16 bytes per aggregate.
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
            foreach (var (id, stored) in slice)
            {
                var active = stored as ActiveAggregate;
                active?.IsInView = true;
                view[next++] = KeyValuePair.Create(id, active?.Record ?? stored);
            }
        }

        return view;
    }

    /// <summary>
    /// Estimates the serialized size of all aggregates. A few of the changed active ones are measured. The others count with their last
    /// known size, or else the median of the measured ones. Exceptions from a state's serializer propagate.
    /// </summary>
    public long EstimateBytes()
    {
        if (Rows is { } rows)
            return EstimateBytesOnDisk(rows);
        var (bytes, unknown) = (_passivatedBytes + ((long)(Count + EndedImports.Count) * OverheadBytes), 0L);
        var measured = new List<int>();
        for (var active = _oldest; active is not null; active = active.Newer)
        {
            if (active.Record.Bytes is null && measured.Count < MaxMeasured)
                measured.Add(codec.Write(active.Record).Length);
            bytes += active.Bytes = active.Record.Bytes?.Length ?? active.Bytes;
            unknown += active.Bytes == 0 ? 1 : 0;
        }

        return bytes + (unknown * measured.Order().ElementAtOrDefault(measured.Count / 2));
    }

    /// <summary>Returns true if a record must stay in memory, because serializing it would lose content.</summary>
    public bool IsLossy(AggregateRecord record)
    {
        try
        {
            codec.Write(record);
            return false;
        }
        catch (LossyStateException)
        {
            return true;
        }
    }

    private void ClearAggregates()
    {
        _slices.Clear();
        (_newest, _oldest, ActiveCount, _passivatedBytes, Rows) = (null, null, 0, 0, null);
    }

    private Dictionary<string, object> SliceOf(string id) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_slices, Slices.Of(id), out _) ??= new(StringComparer.Ordinal);

    private void Forget(object stored)
    {
        if (stored is ActiveAggregate active)
            Unlink(active);
        else
            _passivatedBytes -= ((byte[])stored).Length;
    }

    private void Activate(string id, AggregateRecord record)
    {
        ref var stored = ref CollectionsMarshal.GetValueRefOrAddDefault(SliceOf(id), id, out _);
        var active = new ActiveAggregate(id, record) { Bytes = (stored as byte[])?.Length ?? 0 };
        _passivatedBytes -= active.Bytes;
        stored = active;
        Link(active);
        if (ActiveCount > maxActive)
            Passivate(_oldest!);
    }

    private void Passivate(ActiveAggregate active)
    {
        Unlink(active);
        try
        {
            if (Rows is not null)
            {
                WriteBack(active);
                SliceOf(active.Id).Remove(active.Id);
                return;
            }

            var bytes = codec.Write(active.Record);
            SliceOf(active.Id)[active.Id] = bytes;
            _passivatedBytes += bytes.Length;
        }
        catch (Exception thrown) when (thrown is not (OutOfMemoryException or InsufficientExecutionStackException))
        {
            // The objects are still valid, so the aggregate stays active. Passivation is retried after all other active aggregates.
            Link(active);
            onPassivationFailed(active.Id, thrown);
        }
    }

    private void Link(ActiveAggregate active)
    {
        (active.Newer, active.Older) = (null, _newest);
        if (_newest is not null)
            _newest.Newer = active;
        _newest = active;
        _oldest ??= active;
        ActiveCount++;
    }

    private void Unlink(ActiveAggregate active)
    {
        if (active.Newer is { } newer)
            newer.Older = active.Older;
        else
            _newest = active.Older;
        if (active.Older is { } older)
            older.Newer = active.Newer;
        else
            _oldest = active.Newer;
        ActiveCount--;
    }

    private sealed class ActiveAggregate(string id, AggregateRecord record)
    {
        public string Id => id;

        public AggregateRecord Record { get; set; } = record;

        /// <summary>The last known serialized size; zero if it was never known. On disk, the size of its row.</summary>
        public int Bytes { get; set; }

        /// <summary>On disk, the index of the entry that last changed it; zero if its row is up to date.</summary>
        public long ChangedAt { get; set; }

        /// <summary>True if a view may share its state.</summary>
        public bool IsInView { get; set; }

        public ActiveAggregate? Newer { get; set; }

        public ActiveAggregate? Older { get; set; }
    }
}
