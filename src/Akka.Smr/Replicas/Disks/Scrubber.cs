using Akka.Actor;
using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Scrubbing;

namespace Akka.Smr.Replicas.Disks;

/// <summary>
/// Runs a replica's scrubs. After a finding, it alternates between the <see cref="StorageRemedies"/> and another read of those parts,
/// so a repair counts only once it has been read back. Between scrubs it costs one timer. It wakes no quiesced group.
/// </summary>
internal sealed class Scrubber(IReplicaIncarnation incarnation, IRecordWriter recorder, StorageRemedies remedies) : ReplicaComponent
{
    private const int MaxFindings = 20;
    private static readonly TimeSpan FirstRecheck = TimeSpan.FromSeconds(1);

    // Schedulers do not accept delays of more than a few weeks.
    private static readonly TimeSpan MaxWait = TimeSpan.FromDays(1);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly ScrubState _state = incarnation.Host.Health.Storage.Scrubs;
    private IActorRef? _reader;

    // The parts in which the check of a folder may have found corruption.
    private StorageParts _suspected;

    private ReplicaTimer Timer => field ??= new(incarnation, OnTimer);

    private BookmarkKeeper Bookmark => field ??= new(incarnation);

    private bool IsScheduled => _host.Settings.ScrubInterval > TimeSpan.Zero;

    private bool NeedsRecheck => _suspected != StorageParts.None || (!_state.Defects.IsEmpty && _host.Settings.Repair);

    public override void Register(ComponentRoutes routes)
    {
        routes.From<LocateRecords>(IsReader, recorder.Locate);
        routes.From<ScrubProgress>(IsReader, OnProgress);
        routes.From<ScrubEnded>(IsReader, OnEnded);
        routes.From<Terminated>(IsReader, _ => OnEnded(new ScrubEnded(StorageParts.None, [], "An internal error occurred; see the log.")));
        routes.On<ScrubBookmark>(Resume);
        routes.On<ScrubBookmark.Missing>(static _ => { });
        routes.On<CorruptFilesFound>(OnCorruptFiles);
        routes.On<Storage.Snapshots.SnapshotListRebuilt>(rebuilt => OnReported([new(StorageParts.SnapshotList, rebuilt.Cause)]));
    }

    public override void OnStarted()
    {
        if (_host.TableDamage is { } damage && _host.Settings.Repair && !_state.DefectiveParts.HasFlag(StorageParts.Tables))
            Record(StorageParts.None, [new StorageDefect(StorageParts.Tables, damage)]);
        if (IsScheduled)
            Bookmark.ReadSoon();
        ScheduleNext();
    }

    public override void Stop() => Finish("The replica has stopped during the scrub.");

    /// <summary>Starts the scrub that a request names, unless it has been started. It replaces a running one.</summary>
    public void OnRequest(GetStatus request)
    {
        if (request.Scrub > (_state.Last?.Number ?? 0) && _host.Health.Storage.Repair is null)
            Start(request.Scrub, request.SkipsFolder ? StorageParts.Own : StorageParts.All, sharesFolder: false);
    }

    private bool IsReader(IActorRef sender) => sender.Equals(_reader);

    private void OnTimer()
    {
        // A repair from other members keeps the corrupt data until it is complete.
        if (_host.Health.Storage.Repair is not null)
            Timer.Start(10 * FirstRecheck);
        else if (IsScheduled && _host.Clock >= _state.DueAt)
            Start((_state.Last?.Number ?? 0) + 1, StorageParts.All, sharesFolder: !_state.DefectiveParts.HasFlag(StorageParts.Folder));
        else if (!NeedsRecheck)
            ScheduleNext();
        else if ((_state.DefectiveParts & StorageParts.Own) is not StorageParts.None and var own)
            Read(own | _suspected, sharesFolder: false); // The folder is read again only when these parts are intact.
        else
            Read(_state.DefectiveParts | _suspected, sharesFolder: false);
    }

    /// <summary>Continues a scrub that a restart has interrupted. The time without a complete scrub counts on.</summary>
    private void Resume(ScrubBookmark bookmark)
    {
        if (_state.Last is { IsRunning: false, Failure: null })
            return;
        _state.CompletedAt = Bookmark.TimeOf(bookmark);
        if (_reader is null && _host.Health.Storage.Repair is null)
            Start((_state.Last?.Number ?? 0) + 1, StorageParts.All & ~bookmark.Intact, sharesFolder: true);
    }

    private void Start(long number, StorageParts parts, bool sharesFolder)
    {
        Bookmark.OnScrubStarted(skipped: StorageParts.All & ~parts);
        _state.Last = new SmrScrubStatus { Number = number, IsRunning = true };
        _state.DueAt = _host.Clock + _host.Settings.ScrubInterval;
        Read(parts, sharesFolder);
    }

    private void Read(StorageParts parts, bool sharesFolder)
    {
        StopReader();
        Timer.Cancel();
        _suspected = StorageParts.None;

        // Verifying takes CPU time, which must not delay the replicas' threads.
        var props = ScrubActor.Props(_host.Settings, remedies.PlanFor(parts, sharesFolder));
        _reader = _host.Context.Watch(_host.Context.ActorOf(props.OnDispatcher(Storage.Tables.TablesActor.Dispatcher)));
    }

    private void StopReader()
    {
        if (_reader is not null)
            _host.Context.Stop(_host.Context.Unwatch(_reader));
        _reader = null;
    }

    private void OnProgress(ScrubProgress progress)
    {
        SmrMetrics.ScrubBytes.Add(progress.Bytes, _host.Metrics.GroupTag, _host.Metrics.NodeTag);
        if (_state.Last is not { IsRunning: true } scrub)
            return;
        _state.Last = scrub with { Bytes = scrub.Bytes + progress.Bytes, Percent = progress.Percent };
        Bookmark.OnProgress(progress.Intact);
    }

    private void OnEnded(ScrubEnded ended)
    {
        StopReader();
        List<StorageDefect> found = [.. ended.Defects.Where(remedies.IsCurrent)];
        if (_state.Last is { IsRunning: true } scrub)
        {
            _state.Last = scrub with { Findings = [.. found.Select(static defect => defect.Text).Distinct().Take(MaxFindings)] };
            if (ended.Failure is not null)
                _host.Announce(LogLevel.WarningLevel, $"the scrub of {_host.Settings.NodeName} is incomplete.", ended.Failure);
            else
                Bookmark.Delete();
            Finish(ended.Failure);
        }

        Record(ended.Checked & ~remedies.PartsBeingCopied, found);
        _state.Attempts++;
        ScheduleNext();
        remedies.Apply(found);
    }

    private void Finish(string? failure)
    {
        if (_state.Last is not { IsRunning: true } scrub)
            return;
        _state.Last = scrub with { IsRunning = false, Failure = failure };
        if (failure is null)
            _state.CompletedAt = _host.Clock;
        else
            _state.DueAt = _host.Clock + ScrubState.ShortDelayOf(_host.Settings);
    }

    private void OnCorruptFiles(CorruptFilesFound found)
    {
        if (found.Files.Any(remedies.MayBeOwnSnapshotFile))
        {
            _suspected = StorageParts.InSnapshotStore;
            remedies.RewriteUnchecked(found);
        }

        OnReported([.. found.Files.Select(remedies.OwnJournalDefectOf).OfType<StorageDefect>().DistinctBy(static defect => defect.Part)]);
    }

    /// <summary>Handles defects that this replica's reader has not found.</summary>
    private void OnReported(List<StorageDefect> found)
    {
        found.RemoveAll(defect => _state.DefectiveParts.HasFlag(defect.Part));
        if (_host.Health.Storage.Repair is not null || (found.Count == 0 && _suspected == StorageParts.None))
            return;
        Record(StorageParts.None, found);
        if (_reader is null && (found.Count > 0 || _state.Defects.IsEmpty))
            Timer.Start(FirstRecheck);
        remedies.Apply(found);
    }

    /// <summary>Replaces what is known about the parts that were checked or have a defect.</summary>
    private void Record(StorageParts @checked, List<StorageDefect> found)
    {
        var before = _state.DefectiveParts;
        _state.Defects = _state.Defects
            .RemoveAll(old => @checked.HasFlag(old.Part) || found.Exists(defect => defect.Part == old.Part)).AddRange(found);
        foreach (var defect in found.Where(defect => !before.HasFlag(defect.Part)).DistinctBy(static defect => defect.Part))
            _host.Announce(LogLevel.WarningLevel, $"member {_host.Settings.NodeName} has found corrupt data.", defect.Text);

        if (before == StorageParts.None && found.Count > 0)
        {
            _state.Attempts = 0;
            _host.Health.Storage.OnCorruptionFound();
        }
        else if (before != StorageParts.None && _state.Defects.IsEmpty)
        {
            _host.Announce(LogLevel.InfoLevel, $"member {_host.Settings.NodeName} has replaced its corrupt data.");
            _host.Health.Storage.OnRepaired();
        }
    }

    private void ScheduleNext()
    {
        var delay = IsScheduled && _state.DueAt - _host.Clock < MaxWait ? _state.DueAt - _host.Clock : MaxWait;

        // Waiting for a copy reads nothing. Any other recheck may read much, and so becomes rare.
        var maxDoublings = (_state.DefectiveParts & ~remedies.PartsBeingCopied) == StorageParts.None ? 3 : 10;
        if (NeedsRecheck)
            delay = Backoff.Doubled(FirstRecheck, Math.Clamp(_state.Attempts - 1, 0, maxDoublings), delay);
        if (NeedsRecheck || IsScheduled)
            Timer.Start(delay);
    }
}
