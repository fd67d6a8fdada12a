using Akka.Smr.Protocol.Backups.Stores;

namespace Akka.Smr.Protocol.Backups;

/// <summary>The scheduled backup or archived segment that has the latest state of a group or region.</summary>
/// <param name="Location">The file, as <c>restore-from</c> names it.</param>
/// <param name="Manifest">Its contents.</param>
internal sealed record NewestState(string Location, BackupManifest Manifest)
{
    // Nodes that stop together write their final segments at once, so the highest number need not have the latest cut.
    private const int SegmentsPerHistory = 8;

    /// <inheritdoc cref="ArchiveSegment.IsFinal" />
    public bool IsFinal { get; private init; }

    /// <summary>Searches the target's schedule and the cluster's. It blocks, and returns null if no readable file has the target.</summary>
    public static NewestState? Find(string directory, RestoreTarget target)
    {
        var states = new[] { target, ArchiveFolder.Cluster }.SelectMany(schedule => CandidatesIn(new ArchiveFolder(directory, schedule)))
            .Where(state => state.Manifest.Parts().Contains(target))
            .OrderByDescending(static state => state.Manifest.UtcTicks).ToList();

        // The times are those of several clocks, so they decide only where the logs do not.
        return states.Find(state => !states.Exists(state.IsOutdatedBy)) ?? states.FirstOrDefault();
    }

    private static IEnumerable<NewestState> CandidatesIn(ArchiveFolder folder)
    {
        var ends = folder.Segments().GroupBy(static segment => segment.History)
            .SelectMany(static history => history.TakeLast(SegmentsPerHistory));
        foreach (var segment in ends)
        {
            if (folder.ManifestOf(segment) is { } manifest)
                yield return new NewestState(folder.LocationOf(segment), manifest) { IsFinal = segment.IsFinal };
        }

        var backups = folder.BackupLocations().Reverse().Select(TryOpen);
        if (backups.FirstOrDefault(static backup => backup is not null) is { } newest)
            yield return newest;
    }

    private static NewestState? TryOpen(string location)
    {
        try
        {
            return new NewestState(location, BackupArchive.Open(location).Manifest);
        }
        catch (Exception failure) when (BackupStores.IsUnusableFile(failure))
        {
            return null;
        }
    }

    private bool IsOutdatedBy(NewestState other) => Manifest.Precedes(other.Manifest) && !other.Manifest.Precedes(Manifest);
}
