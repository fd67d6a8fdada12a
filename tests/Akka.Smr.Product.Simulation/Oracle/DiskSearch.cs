using System.Text;

namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>Searches a simulated disk for erased data.</summary>
internal static class DiskSearch
{
    /// <summary>Returns the names of the journals, snapshots and table files that contain a text.</summary>
    public static List<string> Find(TestKit.SimulatedDisk disk, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var found = (from rows in new[] { disk.Journal.Rows, disk.Snapshots.Rows }
                     from id in rows.Keys
                     where rows.Of(id).Any(row => row.Value.AsSpan().IndexOf(bytes) >= 0)
                     select id).ToList();

        // The search must not meet, or use up, a fault that was meant for the node.
        var fault = disk.Tables.BeforeRead;
        disk.Tables.BeforeRead = null;
        foreach (var name in disk.Tables.List())
        {
            using var file = disk.Tables.Open(name, cacheBytes: 0);
            var contains = false;
            file.Visit([], descending: false, (_, value) => !(contains = value.IndexOf(bytes) >= 0));
            if (contains)
                found.Add(name);
        }

        disk.Tables.BeforeRead = fault;
        return found;
    }
}
