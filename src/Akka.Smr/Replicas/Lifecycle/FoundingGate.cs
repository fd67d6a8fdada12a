using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>
/// Keeps a group or region with a <see cref="FoundingMarker"/> from starting empty. If its members move between folders, it is also
/// restored only once from each backup. The gate never keeps a replica from joining its group, and never waits for the directory.
/// </summary>
/// <remarks>
/// If the cluster chooses the members, the founder creates the marker first, which also excludes the founder of another partition. Listed
/// members have only one founder, and may each have their own directory, so each of them takes part only if it finds no marker.
/// </remarks>
internal sealed class FoundingGate(ReplicaContext host, Identity identity)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);

    // The marker also exists when a new node is about to find the running group.
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(10);

    private readonly RestoreTarget _target = RestoreTarget.Of(host.Settings);
    private readonly RestoreAudit _audit = RestoreAudit.Of(host.Context.System);
    private readonly string _self = $"{host.Settings.NodeName} with the storage {identity.Storage}";
    private readonly RepeatedCheck _permission = new();
    private readonly RepeatedCheck _report = new();
    private string? _archivedId;
    private TimeSpan? _reportAt;

    private bool MovesMembers => host.Settings.FollowMode == FollowMode.Moves;

    private bool IsClaimed => MovesMembers || host.Settings.BootstrapExpect > 0;

    private string RestoreFrom => _audit.FileOf(_target);

    private bool Applies =>
        FoundingMarker.IsNeededBy(host.Settings) && (MovesMembers || (RestoreFrom.Length == 0 && !_audit.IsExemptFromRestore(_target)));

    /// <summary>Returns false if this member must not offer to take part in an empty start yet.</summary>
    public bool MayOffer() => !Applies || IsClaimed || IsPermitted(static marker => marker.FindFounder());

    /// <summary>Checks or creates the marker for this founder. Returns false if it must not bootstrap yet.</summary>
    public bool TryClaim() => !Applies || IsPermitted(marker => IsClaimed ? marker.Claim(_self) : marker.FindFounder());

    /// <summary>Returns the lasting reason why nothing is bootstrapped, with the remedy; null if there is none.</summary>
    /// <param name="step">The replica's current step.</param>
    /// <param name="areAllEmpty">True if all expected members have answered that they have no group.</param>
    public string? FindObstacle(StartupStep step, bool areAllEmpty)
    {
        var wouldBootstrap = MovesMembers || step is StartupStep.Bootstrap or StartupStep.WaitForCluster or StartupStep.WaitForMembers;

        // A node that has not joined the cluster cannot have found its group.
        var canSearch = !IsClaimed || host.UpNodes.Count > 0;
        if (!Applies || !wouldBootstrap || !canSearch)
            return null;
        _reportAt ??= host.Clock + ReportAfter;
        var isCertain = areAllEmpty && _permission.Obstacle is not null;
        if (host.Clock < _reportAt && !isCertain)
            return null;
        _report.Continue(host.Clock, ReportInterval, () => Inspect(static marker => marker.FindFounder(), DescribeRefusal));
        return _report.Obstacle is { } refusal ? refusal
            : _permission.Obstacle is { Length: > 0 } failure ? failure
            : _report.HasEnded || host.Clock < _reportAt + ReportAfter ? null
            : DescribeFailure("It does not answer.");
    }

    // The refusal has no text here, because the search for the newest backup is costly.
    private bool IsPermitted(Func<FoundingMarker, string?> findFounder)
    {
        if (!_permission.IsClear)
            _permission.Continue(host.Clock, CheckInterval, () => Inspect(findFounder, static _ => ""));
        return _permission.IsClear;
    }

    private Task<string?> Inspect(Func<FoundingMarker, string?> findFounder, Func<FoundingMarker, string> describe)
    {
        var file = RestoreFrom;
        var backupId = file.Length == 0 ? null : _archivedId ?? BackupMark.TryOpen(file, _audit.TimeOf(_target))?.Id;
        if (file.Length > 0 && backupId is null)
        {
            return Task.FromResult<string?>(
                $"The {_target} is not restored, because restore-from = \"{file}\" cannot be read on this node. Correct the setting.");
        }

        // An operator may replace a file. The search in an archive is too costly to repeat.
        _archivedId = _audit.TimeOf(_target) is null ? null : backupId;
        var marker = new FoundingMarker(host.Settings, host.LocalSite, backupId);
        return marker.InBackground(host.Context.System, () =>
        {
            try
            {
                return FoundingMarker.Permits(findFounder(marker), _self) ? null : describe(marker);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                return DescribeFailure(failure.Message);
            }
        });
    }

    private string DescribeFailure(string cause) =>
        $"The {_target} is not bootstrapped, because its marker in \"{host.Settings.Backup.MarkerDirectory}\" cannot be checked or "
        + $"created: {cause} Give all nodes access to that directory. They keep trying.";

    private string DescribeRefusal(FoundingMarker marker)
    {
        var isEmptyStart = RestoreFrom.Length == 0;
        var finding = isEmptyStart
            ? $"The {_target} was bootstrapped before, and this node finds no member with its data. It is not started empty."
            : $"The {_target} was already restored from \"{RestoreFrom}\", and this node finds no member with its data. It is not restored "
                + "from there again, because that would discard all later commands.";
        return $"{finding} If its storage still exists, start its members on it: check their volumes, their connection strings, and the "
            + $"working directory of a relative folder. If it is lost, {DescribeRestore()}. "
            + $"To {(isEmptyStart ? "start it empty" : "repeat the restore")} instead, delete \"{marker.Location}\".";
    }

    private string DescribeRestore()
    {
        if (NewestState.Find(host.Settings.Backup.MarkerDirectory, _target) is not { } newest)
            return "restore a backup with restore-from, although this directory has no scheduled one";

        // One setting restores all groups and regions of a cluster's file, unless their own sections name another.
        var section = newest.Manifest.Region == BackupManifest.Cluster && RestoreFrom.Length == 0 ? "akka.smr.group" : _target.Section;
        var time = Timestamps.Show(new DateTimeOffset(newest.Manifest.UtcTicks, TimeSpan.Zero));
        var loss = newest.IsFinal ? "" : ". That file is not from an orderly stop, so it may lack the last acknowledged commands";
        return $"continue from its state of {time}: start all nodes with {section}.restore-from = \"{newest.Location}\". Its timers and "
            + $"effects then wait for smr resume{loss}";
    }

    /// <summary>A check that runs in the background, and whose result the replica collects in a later round.</summary>
    private sealed class RepeatedCheck
    {
        private Task<string?>? _running;
        private TimeSpan _dueAt;

        public bool HasEnded { get; private set; }

        /// <summary>The result of the last check that has ended.</summary>
        public string? Obstacle { get; private set; }

        public bool IsClear => HasEnded && Obstacle is null;

        public void Continue(TimeSpan now, TimeSpan interval, Func<Task<string?>> start)
        {
            if (_running is null && now >= _dueAt)
                _running = start();
            if (_running is not { IsCompleted: true })
                return;
            Obstacle = _running.GetAwaiter().GetResult();
            HasEnded = true;
            _running = null;
            _dueAt = now + interval;
        }
    }
}
