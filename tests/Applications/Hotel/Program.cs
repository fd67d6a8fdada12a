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

        // The clusters have nothing in common, and mostly wait, so three run at a time. More would keep each other from electing leaders
        // on a busy machine. Single nodes come first, while the process still compiles its code.
        await Task.WhenAll(
            InTurn(Restores.Markers, Restores.WithPurged, Restores.ArchiveEnd, MainCluster.Members),
            InTurn(SmallClusters.Newer, SmallClusters.Unanswered, Restores.FromBackup, Restores.FromArchive),
            InTurn(
                SmallClusters.Singles,
                () => SmallClusters.HeldSlot(server),
                SmallClusters.Held,
                () => SmallClusters.Slots(timeline: 1, server, "s5", "s6", "s7"),
                () => SmallClusters.Slots(timeline: 2, args.ElementAtOrDefault(2), "s8", "s9", "s10")));
        Console.WriteLine($"{Differences} differences");
        return Math.Min(Differences, 100);
    }
}
