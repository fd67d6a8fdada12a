using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Node.Backups;

/// <summary>Decides which earlier backups a new one may replace. It is a pure function of their manifests.</summary>
internal static class BackupRetention
{
    /// <summary>
    /// Returns the earlier states of the new backup. A cluster that has started anew or from copied volumes, or that has lost commands,
    /// must not displace the files that could restore the other history. That includes those from before the two have parted.
    /// </summary>
    public static List<SavedState> ReplaceableBy(SavedState written, List<SavedState> earlier)
    {
        var ancestors = earlier.FindAll(backup => backup.IsAncestorOf(written));
        var rivals = earlier.FindAll(backup => backup.HasEntriesMissingIn(written) || ancestors.Exists(backup.Outlasts));

        // An idle source is an ancestor of its clone, and still rotates its identical backups.
        return ancestors.FindAll(backup => !rivals.Exists(backup.IsAncestorOf) || written.IsAncestorOf(backup));
    }

    /// <summary>
    /// Returns the backups to delete, given the new one and then those that it may replace, newest first. If a group was removed and added
    /// again, the archive continues it from a backup before its removal. That one stays until the oldest kept backup has the group.
    /// </summary>
    public static IEnumerable<SavedState> Surplus(List<SavedState> backups, int keep) =>
        backups.Skip(keep).Where(backup => backup.Manifest.Parts().IsSubsetOf(backups[keep - 1].Manifest.Parts()));
}
