using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Store;

/// <summary>
/// Withholds a region's events after a restore of the journal, because the backup may have events that were erased since. The restore
/// stores its index in the region's <see cref="ArchiveRow.ConfirmationOf">confirmation</see>, and the hold ends when the region repeats it.
/// </summary>
/// <remarks>
/// No region confirms the history of one that no longer exists. So the hold needs a sign that the region is expected: the reader has
/// started it, or this replica still has the setting <c>restore-from</c>. Only queries depend on that.
/// </remarks>
/// <param name="archives">The archives.</param>
/// <param name="hasRestoreSetting">True if this replica has <c>restore-from</c>.</param>
internal sealed class RestoreHold(ArchiveTable archives, bool hasRestoreSetting)
{
    /// <summary>Starts the hold for all regions, when the journal is founded from a backup.</summary>
    public void Begin(long restoreIndex)
    {
        foreach (var region in archives.Regions().ToList())
            archives.Move(ArchiveRow.ConfirmationOf(region), new ArchivePosition { Feed = ArchiveRow.RestoreFeed, Offset = restoreIndex });
    }

    /// <summary>Returns the reply to a read that must wait, and null for any other.</summary>
    public Closed? Refusal(ReadPage query)
    {
        if (query.Listing == Listing.Ids || query.OnlyNames || query.IsForErasure)
            return null;
        var expected = hasRestoreSetting ? query.ReadersRegions.Union(archives.Regions()) : query.ReadersRegions;
        if (expected.FirstOrDefault(one => query.Concerns(one) && IsUnconfirmed(one)) is not { } region)
            return null;
        var remedy = query.ReadersRegions.Contains(region)
            ? ""
            : " If the region no longer has this history, remove restore-from on the journal's nodes.";
        return new Closed
        {
            Reason = $"It was restored, and may have erased events until it has caught up with the region \"{region}\". Try again when "
                + $"that region runs.{remedy}",
            AwaitedRegion = region,
            Stop = archives.StopOf(region),
        };
    }

    private bool IsUnconfirmed(string region) => archives.RowOf(ArchiveRow.ConfirmationOf(region)).AwaitsConfirmation;
}
