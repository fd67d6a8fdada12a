using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Disk;

namespace Akka.Smr.Aggregates.Shards;

/// <content>
/// Keeps the passivated aggregates on disk. The active ones are then a write-back cache: a changed aggregate is serialized when it is
/// passivated or before the next checkpoint, and not after every command.
/// </content>
internal sealed partial class AggregateStore
{
    /// <summary>The rows; null while the shard keeps its aggregates in memory.</summary>
    public AggregateRows? Rows { get; private set => EndedImports.Rows = field = value; }

    /// <summary>The replica's table. It is not used while the shard keeps its aggregates in memory.</summary>
    public required ShardTable Table { get; init; }

    public required RowCodec RowCodec { get; init; }

    /// <summary>Moves all aggregates to the table, unless they are there. Only a logged command may call it.</summary>
    public AggregateRows MoveToDisk()
    {
        if (Rows is not null)
            return Rows;
        var rows = new AggregateRows(Table, RowCodec, DiskLayout.Empty);

        // Segments are numbered in the order of their creation, which must be the same on every replica.
        foreach (var slice in _slices.Keys.Order().ToList())
        {
            var active = new Dictionary<string, object>(StringComparer.Ordinal);
            foreach (var (id, stored) in _slices[slice])
            {
                if (stored is byte[] { Length: <= ShardTable.MaxRecordBytes } record)
                {
                    rows.Import(id, record);
                    continue;
                }

                // A record that is too large for a row stays active, like one that cannot be serialized.
                if (stored is not ActiveAggregate aggregate)
                    Link(aggregate = new ActiveAggregate(id, codec.Read((byte[])stored)));
                rows.Reserve(id);
                (aggregate.Bytes, aggregate.ChangedAt, active[id]) = (0, rows.Index, aggregate);
            }

            _slices[slice] = active;
        }

        _passivatedBytes = 0;
        Keys.MoveToDisk();
        return Rows = rows;
    }

    /// <summary>Continues from a checkpoint, whose rows are in the table.</summary>
    public void Restore(DiskLayout layout)
    {
        Rows = new AggregateRows(Table, RowCodec, layout);
        Keys.MoveToDisk();
    }

    /// <summary>Returns the snapshot parts of the aggregates. On disk, it first writes the changed ones to the table.</summary>
    public IEnumerable<IShardPart> TakeParts()
    {
        if (Rows is null)
            return ShardParts.Of(View(), codec);
        WriteChanged(int.MaxValue);
        Rows.ThrowIfNotUpgraded();
        return [Rows.Layout];
    }

    /// <summary>
    /// Returns the id and the <see cref="AggregateRecord"/> or bytes of every aggregate, in an order that is the same on every replica. On
    /// disk they are read lazily, so no command may run meanwhile.
    /// </summary>
    public IEnumerable<KeyValuePair<string, object>> InOrder()
    {
        if (Rows is { } rows)
            return rows.All().Select(row => KeyValuePair.Create(row.Id, (object?)ActiveOf(row.Id)?.Record ?? rows.RecordIn(row.Value)));
        var view = View();
        Array.Sort(view, static (one, other) => string.CompareOrdinal(one.Key, other.Key));
        return view;
    }

    /// <inheritdoc cref="AggregateRows.ReadPage" />
    public (ShardPart Rows, string? Next) ReadPage(IReadOnlyList<int> slices, string after, int maxBytes)
    {
        foreach (var active in slices.SelectMany(ActiveIn))
            WriteBack(active);
        return Rows!.ReadPage(slices, after, maxBytes);
    }

    public DiskStatus DescribeDisk() => Rows?.Describe() ?? new DiskStatus(false, null, FindOversized());

    /// <inheritdoc cref="AggregateRows.UpgradeNext" />
    public void UpgradeRows(long step) => Rows?.UpgradeNext(step, TryMarkChanged);

    /// <summary>Takes over the rows of the previous version's store, which is not used afterwards.</summary>
    /// <param name="previous">The store, which is on disk.</param>
    /// <param name="convert">Upgrades a state that cannot be serialized whole, and is therefore carried over as an object.</param>
    public void UpgradeFrom(AggregateStore previous, Func<object?, object?> convert)
    {
        var lossy = new List<ActiveAggregate>();
        for (var active = previous._oldest; active is not null; active = active.Newer)
        {
            if (active.ChangedAt != 0 && previous.IsLossy(active.Record))
                lossy.Add(active);
            else
                previous.WriteBack(active);
        }

        previous.Rows!.ThrowIfNotUpgraded();
        Restore(previous.Rows.Layout);
        Rows!.BeginUpgrade();
        foreach (var old in lossy)
            Cache(old.Id, old.Record.Convert(convert), old.Bytes, old.ChangedAt);
        previous.ClearAggregates();
    }

    private ActiveAggregate? ActiveOf(string id) => _slices.GetValueOrDefault(Slices.Of(id))?.GetValueOrDefault(id) as ActiveAggregate;

    private IEnumerable<ActiveAggregate> ActiveIn(int slice) => _slices.GetValueOrDefault(slice)?.Values.Cast<ActiveAggregate>() ?? [];

    private AggregateRecord? Load(AggregateRows rows, string id)
    {
        if (rows.Find(id) is not { } row)
            return null;
        var record = codec.Read(rows.RecordIn(row));
        Cache(id, record, row.Length, changedAt: 0);
        return record;
    }

    private void PutOnDisk(AggregateRows rows, string id, AggregateRecord record)
    {
        if (ActiveOf(id) is { } active)
        {
            (active.Record, active.ChangedAt) = (record, rows.Index);
            return;
        }

        var row = rows.Find(id);
        if (row is null)
            rows.Reserve(id);
        Cache(id, record, row?.Length ?? 0, rows.Index);
    }

    private void RemoveFromDisk(AggregateRows rows, string id)
    {
        if ((ActiveOf(id)?.Bytes ?? rows.Find(id)?.Length) is { } bytes)
            rows.Remove(id, bytes);
    }

    private string? FindOversized() => _slices.Values.SelectMany(static slice => slice)
        .Where(static pair => ((pair.Value as byte[])?.Length ?? ((ActiveAggregate)pair.Value).Bytes) > ShardTable.MaxRecordBytes)
        .Select(static pair => $"The aggregate {pair.Key} exceeds the limit of {ShardTable.MaxRecordBytes} bytes. Shrink or end it.")
        .FirstOrDefault();

    private long EstimateBytesOnDisk(AggregateRows rows)
    {
        WriteChanged(MaxMeasured);
        return rows.Bytes + (rows.Count * OverheadBytes);
    }

    private void Cache(string id, AggregateRecord record, int rowBytes, long changedAt)
    {
        var active = new ActiveAggregate(id, record) { Bytes = rowBytes, ChangedAt = changedAt };
        SliceOf(id).Add(id, active);
        Link(active);
        if (ActiveCount > maxActive)
            Passivate(_oldest!);
    }

    private bool TryMarkChanged(string id)
    {
        var active = ActiveOf(id);

        // The format of a converted row must not depend on whether, or when, this replica has read it.
        if (active is { ChangedAt: 0 } && active.Record.OmitsMembers != OmitsMembers())
        {
            SliceOf(id).Remove(id);
            Forget(active);
            return false;
        }

        active?.ChangedAt = Rows!.Index;
        return active is not null;
    }

    /// <summary>Writes changed aggregates up to a limit, starting with the least recently used.</summary>
    private void WriteChanged(int limit)
    {
        for (var active = _oldest; active is not null && limit > 0; active = active.Newer)
        {
            limit -= active.ChangedAt == 0 ? 0 : 1;
            WriteBack(active);
        }
    }

    private void WriteBack(ActiveAggregate active)
    {
        if (active.ChangedAt == 0)
            return;
        active.Bytes = Rows!.Replace(active.Id, codec.Write(active.Record), active.ChangedAt, active.Bytes);
        active.ChangedAt = 0;
    }
}
