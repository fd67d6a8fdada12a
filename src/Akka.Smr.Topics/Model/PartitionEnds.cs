using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Model;

/// <summary>Selects the offset up to which a reader can read a partition. A reply omits the offsets that equal its end.</summary>
internal static class PartitionEnds
{
    public static long EndFor(this FetchedPartition fetched, PartitionPosition position) =>
        position.Isolation == Isolation.ReadCommitted && fetched.HasStable ? fetched.Stable : fetched.End;

    public static long EndFor(this PartitionDetails details, Isolation isolation) => isolation switch
    {
        Isolation.Filtered when details.HasCommittedEnd => details.CommittedEnd,
        Isolation.ReadCommitted when details.HasStable => details.Stable,
        Isolation.ReadUncommitted when details.HasHighWatermark => details.HighWatermark,
        _ => details.End,
    };
}
