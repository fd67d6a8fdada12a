using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Node.Backups;

/// <summary>
/// Takes the scheduled backups of a group, a region or the cluster on this node. The directory is its only state, so the schedule survives
/// restarts and nodes that share the directory take each backup once. It runs on the default dispatcher, because it reads the directory.
/// </summary>
internal sealed class BackupScheduler : TimerActor, IDisposable
{
    // No group or region can have this name, so their schedules may use the same directory.
    private const string ClusterName = "_cluster";

    // The delay while another node or schedule has the lock, or the file name of this second.
    private static readonly TimeSpan BusyInterval = TimeSpan.FromSeconds(1);

    // A scheduled backup without a leader would be stale, and would still displace a good one.
    private static readonly BackupOptions Options = new() { RequireLeader = true };

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly CancellationTokenSource _stopped = new();
    private readonly GroupSettings _settings;
    private readonly Func<string, BackupOptions, CancellationToken, Task<BackupInfo>> _backUp;
    private readonly BackupDirectory _directory;
    private readonly BackupMetrics _metrics;
    private readonly IScheduler _clock = Context.System.Scheduler;
    private readonly SiteContext _site = SiteContext.Of(Context.System);
    private readonly ArchiveContext _archives = ArchiveContext.Of(Context.System);
    private readonly IReadOnlyList<string> _except;
    private volatile BackupHealth _health;
    private int _reportedExemptFiles;

    public BackupScheduler(
        GroupSettings settings, IReadOnlyList<string> except, Func<string, BackupOptions, CancellationToken, Task<BackupInfo>> backUp)
    {
        (_settings, _except, _backUp, _health) = (settings, except, backUp, new BackupHealth(settings.Backup, _clock.Now));
        var isRegion = settings.Region.Length > 0;
        var kind = isRegion ? "region" : settings.Name == ClusterName ? "cluster" : "group";
        var writers = new BackupWriters(Context.System, _stopped.Token);
        _directory = new BackupDirectory(settings.Name, isRegion, settings.Backup, _clock, writers);
        _metrics = new BackupMetrics(
            settings.Name, kind, settings.NodeName, settings.Backup.Interval, () => _health.AgeAt(_clock.Now),
            () => IsPrimary && _health.IsFailing);
        NodeWarnings.Of(Context.System).SetSource(RestoreTarget.Of(settings).WarningOwner, WarningKinds.Backup, Warning, except);

        string? Warning() => IsPrimary ? _health.WarningAt(_clock.Now, settings.Name) : null;
    }

    // The delay before the first attempt and after a failure.
    private TimeSpan CheckInterval => new(Math.Min(_settings.Backup.Interval.Ticks, BackupHealth.MaxCheckInterval.Ticks));

    private bool IsPrimary => _site.ViewFor(_settings.Owner).TakesCommands;

    /// <summary>Starts the schedule of a group or region, if its settings name a directory.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="actorName">The name of the actor.</param>
    /// <param name="settings">The settings, with the name of the group or region.</param>
    /// <param name="backUp">Writes a backup to a file.</param>
    /// <param name="except">See <see cref="BackupOptions.Except"/>.</param>
    public static void Start(
        ExtendedActorSystem system, string actorName, GroupSettings settings,
        Func<string, BackupOptions, CancellationToken, Task<BackupInfo>> backUp, IReadOnlyList<string>? except = null)
    {
        except ??= [];
        if (settings.Backup.Directory.Length > 0)
            system.SystemActorOf(Props.Create(() => new BackupScheduler(settings, except, backUp)), actorName);
    }

    /// <summary>Starts the schedule of the whole cluster, if its settings name a directory.</summary>
    public static void StartForCluster(
        ExtendedActorSystem system, ClusterBackupSettings settings, string node,
        Func<string, BackupOptions, CancellationToken, Task<BackupInfo>> backUp)
    {
        Start(
            system, "smr-cluster-backups", new GroupSettings { Name = ClusterName, NodeName = node, Backup = settings.ToSchedule() },
            backUp, settings.Except);
    }

    public void Dispose()
    {
        _metrics.Dispose();
        _stopped.Dispose();
    }

    protected override void PreStart() => _ = Check(Self, _clock.Now, mayBackUp: false, isFirst: true, _stopped.Token);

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
                var isForeign = _archives.IsForeign(RestoreTarget.Of(_settings));
                _ = Check(Self, _clock.Now, mayBackUp: IsPrimary && !isForeign, isFirst: false, _stopped.Token);
                break;
            case Checked result:
                OnChecked(result);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnChecked(Checked result)
    {
        if (result.Failure is { } failure)
        {
            _log.Warning(
                "The scheduled backup of {0} to \"{1}\" failed, and is retried in {2} s: {3}",
                _settings.Name, _settings.Backup.Directory, CheckInterval.TotalSeconds, failure);
        }

        if (result.DeletionFailure is { } cause)
            _log.Warning("The backup of {0} was taken, but older files stay until a later one can delete them: {1}", _settings.Name, cause);

        if (result.ExemptFiles > _reportedExemptFiles)
        {
            _reportedExemptFiles = result.ExemptFiles;
            _log.Warning(
                "\"{0}\" has {1} backups named {2} that are unreadable, or lead to commands, groups or regions that the new backups "
                + "lack. They are never deleted. If the storage of {2} was lost, restore one of them. If another cluster writes "
                + "them, give it its own directory. Otherwise delete them when they are no longer needed.",
                _settings.Backup.Directory, result.ExemptFiles, _settings.Name);
        }

        _health = result.Health;
        var untilDue = result.IsBusy ? BusyInterval : result.Newest + _settings.Backup.Interval - _clock.Now;
        Timers.StartSingleTimer(Signal.CheckDue, untilDue is { Ticks: > 0 } due && due < CheckInterval ? due : CheckInterval);
    }

    // Runs outside the actor after its first await, so it changes no field. Checks do not overlap.
    private async Task Check(IActorRef self, DateTimeOffset now, bool mayBackUp, bool isFirst, CancellationToken stopped)
    {
        // A store that does not answer must not keep the actor from stopping.
        if (BackupUrl.IsUrl(_settings.Backup.Directory))
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var result = new Checked(_health, Newest: null);
        try
        {
            var newest = await _directory.Newest(now, asksLeaders: mayBackUp).ConfigureAwait(false);

            // A store that refuses all its backups is not an empty one. It may still accept a new backup.
            var refusal = newest is null ? _directory.FindRefusal() : null;
            result = new Checked(refusal is null ? result.Health.OnRead(newest) : result.Health.OnFailed(refusal), newest);
            var isDue = !(now - newest < _settings.Backup.Interval);

            // The first attempt is a minute away, and a restart must not hide until then that the due backup cannot be written.
            if (mayBackUp && isDue)
                result = await BackUp(result, now, stopped).ConfigureAwait(false);
            else if (refusal is null && isFirst && isDue)
                await _directory.CheckWritable(IsPrimary).ConfigureAwait(false);
            else if (refusal is null)
                result = result with { Health = result.Health.OnSucceeded() };
        }
        catch (Exception failure)
        {
            result = result with { Health = result.Health.OnFailed(failure), Failure = failure.Message };
        }

        if (!stopped.IsCancellationRequested)
            self.Tell(result, ActorRefs.NoSender);
    }

    private async Task<Checked> BackUp(Checked before, DateTimeOffset now, CancellationToken stopped)
    {
        if (await _directory.BackUpIfDue(now, Write).ConfigureAwait(false) is not var (exempt, undeleted))
            return before with { IsBusy = true };
        try
        {
            if (_archives.HasArchive(RestoreTarget.Of(_settings)))
            {
                var archive = new ArchiveFolder(_settings.Backup.Directory, RestoreTarget.Of(_settings));
                await ArchiveRetention.Apply(archive, _settings.Backup, stopped).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            undeleted = failure.Message;
        }

        return new Checked(before.Health.OnRead(now).OnSucceeded(), now) { ExemptFiles = exempt, DeletionFailure = undeleted };

        async Task Write(string file, IReadOnlyList<string> previous)
        {
            var written = await _backUp(file, Options with { Except = _except, PreviousParts = previous }, stopped).ConfigureAwait(false);
            if (written.Omitted.Except(_except).ToList() is [_, ..] undeployed)
            {
                _log.Warning(
                    "The scheduled backup \"{0}\" leaves out {1}, which too few members run, or which this node cannot reach. That is "
                    + "normal while a rolling update adds or removes a group. Otherwise start it on all its members and here, and take a "
                    + "backup. If it shares calls with a region and was removed permanently, retire it with RetireRegion.",
                    file, string.Join(", ", undeployed));
            }
        }
    }

    private enum Signal
    {
        CheckDue,
    }

    private sealed record Checked(BackupHealth Health, DateTimeOffset? Newest) : ILocalMessage
    {
        public string? Failure { get; init; }

        public string? DeletionFailure { get; init; }

        public int ExemptFiles { get; init; }

        public bool IsBusy { get; init; }
    }
}
