using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>The part of an <see cref="AggregateStore"/> that depends on where the passivated aggregates are.</summary>
internal interface IPassivatedAggregates
{
    /// <summary>Activates an aggregate that is not active; null if it does not exist.</summary>
    AggregateRecord? Load(string id);

    /// <inheritdoc cref="AggregateStore.Put" />
    void Put(string id, AggregateRecord record);

    /// <inheritdoc cref="AggregateStore.Add" />
    void Add(string id, byte[] record);

    /// <summary>Replaces an aggregate's objects with its bytes. Exceptions from the state's serializer propagate.</summary>
    void Passivate(ActiveAggregate active);

    /// <summary>Estimates the serialized size of all aggregates, and serializes no more than a number of them for that.</summary>
    long EstimateBytes(int maxMeasured);

    /// <inheritdoc cref="AggregateStore.TakeParts" />
    IEnumerable<IShardPart> TakeParts();

    /// <inheritdoc cref="AggregateStore.InOrder" />
    IEnumerable<KeyValuePair<string, object>> InOrder();

    /// <inheritdoc cref="AggregateStore.InSlice" />
    IEnumerable<StoredAggregate> InSlice(int slice, ReadOnlyMemory<byte> after);

    DiskStatus DescribeDisk();
}
