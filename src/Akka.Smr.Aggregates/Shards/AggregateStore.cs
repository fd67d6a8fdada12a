using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Disk;
using Akka.Smr.Aggregates.Shards.Erasures;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.Extensibility;
using Akka.Smr.Fidelity;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Stores the aggregates of a shard. The most recently used ones, up to a limit, are active and kept as objects. Each of the others is
/// passivated and costs its serialized bytes, its id and about 100 bytes of overhead. An aggregate behaves the same in both forms, so
/// replicas may differ in which ones are active.
/// </summary>
/// <remarks>
/// After <see cref="MoveToDisk"/>, the passivated aggregates are in <see cref="Rows"/> and cost no memory.
/// </remarks>
internal sealed class AggregateStore(AggregateRecordCodec codec, int maxActive, Action<string, Exception> onPassivationFailed)
{
    private const int OverheadBytes = 100;

    // Limits the serializations per size estimate, because the group is blocked meanwhile.
    private const int MaxMeasured = 32;

    private readonly ResidentAggregates _resident = new(maxActive, onPassivationFailed);
    private readonly SizeSampler _sampler = new();

    public EndedImports EndedImports { get; } = new();

    public BucketEnds BucketEnds { get; } = new();

    public StartStates StartStates { get; } = new();

    public ErasureList Erasures { get; } = new();

    /// <summary>True if an imported snapshot has replaced events. It describes the shard's feed, so no slice takes it along.</summary>
    public bool HasImportGap { get; set; }

    /// <summary>The idempotency keys. They are on disk whenever the aggregates are.</summary>
    public required ShardKeys Keys { get; init; }

    /// <summary>Returns the <see cref="AggregateRecord.OmitsMembers"/> of a record that the current entry changes.</summary>
    public required Func<bool> OmitsMembers { get; init; }

    /// <summary>The replica's table. It is not used while the shard keeps its aggregates in memory.</summary>
    public required ShardTable Table { get; init; }

    public required RowCodec RowCodec { get; init; }

    /// <summary>The rows; null while the shard keeps its aggregates in memory.</summary>
    public AggregateRows? Rows => OnDisk?.Rows;

    /// <summary>The number of aggregates.</summary>
    public long Count => Rows?.Count ?? _resident.Count;

    /// <summary>A cheap estimate of the memory that no setting bounds. It leaves out the states of the active aggregates.</summary>
    public long BytesInMemory => OnDisk is null ? _resident.PassivatedBytes + (Count * OverheadBytes) + Keys.BytesInMemory : 0;

    /// <summary>An estimate of the states of the active aggregates.</summary>
    public ObjectMemory Objects => _resident.Objects;

    public GrowthCheck Growth { get; } = new(codec);

    /// <summary>The number of active aggregates.</summary>
    public int ActiveCount => _resident.ActiveCount;

    private AggregatesInMemory InMemory => field ??= new AggregatesInMemory(_resident, codec, Table);

    private AggregatesOnDisk? OnDisk { get; set => EndedImports.Rows = (field = value)?.Rows; }

    private IPassivatedAggregates Passivated => OnDisk ?? (IPassivatedAggregates)InMemory;

    /// <summary>Finds an aggregate and activates it if it is passivated; null if it does not exist.</summary>
    public AggregateRecord? Find(string id)
    {
        if (_resident.SliceOf(id).GetValueOrDefault(id) is not ActiveAggregate active)
            return Load(id);
        _resident.Touch(active);
        return active.Record;
    }

    /// <summary>
    /// Finds an aggregate for the handlers of a logged command, which may change its state in place. A view keeps the earlier state.
    /// </summary>
    public AggregateRecord? FindToChange(string id)
    {
        if (_resident.SliceOf(id).GetValueOrDefault(id) is ActiveAggregate { IsInView: true } active)
            (active.Record, active.IsInView) = (active.Record with { State = StateCopy.Of(active.Record.State) }, false);
        return Find(id);
    }

    /// <summary>Returns an aggregate's record without reading a state, which may be unreadable. Its state must not be used.</summary>
    public AggregateRecord? Peek(string id) => _resident.SliceOf(id).GetValueOrDefault(id) switch
    {
        ActiveAggregate active => active.Record,
        byte[] record => codec.Read(record, isStateWanted: false),
        _ => Rows?.Find(id) is { } row ? codec.Read(RowCodec.StoredRecordIn(row.Span), isStateWanted: false) : null,
    };

    /// <summary>Returns an aggregate's lock and commits without reading a state.</summary>
    public Transactions.OpenTransactions? TransactionsOf(string id) => Peek(id)?.Transactions;

    /// <summary>Stores an aggregate's new record. If the aggregate exists, <see cref="Find"/> was called for it just before.</summary>
    public void Put(string id, AggregateRecord record)
    {
        if (record.OmitsMembers != OmitsMembers())
            record = record with { OmitsMembers = !record.OmitsMembers, Bytes = null };
        if (record.IsEmpty)
            Remove(id);
        else
            Passivated.Put(id, record);
    }

    /// <summary>Updates the estimated size of an aggregate after <see cref="Put"/>, given the bytes of its new events.</summary>
    /// <remarks>Only a measurement shows that a state has shrunk.</remarks>
    public void OnEvents(string id, long bytes, bool mustMeasure)
    {
        if (_resident.ActiveOf(id) is not { } active)
            return;
        var size = active.Size.After(bytes);
        if (mustMeasure || size.IsDue || _sampler.Selects(size))
        {
            var measured = codec.MeasureState(active.Record) ?? size.Bytes;
            _sampler.OnMeasured(size, measured);
            size = size.With(measured);
        }

        _resident.Resize(active, size);
    }

    /// <summary>Returns the estimated size of an active aggregate's state; null for any other.</summary>
    public SizeEstimate? SizeOf(string id) => _resident.ActiveOf(id)?.Size;

    /// <summary>Removes an aggregate.</summary>
    public void Remove(string id)
    {
        OnDisk?.RemoveRow(id);
        _resident.Remove(id);
    }

    /// <summary>Removes all aggregates of a slice.</summary>
    public void Drop(int slice)
    {
        EndedImports.Drop(slice);
        BucketEnds.Drop(slice);
        Rows?.Drop(slice);
        _resident.Drop(slice);
    }

    /// <summary>Adds a serialized aggregate.</summary>
    public void Add(string id, byte[] record) => Passivated.Add(id, record);

    public void Clear()
    {
        ClearAggregates();
        EndedImports.Clear();
        BucketEnds.Clear();
        StartStates.Clear();
        Erasures.Clear();
        Keys.Clear();
    }

    /// <summary>
    /// Returns the id and the <see cref="AggregateRecord"/> or bytes of every aggregate in memory, in no particular order. Later commands
    /// do not change the result. It costs 16 bytes per aggregate.
    /// </summary>
    public KeyValuePair<string, object>[] View() => View(_resident.BySlice.Keys);

    /// <summary>Returns such a view of the given slices.</summary>
    public KeyValuePair<string, object>[] View(IEnumerable<int> slices) => _resident.View(slices);

    /// <summary>Estimates the size of all aggregates. Exceptions from a state's serializer propagate.</summary>
    public long EstimateBytes() =>
        Passivated.EstimateBytes(MaxMeasured) + ((Count + (OnDisk is null ? EndedImports.Count : 0)) * OverheadBytes);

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

    /// <summary>Moves all aggregates to the table, unless they are there. Only a logged command may call it.</summary>
    public AggregateRows MoveToDisk()
    {
        if (Rows is not null)
            return Rows;
        var rows = new AggregateRows(Table, RowCodec, DiskLayout.Empty);
        InMemory.MoveTo(rows);
        Keys.MoveToDisk();
        OnDisk = new AggregatesOnDisk(rows, _resident, codec, OmitsMembers);
        return rows;
    }

    /// <summary>Continues from a checkpoint, whose rows are in the table.</summary>
    public void Restore(DiskLayout layout)
    {
        OnDisk = new AggregatesOnDisk(new AggregateRows(Table, RowCodec, layout), _resident, codec, OmitsMembers);
        Keys.MoveToDisk();
    }

    /// <summary>Returns the snapshot parts of the aggregates. On disk, it first writes the changed ones to the table.</summary>
    public IEnumerable<IShardPart> TakeParts() => Passivated.TakeParts();

    /// <summary>
    /// Returns the id and the <see cref="AggregateRecord"/> or bytes of every aggregate, in an order that is the same on every replica. On
    /// disk they are read lazily, so no command may run meanwhile.
    /// </summary>
    public IEnumerable<KeyValuePair<string, object>> InOrder() => Passivated.InOrder();

    /// <summary>Returns the aggregates of a slice after a key, sorted by their keys. No command may run meanwhile.</summary>
    public IEnumerable<StoredAggregate> InSlice(int slice, ReadOnlyMemory<byte> after) => Passivated.InSlice(slice, after);

    /// <inheritdoc cref="AggregateRows.ReadPage" />
    public (ShardPart Rows, string? Next) ReadPage(IReadOnlyList<int> slices, string after, int maxBytes) =>
        OnDisk!.ReadPage(slices, after, maxBytes);

    public DiskStatus DescribeDisk() => Passivated.DescribeDisk();

    /// <inheritdoc cref="AggregateRows.UpgradeNext" />
    public void UpgradeRows(long step) => OnDisk?.UpgradeRows(step);

    /// <summary>Takes over the rows of the previous version's store, which is not used afterwards.</summary>
    /// <param name="previous">The store, which is on disk.</param>
    /// <param name="convert">Upgrades a state that cannot be serialized whole, and is therefore carried over as an object.</param>
    public void UpgradeFrom(AggregateStore previous, Func<object?, object?> convert)
    {
        var lossy = previous.OnDisk!.WriteForUpgrade(previous.IsLossy);
        Restore(previous.Rows!.Layout);
        Rows!.BeginUpgrade();
        foreach (var old in lossy)
            OnDisk!.Cache(old.Id, old.Record.Convert(convert), old.Bytes, old.ChangedAt);
        previous.ClearAggregates();
    }

    private AggregateRecord? Load(string id)
    {
        try
        {
            return Passivated.Load(id);
        }
        catch (UnreadableStateException unreadable)
        {
            throw new UnreadableStateException($"aggregate \"{Identifiers.OnOneLine(id)}\"", unreadable);
        }
    }

    private void ClearAggregates()
    {
        _resident.Clear();
        OnDisk = null;
    }
}
