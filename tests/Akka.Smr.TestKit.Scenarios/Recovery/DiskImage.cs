using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>A copy of a node's journal and snapshot store, like the snapshot of a volume.</summary>
internal sealed class DiskImage(SimulatedNode node)
{
    private readonly (string Key, long Number, byte[] Row)[] _journal = Read(node.Disk.Journal);
    private readonly (string Key, long Number, byte[] Row)[] _snapshots = Read(node.Disk.Snapshots);

    /// <summary>Replaces the content of the node's disk with the copy. The node must be down or idle.</summary>
    public void Restore()
    {
        node.Disk.Wipe();
        Array.ForEach(_journal, one => node.Disk.Journal.Rows.Set(one.Key, one.Number, one.Row));
        Array.ForEach(_snapshots, one => node.Disk.Snapshots.Rows.Set(one.Key, one.Number, one.Row));
    }

    private static (string, long, byte[])[] Read(DiskFile file) =>
        [.. file.Rows.Keys.SelectMany(key => file.Rows.Of(key).Select(row => (key, row.Key, row.Value)))];
}
