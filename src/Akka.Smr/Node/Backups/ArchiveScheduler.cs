using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Model;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node.Stopping;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Node.Backups;

/// <summary>
/// Appends a segment to an archive in each interval. The node that wrote the newest segment writes the next, and the others take over when
/// that is overdue. They need no lock: each segment names its parent, so a race only leaves a file that nothing continues. A node that
/// stops writes a final segment. No node writes to an archive that it knows to be another cluster's. With the default interval, idle groups
/// get no cuts.
/// </summary>
internal sealed class ArchiveScheduler : TimerActor, IDisposable
{
    private const double TakeOverIntervals = 1.5;

    private static readonly TimeSpan DefaultInterval = TimeSpan.FromSeconds(10);

    // Within the two hours for which the replicas retain their log after a cut.
    private static readonly TimeSpan IdleInterval = TimeSpan.FromHours(1);

    private static readonly TimeSpan StopRetryInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LogCheckInterval = TimeSpan.FromSeconds(1);

    // A downed node has no majority as a rule, and its restart must not wait for one.
    private static readonly TimeSpan DownedStopTimeout = TimeSpan.FromSeconds(4);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IScheduler _clock = Context.System.Scheduler;
    private readonly SiteContext _site = SiteContext.Of(Context.System);
    private readonly ArchiveContext _archives = ArchiveContext.Of(Context.System);
    private readonly CancellationTokenSource _stopped = new();
    private readonly Smr _smr;
    private readonly ArchiveSubject _subject;
    private readonly BackupSettings _settings;
    private readonly ArchiveMetrics _metrics;
    private readonly UnarchivedLogs _logs;
    private volatile ArchiveProgress _progress;
    private TimeSpan _checkedAt;
    private bool _isFailureLogged;
    private IActorRef? _shutdown;
    private bool _isFinalCheck;

    public ArchiveScheduler(Smr smr, ArchiveSubject subject, BackupSettings settings, string node)
    {
        _smr = smr;
        (_subject, _settings, _progress) = (subject, settings, new ArchiveProgress(null, _clock.MonotonicClock));
        _logs = new UnarchivedLogs(smr.System, subject, settings.Directory);
        _metrics = new ArchiveMetrics(subject.Target.Name, subject.Kind, node, Interval, () => Lag);
        NodeWarnings.Of(smr.System).SetSource(subject.Target.WarningOwner, WarningKinds.Archive, Warning, subject.Except);
    }

    private TimeSpan Interval => _settings.ExplicitArchiveInterval ?? DefaultInterval;

    // Allows for a takeover and an election. The alert SmrArchiveLagging has the same limit.
    private TimeSpan MaxLag => (3 * Interval) + TimeSpan.FromSeconds(30);

    private TimeSpan StopTimeout => _archives.HasMovingMembers && !FollowReports.Of(_smr.System).IsLeaving
        ? DownedStopTimeout
        : ShutdownTasks.LimitAfterProxiesClose(_smr.System);

    private bool IsPrimary => _site.ViewFor(_subject.Target.Name).TakesCommands;

    // For an await before a use of the store. One that does not answer must not keep the actor from stopping.
    private ConfigureAwaitOptions LeavingActor =>
        BackupUrl.IsUrl(_settings.Directory) ? ConfigureAwaitOptions.ForceYielding : ConfigureAwaitOptions.None;

    private TimeSpan? Lag => IsPrimary ? _progress.LagAt(_clock) : null;

    /// <summary>Starts to archive the cluster, if its settings name an interval.</summary>
    public static void StartForCluster(Smr smr)
    {
        if (smr.Settings.Backup.ArchiveInterval > TimeSpan.Zero)
            Start(smr, ArchiveSubject.OfCluster(smr), smr.Settings.Backup.ToSchedule(), smr.NodeName);
    }

    /// <summary>
    /// Starts to archive a group or region, if its settings name an interval. Folders that follow the cluster may end with their nodes, so
    /// these are archived by default, with the whole cluster if they have no directory of their own.
    /// </summary>
    public static void Start(Smr smr, ArchiveSubject subject, GroupSettings settings)
    {
        if (settings.FollowMode == FollowMode.Moves)
        {
            ArchiveContext.Of(smr.System).HasMovingMembers = true;
            ShutdownTasks.ExtendLimitAfterProxiesClose(smr.System);
        }

        var cluster = smr.Settings.Backup;
        var mayUseCluster = cluster is { Directory.Length: > 0, ExplicitArchiveInterval: null } && !cluster.Except.Contains(settings.Name);
        var isDefault = settings is { FollowMode: FollowMode.Moves, Backup.ExplicitArchiveInterval: null };
        if (settings.Backup.ArchiveInterval > TimeSpan.Zero || (isDefault && settings.Backup.Directory.Length > 0))
            Start(smr, subject, settings.Backup, settings.NodeName);
        else if (isDefault && mayUseCluster)
            Start(smr, ArchiveSubject.OfCluster(smr), cluster.ToSchedule(), smr.NodeName);
    }

    public void Dispose()
    {
        _metrics.Dispose();
        _stopped.Dispose();
    }

    protected override void PreStart() =>
        Timers.StartSingleTimer(Signal.CheckDue, (Interval + RandomSource.For(Context.System, "archive").Next(Interval)) / 2);

    protected override void PostStop()
    {
        _stopped.Cancel();
        Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Signal.CheckDue:
                (_checkedAt, _isFinalCheck) = (_clock.MonotonicClock, _shutdown is not null);
                if (IsPrimary)
                    _ = Check(Self, _progress with { Failure = null }, _isFinalCheck, _stopped.Token);
                else
                    OnChecked(new ArchiveProgress(null, _checkedAt));
                break;
            case ArchiveProgress progress:
                OnChecked(progress);
                break;
            case Signal.NodeStops:
                OnNodeStops();
                break;
            case Signal.LogCheckDue:
                _ = CheckLogs(Self);
                break;
            case Signal.LogsAreAhead:
                Timers.StartSingleTimer(Signal.LogCheckDue, LogCheckInterval);
                break;
            case Signal.LogsAreArchived:
                Finish();
                break;
            case Signal.StopTimedOut:
                _log.Warning(
                    "This node has not archived the last commands of {0} within {1} s, and stops anyway. They are archived while a "
                    + "majority runs. Before you delete the cluster's storage, check the archive's end with smr archive. {2}",
                    _subject.Target.Name, StopTimeout.TotalSeconds, _progress.Failure);
                Finish();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private static void Start(Smr smr, ArchiveSubject subject, BackupSettings settings, string node)
    {
        if (!ArchiveContext.Of(smr.System).TryStartArchive(subject.Target))
            return;
        var name = $"smr-log-archive-{subject.Kind}-{subject.Target.Name}";
        var scheduler = smr.System.SystemActorOf(Props.Create(() => new ArchiveScheduler(smr, subject, settings, node)), name);
        ShutdownTasks.AskAfterProxiesClose(name, smr.System, smr.Guardian, scheduler, Signal.NodeStops);
    }

    private void OnNodeStops()
    {
        _shutdown = Sender;
        _archives.IsStopping = true;

        // The nodes that have replaced this one have its commands.
        if (_archives.HasMovingMembers && !_logs.MayExist)
        {
            Finish();
            return;
        }

        Timers.StartSingleTimer(Signal.StopTimedOut, StopTimeout);

        // The nodes that have written their final segments may have taken the majority with them.
        if (_archives.HasMovingMembers)
            Timers.StartSingleTimer(Signal.LogCheckDue, LogCheckInterval);

        // Otherwise a check is running, whose cut may precede the last commands.
        if (Timers.IsTimerActive(Signal.CheckDue))
            Timers.StartSingleTimer(Signal.CheckDue, TimeSpan.Zero);
    }

    private void OnChecked(ArchiveProgress progress)
    {
        _progress = progress;
        var (isOwn, isForeign) = (progress.Writer == SegmentSource.ThisNode, progress.Writer == SegmentSource.OtherCluster);
        var warning = Warning();
        if (warning is not null && (!_isFailureLogged || isForeign != _archives.IsForeign(_subject.Target)))
            _log.Warning("{0}", warning);
        _isFailureLogged = warning is not null;
        _archives.SetForeign(_subject.Target, isForeign);

        if (_shutdown is null)
        {
            // An early retry after a single failure avoids a gap between two cuts.
            var period = progress.Failure is not null && isOwn && progress.LagAt(_clock) < 2 * Interval ? Interval / 4 : Interval;
            var left = _checkedAt + period - _clock.MonotonicClock;
            Timers.StartSingleTimer(Signal.CheckDue, left > Interval / 10 ? left : Interval / 10);
        }
        else if ((isOwn && progress.Head!.IsFinal) || isForeign || !IsPrimary)
        {
            Finish();
        }
        else
        {
            Timers.StartSingleTimer(Signal.CheckDue, _isFinalCheck ? StopRetryInterval : TimeSpan.Zero);
        }
    }

    private void Finish()
    {
        _shutdown!.Tell(Done.Instance);
        Context.Stop(Self);
    }

    private string? Warning() => (Lag, _progress) switch
    {
        (not null, { Writer: SegmentSource.OtherCluster }) =>
            $"The archive of {_subject.Target.Name} in \"{_settings.Directory}\" has segments that this cluster has not written. This "
            + "cluster or another runs on copied or older volumes. This one archives nothing and takes no scheduled backups there. Give "
            + "it a new backup.directory.",
        ({ } lag, var progress) when lag > MaxLag =>
            $"The archive of {_subject.Target.Name} in \"{_settings.Directory}\" lags by {lag.TotalSeconds:F0} s, and the limit is "
            + $"{MaxLag.TotalSeconds:F0} s. Later commands cannot be restored. "
            + (progress.Failure ?? "Unless a whole state is being copied, check the speed of that storage and the nodes' clocks."),
        _ => null,
    };

    /// <summary>
    /// A recent segment of an unknown writer may be that of a running cluster, from which a copy must not take over. Members that move
    /// often forget their own cluster's segments, and their last commands may have no other copy than the final one.
    /// </summary>
    private bool IsWriter(ArchiveProgress progress, bool isFinal) => progress switch
    {
        { Head: null } or { Writer: SegmentSource.ThisNode } => true,
        { Writer: SegmentSource.OtherCluster } => false,
        _ when progress.LagAt(_clock) > TakeOverIntervals * Interval => true,
        { Writer: SegmentSource.ThisCluster } => isFinal || progress.Head.IsFinal,
        _ => isFinal && (progress.Head.IsFinal || _archives.HasMovingMembers),
    };

    /// <summary>A segment of an unknown writer is continued first, which finds out whether it is this cluster's.</summary>
    private bool MaySkipCut(ArchiveProgress progress) => _settings.ExplicitArchiveInterval is null
        && progress is { Writer: SegmentSource.ThisNode or SegmentSource.ThisCluster, Head: { } head }
        && _clock.Now - head.Time < IdleInterval;

    // Runs outside the actor after its first await, so it changes no field.
    private async Task Check(IActorRef self, ArchiveProgress progress, bool isFinal, CancellationToken stopped)
    {
        try
        {
            var folder = new ArchiveFolder(_settings.Directory, _subject.Target);
            if (!isFinal && MaySkipCut(progress))
            {
                var askedAt = _clock.MonotonicClock;
                await Task.CompletedTask.ConfigureAwait(LeavingActor);
                progress = progress with { Cut = progress.Cut ?? folder.ManifestOf(progress.Head!) };
                if (progress.Cut is { } cut && await ArchiveIdleness.IsIdleSince(cut, _smr, _subject, stopped).ConfigureAwait(false))
                {
                    self.Tell(progress with { IdleAt = askedAt }, ActorRefs.NoSender);
                    return;
                }
            }

            var identity = await Identify(segment: null, stopped);
            var head = folder.Newest(identity.History, progress.Head);
            if (head != progress.Head)
            {
                progress = head is null
                    ? new ArchiveProgress(null, _clock.MonotonicClock)
                    : progress.OnFound(head, identity, await Identify(head, stopped), _clock.MonotonicClock);
            }

            if (IsWriter(progress, isFinal))
            {
                var segment = new SegmentWriter(folder, identity.History, head, Interval, stopped)
                {
                    IsFinal = isFinal,
                    IdleAt = _clock.Now - (_clock.MonotonicClock - progress.IdleAt),
                };
                await _subject.Append(segment, stopped).ConfigureAwait(false);
                progress = new ArchiveProgress(segment.Written, _clock.MonotonicClock, SegmentSource.ThisNode);
                if (segment.Gap is { } cause)
                {
                    _log.Warning(
                        "The archive of {0} cannot restore the times between {1} and {2} from its history {3}, because {4}.",
                        _subject.Target.Name, Timestamps.Show(head!.Time), Timestamps.Show(segment.Written!.Time), $"{head.History:x8}",
                        cause);
                }
            }
        }
        catch (ForeignArchiveException)
        {
            progress = progress with { Writer = SegmentSource.OtherCluster };
        }
        catch (Exception failure)
        {
            progress = progress with { Failure = failure.Message };
        }

        if (!stopped.IsCancellationRequested)
            self.Tell(progress, ActorRefs.NoSender);
    }

    private async Task CheckLogs(IActorRef self)
    {
        await Task.CompletedTask.ConfigureAwait(LeavingActor);
        try
        {
            self.Tell(_logs.AreArchived() ? Signal.LogsAreArchived : Signal.LogsAreAhead, ActorRefs.NoSender);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            self.Tell(Signal.LogsAreAhead, ActorRefs.NoSender);
        }
    }

    private ConfiguredTaskAwaitable<ArchiveIdentity> Identify(ArchiveSegment? segment, CancellationToken stopped) =>
        _subject.Identify(segment, stopped).ConfigureAwait(LeavingActor);

    private enum Signal
    {
        CheckDue,
        NodeStops,
        LogCheckDue,
        LogsAreAhead,
        LogsAreArchived,
        StopTimedOut,
    }
}
