using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Aggregates.History.Erasure;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Protocol;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.History.Archiving;

/// <summary>
/// Runs a region's <see cref="Archiver"/> while this node leads the region's coordinator group, and restarts it after a failure. Two nodes
/// may run one at the same time: the journal accepts each batch from only one of them.
/// </summary>
internal sealed class JournalHistoryPlugin : HistoryPlugin
{
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(1);

    private ExtendedActorSystem _system = null!;
    private RegionSettings _settings = null!;
    private RestoredHistory _restored = null!;
    private string? _lastFailure;

    public override Aggregates.Protocol.IHistoryReader Reader =>
        field ??= new HistoryReader(new RegionArchive(Smr.Get(_system), _settings.Name));

    private ILoggingAdapter Log => field ??= Logging.GetLogger(_system, typeof(AggregateHistory));

    public override IAsyncEnumerable<Aggregates.Protocol.FeedEvent> NewestFirst(string id, CancellationToken cancellationToken) =>
        ArchivedEvents.NewestFirst(new RegionArchive(Smr.Get(_system), _settings.Name), id, cancellationToken);

    public override Task AddIds(HashSet<string> ids, CancellationToken cancellationToken) =>
        ArchivedEvents.AddIds(new RegionArchive(Smr.Get(_system), _settings.Name), ids, cancellationToken);

    // A journal that was not restored with the region may be new, and copy the purged events from the feeds.
    public override void HoldAfterRestore(RegionMetrics region) => RequestHold.OfGroup(_system, _settings.History).Add(request =>
        region.OfNode.Plan.AwaitsErasures && request is ReadPage { OnlyNames: false } read && read.Concerns(_settings.Name));

    public override void StartArchiver() => _ = Supervise();

    public override IHistoryPurge NewPurge(PurgeFindings findings, CancellationToken cancellation) =>
        new HistoryPurge(new RegionArchive(Smr.Get(_system), _settings.Name), findings, cancellation);

    public override void CheckDurability()
    {
        if (_settings.Group.AllowVolatileJournal || !GroupSettings.Create(_settings.History, _system.Settings.Config).AllowVolatileJournal)
            return;
        throw new ConfigurationException(
            $"The region \"{_settings.Name}\" is stored on disk, but its history, the journal \"{_settings.History}\", may be in memory. "
            + "A restart would lose the events that the shards have trimmed. Give the journal a DataFolder in place of InMemory, and "
            + $"remove akka.smr.groups.{_settings.History}.allow-volatile-journal. In a test, keep the region in memory too.");
    }

    protected override void Connect(ExtendedActorSystem system, RegionSettings settings)
    {
        (_system, _settings) = (system, settings);
        var journals = JournalGroups.Of(system);
        if (!journals.IsConfigured(settings.History))
        {
            throw new ConfigurationException(
                $"akka.smr.regions.{settings.Name}.history is \"{settings.History}\", but no journal with that name is configured. The "
                + $"known journals are [{string.Join(", ", journals.Names)}]. Correct the name, or add the journal with "
                + "WithReplicatedJournal or in akka.smr.persistence.journals.");
        }

        _restored = new RestoredHistory(system, settings);
        var region = new ArchivedRegion(new StopCheck(system, settings).Run, _restored.Confirm);
        journals.Client(settings.History).Stops.Register(settings.Name, region);
    }

    private async Task Supervise()
    {
        var (clock, interval) = (new TaskClock(_system), _settings.BeaconInterval < MaxInterval ? _settings.BeaconInterval : MaxInterval);
        RegionArchive? archive = null;
        (Task Run, CancellationTokenSource Stop)? running = null;

        // The region is registered once its start has returned, so the first check follows the first tick.
        while (true)
        {
            await clock.Delay(interval).ConfigureAwait(false);
            if (_system.WhenTerminated.IsCompleted)
                break;
            archive ??= new RegionArchive(Smr.Get(_system), _settings.Name);
            var leads = await Leads(archive).ConfigureAwait(false);

            // A reader that has not started the region cannot confirm a restored journal itself.
            if (leads || !_restored.WasConfirmed)
                _restored.Poll();
            if (running is { } current && (!leads || current.Run.IsCompleted))
            {
                await End(current).ConfigureAwait(false);
                running = null;
            }

            if (leads && running is null)
            {
                var stop = new CancellationTokenSource();
                running = (Archive(archive, stop.Token), stop);
            }
        }

        if (running is { } last)
            await End(last).ConfigureAwait(false);

        async Task End((Task Run, CancellationTokenSource Stop) ending)
        {
            await clock.Cancel(ending.Stop).ConfigureAwait(false);
            await ending.Run.ConfigureAwait(false);
            ending.Stop.Dispose();
        }
    }

    private async Task<bool> Leads(RegionArchive archive)
    {
        var coordinator = archive.Coordinator;
        var replica = archive.Smr.Groups.FirstOrDefault(group => group.Name == coordinator.Group && group.HasReplica);
        if (!archive.Site.TakesCommands || replica is null)
            return false;
        try
        {
            using var timeout = archive.Clock.Timeout(2 * _settings.Group.RequestTimeout);
            return (await coordinator.Status(timeout.Token).ConfigureAwait(false)).Leader == replica.Node;
        }
        catch (Exception failure) when (failure is AkkaException or OperationCanceledException)
        {
            return false;
        }
    }

    private async Task Archive(RegionArchive archive, CancellationToken cancellation)
    {
        var archiver = new Archiver(archive, Log);
        try
        {
            await archiver.Run(cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            if (cancellation.IsCancellationRequested
                || failure is Streams.AbruptTerminationException or Streams.AbruptStageTerminationException)
                return;

            // The check records the stop, so that queries fail. If it cannot, the next attempt repeats it.
            if (failure is SmrEventsGoneException or SmrInvalidPositionException)
                await archive.CheckPositions(cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (archiver.HasAdvanced || failure.Message != _lastFailure)
                Report(failure);
            _lastFailure = failure.Message;
        }
    }

    private void Report(Exception failure)
    {
        if (failure is SmrEventsGoneException or SmrInvalidPositionException)
        {
            Log.Error(
                "Region {0}: the history has stopped, because the journal \"{1}\" and a shard do not match, as after a restore of one of "
                + "them. Restore both from one backup of the region. To continue with the events that exist, call "
                + "AggregateHistory.SkipLostEvents. The cause: {2}",
                _settings.Name, _settings.History, failure.Message);
        }
        else
        {
            Log.Warning(
                "Region {0}: events cannot be archived in the journal \"{1}\" at the moment, so the shards keep them: {2}",
                _settings.Name, _settings.History, failure.Message);
        }
    }
}
