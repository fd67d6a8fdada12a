using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Disk;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Keeps the passivated aggregates of a shard in memory, as bytes.</summary>
internal sealed class AggregatesInMemory(ResidentAggregates resident, AggregateRecordCodec codec, ShardTable table) : IPassivatedAggregates
{
    public AggregateRecord? Load(string id)
    {
        if (resident.SliceOf(id).GetValueOrDefault(id) is not byte[] stored)
            return null;
        var record = codec.Read(stored);
        resident.Activate(new ActiveAggregate(id, record) { Bytes = stored.Length }, this);
        return record;
    }

    public void Put(string id, AggregateRecord record)
    {
        var stored = resident.SliceOf(id).GetValueOrDefault(id);
        if (stored is ActiveAggregate active)
            active.Record = record;
        else
            resident.Activate(new ActiveAggregate(id, record) { Bytes = (stored as byte[])?.Length ?? 0 }, this);
    }

    public void Add(string id, byte[] record)
    {
        resident.SliceOf(id).Add(id, record);
        resident.Count++;
        resident.PassivatedBytes += record.Length;
    }

    public void Passivate(ActiveAggregate active)
    {
        var bytes = codec.Write(active.Record);
        resident.SliceOf(active.Id)[active.Id] = bytes;
        resident.PassivatedBytes += bytes.Length;
    }

    /// <summary>An active aggregate that is not measured counts with its last known size, or else the median of the measured.</summary>
    public long EstimateBytes(int maxMeasured)
    {
        var (bytes, unknown) = (resident.PassivatedBytes, 0L);
        var measured = new List<int>();
        for (var active = resident.Oldest; active is not null; active = active.Newer)
        {
            if (active.Record.Bytes is null && measured.Count < maxMeasured)
                measured.Add(codec.Write(active.Record).Length);
            bytes += active.Bytes = active.Record.Bytes?.Length ?? active.Bytes;
            unknown += active.Bytes == 0 ? 1 : 0;
        }

        return bytes + (unknown * measured.Order().ElementAtOrDefault(measured.Count / 2));
    }

    public IEnumerable<IShardPart> TakeParts() => ShardParts.Of(resident.View(resident.BySlice.Keys), codec);

    public IEnumerable<KeyValuePair<string, object>> InOrder()
    {
        var view = resident.View(resident.BySlice.Keys);
        Array.Sort(view, static (one, other) => string.CompareOrdinal(one.Key, other.Key));
        return view;
    }

    public IEnumerable<StoredAggregate> InSlice(int slice, ReadOnlyMemory<byte> after) => StoredAggregate.InOrder(
        resident.BySlice.GetValueOrDefault(slice)?.Select(pair => new StoredAggregate(
            ShardTable.SortKeyOf(pair.Key), pair.Key, () => RecordIn(pair.Value))) ?? [],
        after);

    public DiskStatus DescribeDisk() => new(false, null, FindOversized());

    /// <summary>Gives every aggregate a row. The active ones stay active, and are written later.</summary>
    public void MoveTo(AggregateRows rows)
    {
        // Segments are numbered in the order of their creation, which must be the same on every replica.
        foreach (var slice in resident.BySlice.Keys.Order().ToList())
        {
            var active = new Dictionary<string, object>(StringComparer.Ordinal);
            foreach (var (id, stored) in resident.BySlice[slice])
            {
                if (stored is byte[] record && record.Length <= table.MaxRecordBytes)
                {
                    rows.Import(id, record);
                    continue;
                }

                // A record that is too large for a row stays active, like one that cannot be serialized.
                if (stored is not ActiveAggregate aggregate)
                    resident.Link(aggregate = new ActiveAggregate(id, codec.Read((byte[])stored)));
                rows.Reserve(id);
                (aggregate.Bytes, aggregate.ChangedAt, active[id]) = (0, rows.Index, aggregate);
            }

            resident.BySlice[slice] = active;
        }

        resident.PassivatedBytes = 0;
    }

    private AggregateRecord RecordIn(object stored) => (stored as ActiveAggregate)?.Record ?? codec.Read((byte[])stored);

    private string? FindOversized() => resident.BySlice.Values.SelectMany(static slice => slice)
        .Where(pair => ((pair.Value as byte[])?.Length ?? ((ActiveAggregate)pair.Value).Bytes) > table.MaxRecordBytes)
        .Select(static pair => Identifiers.OnOneLine(pair.Key))
        .Select(id => $"The aggregate {id} exceeds the limit of {table.MaxRecordBytes} bytes. Shrink or end it.")
        .FirstOrDefault();
}
