using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Node.Backups;

/// <summary>
/// Deletes the segments that precede the oldest kept backup. Log positions decide that, so a wrong clock deletes nothing that is needed.
/// Like its backups, the archive of a group that has since been restored or started anew is never deleted.
/// </summary>
internal static class ArchiveRetention
{
    /// <summary>Called after a scheduled backup has been verified, and the oldest ones have been deleted.</summary>
    public static async Task Apply(ArchiveFolder folder, BackupSettings settings, CancellationToken cancellationToken)
    {
        var histories = ArchiveHistory.AllIn(folder);
        var backups = histories.Count > 0 ? folder.Backups().ConvertAll(static backup => new SavedState(backup.Manifest)) : [];
        var kept = backups.FindAll(backup => backup.IsAncestorOf(backups[^1]));
        if (kept.Count < settings.Keep)
            return;

        // The deleted segments may be the only ones that show an overlap.
        var sources = new HashSet<ArchiveHistory>();
        foreach (var history in histories)
        {
            foreach (var source in history.PossibleSources(histories, DateTimeOffset.MaxValue))
            {
                sources.Add(source);
                await folder.RecordOverlap(source.Id, history.Id, cancellationToken).ConfigureAwait(false);
            }
        }

        var oldest = kept[^settings.Keep].Manifest;
        foreach (var history in histories)
        {
            if (history.ReadStart() is not { } start || !start.IsAncestorOf(kept[^settings.Keep]))
                continue;

            // A history with an overlap, or with a backup that a fork has abandoned, may be that of a recovered clone's source.
            if (start.IsSucceededBy(backups[^1]) && (sources.Contains(history) || backups.Except(kept).Any(start.IsAncestorOf)))
                continue;
            var covered = history.Segments.FindLast(
                segment => segment.Time.UtcTicks <= oldest.UtcTicks && folder.ManifestOf(segment)?.Precedes(oldest) == true);
            if (covered is null)
                continue;

            // The last covered segment shows that none is missing after the backup, and may be the parent of the next.
            var hasEnded = covered == history.Segments[^1] && history != histories[^1] && !sources.Contains(history);
            folder.DeleteBefore(covered.History, covered.Number + (hasEnded ? 1 : 0), cancellationToken);
        }
    }
}
