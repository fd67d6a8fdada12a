using Akka.Smr.Aggregates;
using Akka.Smr.Retries;
using static Released.Expectations;
using static Released.Support;

namespace Released;

/// <summary>Checks the backup directory of the main cluster, on nodes with empty storage.</summary>
internal static class Restores
{
    private const string Backup = "restored-backups/cluster.backup";
    private const string Archive = "restored-backups/_cluster.archive";

    /// <summary>The members change the directory and the projections' database, and write a missing marker again.</summary>
    public static void CopyTheirFiles()
    {
        Copy("backups", "restored-backups");
        Copy("backups", "markers");
        Copy("projections", "from-backup-projections");
        Copy("projections", "from-archive-projections");
    }

    public static async Task Markers()
    {
        const string Reason = "was bootstrapped before";
        var host = Host.Small("empty", "akka.smr.backup { directory = \"markers\", interval = 30 d }");
        foreach (var group in new[] { "till", "carts.0" })
        {
            await Eventually($"markers: {group} does not start empty", true, async () =>
                Dump(await host.Status(group)).Contains(Reason, StringComparison.Ordinal));
        }

        await Host.Stop(host);
    }

    public static Task FromBackup() => WholeCluster("from-backup", $"restore-from = \"{Backup}\"");

    public static Task FromArchive() =>
        WholeCluster("from-archive", $"restore-from = \"{Archive}\", restore-at = \"{Load<string>("time")}\"");

    /// <summary>Shows that the backup has the guest whom only the record of erasures keeps from the other restores.</summary>
    public static Task WithPurged() => OnlyGuests(Host.Guests("with-purged", Backup), purged: ["early"], unpurged: []);

    /// <summary>A purge trims the logs, so only the archive still has its entries. This restore replays those of the second one.</summary>
    public static Task ArchiveEnd() => OnlyGuests(
        Host.Guests("archive-end", Sorted(Directory.GetFiles(Archive, "*.segment")).Last().Replace('\\', '/')),
        purged: ["early", "late"],
        unpurged: ["unpurged-1", "unpurged-2"]);

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from))
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (var folder in Directory.GetDirectories(from))
            Copy(folder, Path.Combine(to, Path.GetFileName(folder)));
    }

    /// <summary>The restore has kept the positions in the projections' database.</summary>
    private static async Task WholeCluster(string name, string settings)
    {
        var node = Node.Restored(name, settings);
        await Expect($"{name}: resumes", async () =>
        {
            await Task.WhenAll(Node.Regions.Select(region => Resume(node, region)));
            await Until("the desk resumes", async () => (await node.Smr.Client("desk").ResumeAfterRestore()).IsDone);
        });
        await MainCluster.Contents(node, last: 10, $"{name}-projections");
        foreach (var region in Node.Erased)
            await Erasures.Check(node, region, purged: ["early", "late"], unpurged: []);
        await Host.Stop(node);
    }

    private static async Task OnlyGuests(Host host, string[] purged, string[] unpurged)
    {
        await Expect($"{host.Name}: resumes", () => Resume(host, "guests"));
        await Erasures.Check(host, "guests", purged, unpurged);
        await Host.Stop(host);
    }

    private static Task Resume(Host host, string region) =>
        Until($"{region} resumes", async () => (await host.Smr.Region(region).ResumeAfterRestore()).ValueOrThrow());
}
