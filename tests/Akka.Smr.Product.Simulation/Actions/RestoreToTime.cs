using Akka.Smr.Model.Settings;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Restores the cluster to a time. A plan with this action archives from its start, through all other actions.</summary>
internal static class RestoreToTime
{
    public const string Name = "restore-to-time";

    // The manual's limit for the age of the restored cut: twice archive-interval.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);

    public static string Settings(ProductRun run, Host host)
    {
        if (host.IsClient || host.IsClone || run.Plan.Actions.All(static action => action.Name != Name))
            return "";

        // A killed node's file lock lasts until a garbage collection. So only one node takes backups, and it starts with a new lock.
        var takesBackups = host == run.Hosts[0] && run.Choose("scheduled backups", true, true, false);
        if (takesBackups)
            File.Delete(Path.Combine(run.Folder, "_cluster.lock"));
        return $$"""
            akka.smr.group.backup.pin-timeout = 5 s
            akka.smr.backup { directory = "{{DirectoryOf(run)}}", interval = {{(takesBackups ? 4 : 3600)}} s, keep = 2 }
            akka.smr.backup.archive-interval = 1 s
            """;
    }

    public static bool Perform(ProductRun run, SeededRandom random)
    {
        // The oracle compares the archive's times with the true time.
        if (run.Faults.HasSkewedClocks)
            run.Faults.AwaitEnd();
        var archive = $"{DirectoryOf(run)}/_cluster.archive";
        var folder = ArchiveFolder.At(archive)!;
        var (earlier, since) = (folder.Segments().ToHashSet(), Now(run));
        Reshaping.Maybe(run, random);
        run.Hurry(2);
        run.Wait(random.Seconds(1, 5));
        run.Faults.AwaitEnd();
        run.Admin.Until("archive", () => Intervals().Count > 0 ? null : "No time since the start of the action can be restored.");

        var (cut, next) = random.Pick(Intervals());
        var time = cut.Time + ((next.Time - cut.Time) * random.Seconds(0, 0.99));
        var point = TryFind(archive, time, out var refusal);

        // A replaced primary or majority may have archived beside its successor.
        var mayOverlap = run.Forks.Exists(static past => past.Kind != ForkKind.Restore);
        if (mayOverlap && refusal.Contains("may be a clone", StringComparison.Ordinal))
            run.Count("archive: overlap with a replaced cluster");
        else if (run.Faults.HasSkewedClocks && refusal.Contains("ambiguous", StringComparison.Ordinal))
            run.Count("archive: ambiguous time");
        else
            run.Require(point is not null, "archive: listed time refused", refusal);
        if (!run.Faults.HasSkewedClocks)
            run.Require(TryFind(archive, Now(run) + MaxAge, out _) is null, "archive: future time accepted", "It must be refused.");

        var (file, moment) = (point?.Location ?? folder.LocationOf(cut), time - SimulatedWorld.Epoch);
        var info = SmrBackups.Verify(file);
        run.Backup = new TakenBackup(point is null ? file.Replace('\\', '/') : archive, info, info.TakenAt - SimulatedWorld.Epoch)
        {
            At = point is null ? "0" : Timestamps.Show(time),
        };
        var fork = run.BeginFork(ForkKind.Restore, new[] { run.Backup.CalledAt, moment - MaxAge }.Max());
        fork.LostAfter = moment;
        BackupAndRestore.Restore(run, random, fork);
        run.Count("archive: restored");
        run.Backup = null;
        return true;

        List<(ArchiveSegment Cut, ArchiveSegment Next)> Intervals() =>
        [
            .. from history in ArchiveHistory.AllIn(folder)
               from range in history.Ranges(folder.Backups())
               from pair in history.Segments.Zip(history.Segments.Skip(1))
               where pair.First.Number >= range.First.Number && pair.Second.Number <= range.Last.Number && !earlier.Contains(pair.First)
                   && pair.First.Time > since && pair.First.Time < pair.Second.Time && pair.Second.Time <= Now(run)
               select pair,
        ];
    }

    /// <summary>Waits for a further segment, if the plan archives.</summary>
    public static void AwaitSegment(ProductRun run)
    {
        if (run.Plan.Actions.All(static action => action.Name != Name))
            return;
        var folder = ArchiveFolder.At($"{DirectoryOf(run)}/_cluster.archive")!;
        var earlier = folder.Segments().ToHashSet();
        run.Admin.Until("archive", () => earlier.IsSupersetOf(folder.Segments()) ? "The archive has no new segment." : null);
    }

    private static DateTimeOffset Now(ProductRun run) => SimulatedWorld.Epoch + run.World.Now;

    private static string DirectoryOf(ProductRun run) => run.Folder.Replace('\\', '/');

    private static RestorePoint? TryFind(string archive, DateTimeOffset time, out string refusal)
    {
        try
        {
            refusal = "";
            return RestorePoint.Find(archive, time);
        }
        catch (InvalidDataException refused)
        {
            refusal = refused.Message;
            return null;
        }
    }
}
