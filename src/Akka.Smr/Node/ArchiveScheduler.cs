using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Model.Settings;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Node;

/// <summary>
/// Appends a segment to an archive in each interval. The node that wrote the newest segment writes the next, and the others take over when
/// that is overdue. They need no lock: each segment names its parent, so a race only leaves a file that nothing continues.
/// </summary>
internal sealed class ArchiveScheduler : TimerActor, IDisposable
{
    private const double TakeOverIntervals = 1.5;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IScheduler _clock = Context.System.Scheduler;
    private readonly SiteContext _site = SiteContext.Of(Context.System);
    private readonly CancellationTokenSource _stopped = new();
    private readonly ArchiveSubject _subject;
    private readonly BackupSettings _settings;
    private readonly ArchiveMetrics _metrics;
    private volatile Progress _progress;
    private TimeSpan _checkedAt;
    private bool _isFailureLogged;

    public ArchiveScheduler(ArchiveSubject subject, BackupSettings settings, string node)
    {
        (_subject, _settings, _progress) = (subject, settings, new Progress(null, _clock.MonotonicClock));
        _metrics = new ArchiveMetrics(subject.Target.Name, subject.Kind, node, Interval, () => Lag);
        ArchiveContext.Of(Context.System).Register(subject.Target, target => subject.Except.Contains(target.Name) ? null : Warning());
    }

    private TimeSpan Interval => _settings.ArchiveInterval;

    // Allows for a takeover and an election. The alert SmrArchiveLagging has the same limit.
    private TimeSpan MaxLag => (3 * Interval) + TimeSpan.FromSeconds(30);

    private bool IsPrimary => _site.ViewFor(_subject.Target.Name).TakesCommands;

    private TimeSpan? Lag => IsPrimary ? LagOf(_progress) : null;

    /// <summary>Starts to archive, if the settings ask for it.</summary>
    public static void Start(ExtendedActorSystem system, ArchiveSubject subject, BackupSettings settings, string node)
    {
        if (settings.ArchiveInterval > TimeSpan.Zero)
        {
            system.SystemActorOf(
                Props.Create(() => new ArchiveScheduler(subject, settings, node)), $"smr-log-archive-{subject.Kind}-{subject.Target.Name}");
        }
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
                _checkedAt = _clock.MonotonicClock;
                if (IsPrimary)
                    _ = Check(Self, _progress with { Failure = null }, _stopped.Token);
                else
                    OnChecked(new Progress(null, _checkedAt));
                break;
            case Progress progress:
                OnChecked(progress);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnChecked(Progress progress)
    {
        _progress = progress;
        var warning = Warning();
        if (warning is not null && !_isFailureLogged)
            _log.Warning("{0}", warning);
        _isFailureLogged = warning is not null;

        // An early retry after a single failure avoids a gap between two cuts.
        var period = progress is { Failure: not null, IsOwn: true } && LagOf(progress) < 2 * Interval ? Interval / 4 : Interval;
        var left = _checkedAt + period - _clock.MonotonicClock;
        Timers.StartSingleTimer(Signal.CheckDue, left > Interval / 10 ? left : Interval / 10);
    }

    /// <summary>A cut with a time in the future must not hide that no other has followed it.</summary>
    private TimeSpan LagOf(Progress progress) =>
        new(Math.Max((_clock.MonotonicClock - progress.SeenAt).Ticks, (_clock.Now - progress.Head?.Time)?.Ticks ?? 0));

    private string? Warning() => Lag is { } lag && lag > MaxLag
        ? $"The archive of {_subject.Target.Name} in \"{_settings.Directory}\" lags by {lag.TotalSeconds:F0} s, and the limit is "
            + $"{MaxLag.TotalSeconds:F0} s. Later commands cannot be restored. "
            + (_progress.Failure ?? "Unless a whole state is being copied, check the speed of that storage and the nodes' clocks.")
        : null;

    // Runs outside the actor after its first await, so it changes no field.
    private async Task Check(IActorRef self, Progress progress, CancellationToken stopped)
    {
        try
        {
            var history = await _subject.Identify(stopped).ConfigureAwait(false);

            // A store that does not answer must not keep the actor from stopping.
            if (BackupUrl.IsUrl(_settings.Directory))
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var folder = new ArchiveFolder(_settings.Directory, _subject.Target);
            var head = folder.Newest(history, progress.Head);
            if (head != progress.Head)
                progress = new Progress(head, _clock.MonotonicClock);
            if (head is null || progress.IsOwn || LagOf(progress) > TakeOverIntervals * Interval)
            {
                var segment = new SegmentWriter(folder, history, head, Interval, stopped);
                await _subject.Append(segment, stopped).ConfigureAwait(false);
                progress = new Progress(segment.Written, _clock.MonotonicClock, IsOwn: true);
                if (segment.Gap is { } cause)
                {
                    _log.Warning(
                        "The archive of {0} cannot restore the times between {1} and {2}, because {3}.", _subject.Target.Name,
                        Timestamps.Show(head!.Time), Timestamps.Show(segment.Written!.Time), cause);
                }
            }
        }
        catch (Exception failure)
        {
            progress = progress with { Failure = failure.Message };
        }

        if (!stopped.IsCancellationRequested)
            self.Tell(progress, ActorRefs.NoSender);
    }

    private enum Signal
    {
        CheckDue,
    }

    /// <summary>The newest segment, the time at which this node has found or written it, and the failure of the last check.</summary>
    private sealed record Progress(ArchiveSegment? Head, TimeSpan SeenAt, bool IsOwn = false, string? Failure = null) : ILocalMessage;
}
