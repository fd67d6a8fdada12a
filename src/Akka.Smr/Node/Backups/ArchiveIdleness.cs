using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Node.Backups;

/// <summary>
/// Finds out that an archive needs no cut. It reads only statuses, so it neither wakes nor pauses a group. A lagging replica can delay a
/// cut, and so a final cut never relies on it.
/// </summary>
internal static class ArchiveIdleness
{
    /// <summary>
    /// Returns true if a cut has no entries, and all logs still end with it. Only after such a cut do the replicas release the entries of
    /// the one before.
    /// </summary>
    public static async Task<bool> IsIdleSince(BackupManifest cut, Smr smr, ArchiveSubject subject, CancellationToken cancellationToken)
    {
        if (!cut.Groups.All(static group => group is { IsIncrement: true, Log.Bytes: 0 }))
            return false;
        var parts = cut.Parts();
        if ((await subject.Roots(cancellationToken).ConfigureAwait(false)).Length > parts.Count)
            return false;
        try
        {
            return await AllEndWith(cut, smr, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException) when (subject.Target.IsRegion && parts.Count > 1)
        {
            // The region may have new commands while a partner of its calls is down. The next cut leaves that partner out.
            return false;
        }
    }

    private static async Task<bool> AllEndWith(BackupManifest cut, Smr smr, CancellationToken cancellationToken)
    {
        var parts = cut.Parts();

        // This starts the proxies of the shards. The coordinator group, which it reads, never quiesces.
        foreach (var region in parts.Where(static part => part.IsRegion).Select(static part => part.Name).Order(StringComparer.Ordinal))
        {
            if (smr.BackupRegions.TryGetValue(region, out var source))
                await source.Describe(cancellationToken).ConfigureAwait(false);
        }

        return Array.TrueForAll(await Task.WhenAll(cut.Groups.Select(EndsWithCut)).ConfigureAwait(false), static ends => ends);

        async Task<bool> EndsWithCut(ManifestGroup group)
        {
            if (smr.FindClient(group.Name) is not { } client)
                return false;
            var status = await client.Status(cancellationToken).ConfigureAwait(false);
            var last = group.ReadEnd().Last;
            return status is { Leader: not null, IsHealthy: true } && status.Term == last.Term.Value
                && status.LastLogIndex == last.Index.Value;
        }
    }
}
