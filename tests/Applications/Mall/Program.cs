using static Released.Expectations;

namespace Released;

/// <summary>
/// <c>check FOLDER</c> checks the data that version 1.4.0 has stored, and changes the folders. The stored addresses fix the loopback ports
/// 26471 to 26497. The slots need the PostgreSQL server that <see cref="Database.Variable"/> names.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        // The stored paths are relative to the folder.
        Directory.SetCurrentDirectory(args[1]);

        // The clusters have nothing in common, and mostly wait, so three run at a time.
        await Task.WhenAll(
            InTurn(MainCluster.FromBackup, MainCluster.FromArchive, MainCluster.Members),
            InTurn(SmallClusters.Slots, SmallClusters.Singles),
            InTurn(SmallClusters.Markers, SmallClusters.Moves, SmallClusters.Revived, SmallClusters.Fork));
        Console.WriteLine($"{Differences} differences");
        return Math.Min(Differences, 100);
    }
}
