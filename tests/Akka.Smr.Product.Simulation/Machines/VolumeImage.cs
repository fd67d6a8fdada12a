using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.Product.Simulation.Machines;

/// <summary>A copy of a node's journal, snapshots and table files, like the snapshot of a volume.</summary>
internal sealed class VolumeImage(TestKit.SimulatedDisk source)
{
    private readonly List<(string Key, long Number, byte[] Row)> _journal = Read(source.Journal);
    private readonly List<(string Key, long Number, byte[] Row)> _snapshots = Read(source.Snapshots);
    private readonly List<(string Name, List<(byte[] Key, byte[] Value)> Rows)> _tables =
        [.. source.Tables.List().Select(name => (name, Read(source, name)))];

    /// <summary>Replaces the content of a disk whose node is down.</summary>
    /// <param name="disk">The disk.</param>
    /// <param name="omits">Selects the persistence ids and table files to leave out.</param>
    public void WriteTo(TestKit.SimulatedDisk disk, Predicate<string>? omits = null)
    {
        disk.Wipe();
        foreach (var (file, rows) in new[] { (disk.Journal, _journal), (disk.Snapshots, _snapshots) })
        {
            foreach (var (key, number, row) in rows.Where(row => omits?.Invoke(row.Key) != true))
                file.Rows.Set(key, number, row);
        }

        foreach (var (name, rows) in _tables.Where(table => omits?.Invoke(table.Name) != true))
        {
            using var file = disk.Tables.Open(name, 0);
            file.Write(writer => rows.ForEach(row => writer.Put(row.Key, row.Value)));
        }
    }

    private static List<(string, long, byte[])> Read(DiskFile file) =>
        [.. file.Rows.Keys.SelectMany(key => file.Rows.Of(key).Select(row => (key, row.Key, row.Value)))];

    private static List<(byte[], byte[])> Read(TestKit.SimulatedDisk disk, string name)
    {
        List<(byte[], byte[])> rows = [];
        using var file = disk.Tables.Open(name, 0);
        file.Visit([], descending: false, (key, value) =>
        {
            rows.Add((key.ToArray(), value.ToArray()));
            return true;
        });
        return rows;
    }
}
