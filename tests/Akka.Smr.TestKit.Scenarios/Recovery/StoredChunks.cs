using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

internal static class StoredChunks
{
    /// <summary>Returns the number of each copy of an event chunk on a node's disk, including those in bundles.</summary>
    public static List<long> On(SimulatedNode node)
    {
        return
        [
            .. from row in node.Disk.Snapshots.Rows.Of(IdOn(node))
               let bundle = ChunkBundle.Read(StorageEnvelope.Read(StoredRow.Read(row.Value).Payload.Bytes))
               from position in Enumerable.Range(0, bundle?.Count ?? 1)
               select ChunkStore.ChunkOf(row.Key) + position,
        ];
    }

    /// <summary>Returns the number of records that hold those chunks.</summary>
    public static int RecordsOn(SimulatedNode node) => node.Disk.Snapshots.Rows.Of(IdOn(node)).Count;

    private static string IdOn(SimulatedNode node) =>
        node.Disk.Snapshots.Rows.Keys.Single(static key => key.EndsWith("-events", StringComparison.Ordinal));
}
