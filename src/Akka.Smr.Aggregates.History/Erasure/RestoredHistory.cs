using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Aggregates.History.Erasure;

/// <summary>
/// Confirms to a restored journal that it has all erasures of the region, which ends its hold on the region's events. Then removes the
/// erased events from the journal's files. Any number of nodes may try at once. Thread-safe.
/// </summary>
internal sealed class RestoredHistory(ExtendedActorSystem system, RegionSettings settings)
{
    private readonly Lock _gate = new();
    private Task _attempt = Task.CompletedTask;
    private volatile bool _wasConfirmed;

    /// <summary>True if this node has last found that the journal awaits no confirmation.</summary>
    public bool WasConfirmed => _wasConfirmed;

    private ILoggingAdapter Log => field ??= Logging.GetLogger(system, typeof(AggregateHistory));

    /// <summary>Returns the stamp up to which a history has all erasures that no restore has undone.</summary>
    public static async Task<long> SettledUpTo(RegionArchive archive, CancellationToken cancellation) =>
        (await ReadConfirmation(archive, atLeast: 0, cancellation).ConfigureAwait(false)).PositionIn(0).Timestamp;

    /// <summary>Starts to confirm, for a read that the journal holds.</summary>
    public void Confirm() => Start(atLeast: 0);

    /// <summary>Starts to confirm if a replica says that the journal waits for it. That question leaves an idle journal quiesced.</summary>
    public void Poll() => Start(atLeast: 1);

    private static async Task<ArchiveRow> ReadConfirmation(RegionArchive archive, long atLeast, CancellationToken cancellation)
    {
        var query = new GetArchive { Source = ArchiveRow.ConfirmationOf(archive.Settings.Name) };
        return (await archive.Journal.Query<ArchiveRow>(query, atLeast, cancellation).ConfigureAwait(false)).Value;
    }

    private static async Task<bool> HasErasures(RegionArchive archive)
    {
        var reader = new EventReader(archive.Journal);
        var range = reader.Range(Listing.Tag, AggregateErased.Tag, after: 0, until: long.MaxValue);
        range.OnlyNames = true;
        return await reader.Pages(range, atLeast: 0).AnyAsync(static page => page.Value.Rows.Count > 0).ConfigureAwait(false);
    }

    private static bool IsExpected(Exception failure) =>
        failure is AkkaException or InvalidOperationException or OperationCanceledException;

    private void Start(long atLeast)
    {
        // The region is registered once its start has returned.
        if (!RegionExtension.Of(system).Names.Contains(settings.Name))
            return;
        lock (_gate)
        {
            if (_attempt.IsCompleted)
                _attempt = Attempt(atLeast);
        }
    }

    private async Task Attempt(long atLeast)
    {
        try
        {
            var archive = new RegionArchive(Smr.Get(system), settings.Name);
            if (archive.Journal.IsCopy)
                return;
            var last = await ReadConfirmation(archive, atLeast, default).ConfigureAwait(false);
            _wasConfirmed = !last.AwaitsConfirmation;
            if (last.AwaitsConfirmation && await TryConfirm(archive, last).ConfigureAwait(false))
                _ = PurgeFiles(archive);
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            Log.Debug("Region {0}: a restore of the history cannot be excluded or confirmed yet: {1}", settings.Name, failure.Message);
        }
    }

    /// <summary>Returns true for the one call that has stored the confirmation.</summary>
    private async Task<bool> TryConfirm(RegionArchive archive, ArchiveRow last)
    {
        var region = new PurgeScope(archive.Smr, settings.Name, CancellationToken.None);
        if (await region.Plan().ConfigureAwait(false) is not { IsFounded: true, AwaitsErasures: false })
            return false;
        var restore = last.PositionIn(ArchiveRow.RestoreFeed).Offset;
        var restoredAt = ShardErasures.RestoredAt(await ShardErasures.Read(region).ConfigureAwait(false));
        await archive.WaitUntilCurrent(await archive.Shards(default).ConfigureAwait(false), default).ConfigureAwait(false);
        var confirmed = new ArchivePosition { Offset = restore, Timestamp = Math.Max(restoredAt, last.PositionIn(0).Timestamp) };
        return await archive.Journal.Execute(last.Append(ArchiveRow.ConfirmationOf(settings.Name), [confirmed], [])).ConfigureAwait(false)
            is true;
    }

    private async Task PurgeFiles(RegionArchive archive)
    {
        var findings = new PurgeFindings();
        try
        {
            if (!await HasErasures(archive).ConfigureAwait(false))
                return;
            var region = new PurgeScope(archive.Smr, settings.Name, CancellationToken.None);
            var standby = await StandbyReplicas.Find(region, findings).ConfigureAwait(false);
            var journal = new GroupPurge(archive.Journal.Group, settings.Group.RequestTimeout, standby, findings, region.Cancellation);
            await journal.FindMembers().ConfigureAwait(false);
            await new HistoryPurge(archive, findings, region.Cancellation).TakeSnapshots(journal).ConfigureAwait(false);
            await journal.PurgeFiles().ConfigureAwait(false);
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            findings.Remains(failure.Message);
        }

        if (findings.FirstRemaining is { } obstacle)
            Log.Warning("Region {0}: the files of the restored history may keep erased events. Call Purge. {1}", settings.Name, obstacle);
    }
}
