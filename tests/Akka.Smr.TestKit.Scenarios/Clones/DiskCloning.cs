namespace Akka.Smr.TestKit.Scenarios.Clones;

/// <summary>Copies simulated disks.</summary>
internal static class DiskCloning
{
    /// <summary>Copies the journal and the snapshots to an empty disk, as a snapshot of a volume does.</summary>
    public static void CloneOnto(this SimulatedDisk from, SimulatedDisk to)
    {
        foreach (var (source, target) in new[] { (from.Journal.Rows, to.Journal.Rows), (from.Snapshots.Rows, to.Snapshots.Rows) })
        {
            foreach (var key in source.Keys)
            {
                foreach (var (number, row) in source.Of(key))
                    target.Set(key, number, row);
            }
        }
    }
}
