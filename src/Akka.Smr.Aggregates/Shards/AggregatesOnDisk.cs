using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Disk;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Keeps the passivated aggregates on disk. The active ones are then a write-back cache: a changed aggregate is serialized when it is
/// passivated or before the next checkpoint, and not after every command.
/// </summary>
internal sealed class AggregatesOnDisk(AggregateRows rows, ResidentAggregates resident, AggregateRecordCodec codec, Func<bool> omitsMembers)
    : IPassivatedAggregates
{
    public AggregateRows Rows => rows;

    public AggregateRecord? Load(string id)
    {
        if (rows.Find(id) is not { } row)
            return null;
        var record = codec.Read(rows.RecordIn(row));
        Cache(id, record, row.Length, changedAt: 0);
        return record;
    }

    public void Put(string id, AggregateRecord record)
    {
        if (resident.ActiveOf(id) is { } active)
        {
            (active.Record, active.ChangedAt) = (record, rows.Index);
            return;
        }

        var row = rows.Find(id);
        if (row is null)
            rows.Reserve(id);
        Cache(id, record, row?.Length ?? 0, rows.Index);
    }

    public void RemoveRow(string id)
    {
        if ((resident.ActiveOf(id)?.Bytes ?? rows.Find(id)?.Length) is { } bytes)
            rows.Remove(id, bytes);
    }

    public void Add(string id, byte[] record) => rows.Add(id, record);

    public void Passivate(ActiveAggregate active)
    {
        WriteBack(active);
        resident.SliceOf(active.Id).Remove(active.Id);
    }

    public long EstimateBytes(int maxMeasured)
    {
        WriteChanged(maxMeasured);
        return rows.Bytes;
    }

    public IEnumerable<IShardPart> TakeParts()
    {
        WriteChanged(int.MaxValue);
        rows.ThrowIfNotUpgraded();
        return [rows.Layout];
    }

    public IEnumerable<KeyValuePair<string, object>> InOrder() =>
        rows.All().Select(row => KeyValuePair.Create(row.Id, (object?)resident.ActiveOf(row.Id)?.Record ?? rows.RecordIn(row.Value)));

    public IEnumerable<StoredAggregate> InSlice(int slice, ReadOnlyMemory<byte> after) => rows.InSlice(slice, after).Select(row =>
        new StoredAggregate(row.SortKey, row.Id, () => resident.ActiveOf(row.Id)?.Record ?? codec.Read(rows.RecordIn(row.Value))));

    public DiskStatus DescribeDisk() => rows.Describe();

    /// <inheritdoc cref="AggregateRows.ReadPage" />
    public (ShardPart Rows, string? Next) ReadPage(IReadOnlyList<int> slices, string after, int maxBytes)
    {
        foreach (var active in slices.SelectMany(ActiveIn))
            WriteBack(active);
        return rows.ReadPage(slices, after, maxBytes);
    }

    /// <inheritdoc cref="AggregateRows.UpgradeNext" />
    public void UpgradeRows(long step) => rows.UpgradeNext(step, TryMarkChanged);

    /// <summary>Writes all changed aggregates before an upgrade, and returns those that cannot be serialized whole.</summary>
    public List<ActiveAggregate> WriteForUpgrade(Func<AggregateRecord, bool> isLossy)
    {
        var lossy = new List<ActiveAggregate>();
        for (var active = resident.Oldest; active is not null; active = active.Newer)
        {
            if (active.ChangedAt != 0 && isLossy(active.Record))
                lossy.Add(active);
            else
                WriteBack(active);
        }

        rows.ThrowIfNotUpgraded();
        return lossy;
    }

    public void Cache(string id, AggregateRecord record, int rowBytes, long changedAt) =>
        resident.Activate(new ActiveAggregate(id, record) { Bytes = rowBytes, ChangedAt = changedAt }, this);

    private IEnumerable<ActiveAggregate> ActiveIn(int slice) =>
        resident.BySlice.GetValueOrDefault(slice)?.Values.Cast<ActiveAggregate>() ?? [];

    private bool TryMarkChanged(string id)
    {
        var active = resident.ActiveOf(id);

        // The format of a converted row must not depend on whether, or when, this replica has read it.
        if (active is { ChangedAt: 0 } && active.Record.OmitsMembers != omitsMembers())
        {
            resident.Remove(id);
            return false;
        }

        active?.ChangedAt = rows.Index;
        return active is not null;
    }

    /// <summary>Writes changed aggregates up to a limit, starting with the least recently used.</summary>
    private void WriteChanged(int limit)
    {
        for (var active = resident.Oldest; active is not null && limit > 0; active = active.Newer)
        {
            limit -= active.ChangedAt == 0 ? 0 : 1;
            WriteBack(active);
        }
    }

    private void WriteBack(ActiveAggregate active)
    {
        if (active.ChangedAt == 0)
            return;
        active.Bytes = rows.Replace(active.Id, codec.Write(active.Record), active.ChangedAt, active.Bytes);
        active.ChangedAt = 0;
    }
}
