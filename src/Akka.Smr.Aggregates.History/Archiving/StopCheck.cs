using System.Runtime.CompilerServices;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Aggregates.History.Archiving;

/// <summary>Fails the queries of a history that has stopped. The journal reports the recorded stops with each page. Thread-safe.</summary>
internal sealed class StopCheck(RegionArchive archive)
{
    // The time that a restored region gets for its start.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    // The regions that need no further comparison. Each region of a node has one instance of its settings.
    private static readonly ConditionalWeakTable<RegionSettings, object?> Compared = [];

    private bool MayBeRestored => archive.Settings.RestoreFrom.Length > 0
        || GroupSettings.Create(archive.Settings.History, archive.Smr.System.Settings.Config).RestoreFrom.Length > 0;

    public async Task Check(Page page, CancellationToken cancellation)
    {
        if (!Compared.TryGetValue(archive.Settings, out _))
        {
            // After a restore, a query may precede the archiver's first attempt.
            var matches = !archive.Journal.IsCopy && MayBeRestored && await Compare(cancellation).ConfigureAwait(false);
            Compared.AddOrUpdate(archive.Settings, null);
            if (matches)
                return;
        }

        if (page.Stops.FirstOrDefault(one => one.Source == archive.Settings.Name) is { } stop)
            throw archive.Stopped(stop);
    }

    /// <summary>Throws for a mismatch. Returns false if the region is unavailable, which must not make its history unavailable.</summary>
    private async Task<bool> Compare(CancellationToken cancellation)
    {
        try
        {
            await archive.WhenAvailable(() => archive.CheckPositions(cancellation), Patience, cancellation).ConfigureAwait(false);
            return true;
        }
        catch (SmrRejectedException)
        {
            return false;
        }
    }
}
