using static Released.Expectations;

namespace Released;

/// <summary>
/// <c>check FOLDER [PROMOTED]</c> checks the data that version 2.0.0 has stored, and changes the folders. The stored addresses fix the
/// loopback ports 26500 to 26527. The slots need the PostgreSQL server that <see cref="Database.Variable"/> names, on timeline 1. PROMOTED
/// is the connection string of another server, on timeline 2.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        // The stored paths are relative to the folder.
        Directory.SetCurrentDirectory(args[1]);
        Restores.CopyTheirFiles();
        var server = Environment.GetEnvironmentVariable(Database.Variable);

        // The clusters have nothing in common, and mostly wait, so several run at a time.
        await Task.WhenAll(
            InTurn(MainCluster.Members),
            InTurn(Restores.FromBackup, Restores.WithPurged),
            InTurn(Restores.FromArchive, Restores.ArchiveEnd),
            InTurn(SmallClusters.Newer, SmallClusters.Unanswered, Restores.Markers),
            InTurn(SmallClusters.Held, SmallClusters.Singles, () => SmallClusters.HeldSlot(server)),
            InTurn(() => SmallClusters.Slots(timeline: 1, server, "s5", "s6", "s7")),
            InTurn(() => SmallClusters.Slots(timeline: 2, args.ElementAtOrDefault(2), "s8", "s9", "s10")));
        Console.WriteLine($"{Differences} differences");
        return Math.Min(Differences, 100);
    }
}
