using Akka.Actor;
using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.History.Erasure;

/// <summary>
/// Holds back the reads of a history while it may have events that were purged after its backup. The hold applies to the readers on this
/// node, and to all readers of its replica of the journal. Thread-safe.
/// </summary>
internal sealed class RestoredHistory(ExtendedActorSystem system, RegionSettings settings, RegionMetrics region)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    // The journal may be restored before the region has a plan, or after the region has stopped waiting for it.
    private volatile bool _mayLackErasures;

    public void Start()
    {
        _mayLackErasures = settings is { RestoreFrom.Length: > 0, RestorePurged: false } && MayHaveRecords();
        RequestHold.OfGroup(system, settings.History)
            .Add(request => (_mayLackErasures || region.OfNode.Plan.AwaitsErasures) && ReadsEvents(request));
        if (_mayLackErasures)
            _ = AwaitErasures();
    }

    /// <summary>The purge lists the erasures, which have no data.</summary>
    private bool ReadsEvents(object request) => request switch
    {
        ReadPage { Listing: Listing.Stream } page => page.Name.StartsWith($"{settings.Name}|", StringComparison.Ordinal),
        _ => request is ReadPage and not ReadPage { Listing: Listing.Tag, Name: AggregateErased.Tag },
    };

    private bool MayHaveRecords()
    {
        try
        {
            return new ErasureRecords(settings.Name, settings.Group.Backup).Peek(settings.RestoreFrom).Count > 0;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return true;
        }
    }

    /// <summary>The setting may outlast its restore. The region is not suspended then, and need not be available.</summary>
    private async Task AwaitErasures()
    {
        var clock = new TaskClock(system);
        var wasSuspended = false;
        while (_mayLackErasures && !system.WhenTerminated.IsCompleted)
        {
            await clock.Delay(PollInterval).ConfigureAwait(false);
            var plan = region.OfNode.Plan;
            wasSuspended |= plan.IsSuspended;
            if (plan is { IsFounded: true, AwaitsErasures: false })
                _mayLackErasures = wasSuspended && !await TryCatchUp().ConfigureAwait(false);
        }
    }

    private async Task<bool> TryCatchUp()
    {
        try
        {
            var archive = new RegionArchive(Smr.Get(system), settings.Name);
            if (!archive.Journal.IsCopy)
                await archive.WaitUntilCurrent(await archive.Shards(default).ConfigureAwait(false), default).ConfigureAwait(false);
            return true;
        }
        catch (AkkaException failure)
        {
            // A history that has stopped fails its queries with a better reason.
            return failure is SmrInvalidPositionException;
        }
    }
}
