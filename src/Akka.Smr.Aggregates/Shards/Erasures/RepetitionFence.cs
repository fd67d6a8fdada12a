using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards.Erasures;

/// <summary>Keeps a late repetition of an erasure from erasing an aggregate that has reused the id.</summary>
internal static class RepetitionFence
{
    /// <summary>Returns true if a repeated erasure may still take effect.</summary>
    public static bool Admits(EraseAggregate command, string id, AggregateRecord? record, HandoverParticipant slices)
    {
        if (command.Seen is not { } seen)
            return slices.Ownership.Restored is not null;
        var slice = Slices.Of(id);
        var isNewer = record?.Metadata.CreatedAtIndex > seen.Index + slices.OffsetsOf(slice).Index;
        return slices.ShardOf(slice) == seen.Shard && !isNewer;
    }
}
