using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Store;

/// <summary>
/// Withholds a region's events after a restore of the journal, because the backup may have events that were erased since. The hold ends
/// when the region has stored the restore's index in its <see cref="ArchiveRow.ConfirmationOf">confirmation</see>.
/// </summary>
/// <remarks>
/// No region confirms the history of one that no longer exists. So the hold needs a sign that the region is expected: the reader has
/// started it, or this replica still has the setting <c>restore-from</c>. Only queries depend on that.
/// </remarks>
/// <param name="archives">The archives.</param>
/// <param name="lastRestore">Returns the log index of the group's last restore; zero for none.</param>
/// <param name="hasRestoreSetting">True if this replica has <c>restore-from</c>.</param>
internal sealed class RestoreHold(ArchiveTable archives, Func<long> lastRestore, bool hasRestoreSetting)
{
    /// <summary>Returns the index of the restore that a region has yet to confirm; zero for none.</summary>
    public long UnconfirmedBy(string region) =>
        lastRestore() is > 0 and var index && archives.RowOf(region).Revision > 0
        && archives.RowOf(ArchiveRow.ConfirmationOf(region)).PositionIn(0).Offset != index
            ? index
            : 0;

    /// <summary>Returns the reply to a read that must wait, and null for any other.</summary>
    public Closed? Refusal(ReadPage query)
    {
        if (lastRestore() == 0 || query.Listing == Listing.Ids || query.OnlyNames || query.IsForErasure)
            return null;
        var expected = hasRestoreSetting ? archives.Regions() : query.ReadersRegions;
        if (expected.FirstOrDefault(one => query.Concerns(one) && UnconfirmedBy(one) > 0) is not { } region)
            return null;
        return new Closed
        {
            Reason = $"It was restored, and may have erased events until it has caught up with the region \"{region}\". Try again when "
                + "that region runs. If the region no longer has this history, remove restore-from on the journal's nodes.",
            AwaitedRegion = region,
            Stop = archives.StopOf(region),
        };
    }
}
