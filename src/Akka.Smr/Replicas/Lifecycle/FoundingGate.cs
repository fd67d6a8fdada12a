using Akka.Smr.Protocol.Backups;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>
/// Lets a group or region whose members move between folders bootstrap once, and be restored once from each backup. Only the founder is
/// stopped by the <see cref="FoundingMarker"/>, but every replica that finds no group reports it.
/// </summary>
internal sealed class FoundingGate(ReplicaContext host, Identity identity)
{
    private static readonly TimeSpan ClaimInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(2);

    // The marker also exists when a new node is about to find the running group.
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(10);

    private readonly RestoreTarget _target = RestoreTarget.Of(host.Settings);
    private readonly RestoreAudit _audit = RestoreAudit.Of(host.Context.System);
    private readonly string _self = $"{host.Settings.NodeName} with the storage {identity.Storage}";
    private string? _archivedId;
    private string? _claimObstacle;
    private string? _obstacle;
    private TimeSpan _claimAt;
    private TimeSpan _readAt;
    private TimeSpan _clearAt = host.Clock;

    /// <summary>Creates the marker for this founder. Returns false if it must not bootstrap yet.</summary>
    public bool TryClaim()
    {
        if (!FoundingMarker.IsNeededBy(host.Settings))
            return true;
        if (host.Clock < _claimAt)
            return false;
        _claimAt = host.Clock + ClaimInterval;
        _claimObstacle = Inspect(marker => marker.Claim(_self));
        return _claimObstacle is null;
    }

    /// <summary>Returns the lasting reason why nothing is bootstrapped, with the remedy; null if there is none.</summary>
    public string? FindObstacle()
    {
        if (!FoundingMarker.IsNeededBy(host.Settings))
            return null;

        // A node that has not joined the cluster cannot have found its group.
        var canSearch = host.UpNodes.Count > 0;
        if (canSearch && host.Clock >= _readAt)
        {
            _readAt = host.Clock + ReadInterval;
            _obstacle = Inspect(marker => marker.FindFounder(_self)) ?? _claimObstacle;
        }

        if (_obstacle is null)
            _clearAt = host.Clock;
        return host.Clock >= _clearAt + ReportAfter ? _obstacle : null;
    }

    private string? Inspect(Func<FoundingMarker, string?> findFounder)
    {
        var file = _audit.FileOf(_target);
        var backupId = file.Length == 0 ? null : _archivedId ?? BackupMark.TryOpen(file, _audit.TimeOf(_target))?.Id;
        if (file.Length > 0 && backupId is null)
            return $"The {_target} is not restored, because restore-from = \"{file}\" cannot be read on this node. Correct the setting.";

        // An operator may replace a file. The search in an archive is too costly to repeat.
        _archivedId = _audit.TimeOf(_target) is null ? null : backupId;
        var marker = new FoundingMarker(host.Settings, backupId);
        try
        {
            return FoundingMarker.Permits(findFounder(marker), _self) ? null : DescribeRefusal(marker, file);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return $"The {_target} is not bootstrapped, because its marker in \"{host.Settings.Backup.MarkerDirectory}\" cannot be checked "
                + $"or created: {failure.Message} Give all nodes access to that directory. They keep trying.";
        }
    }

    private string DescribeRefusal(FoundingMarker marker, string restoreFrom)
    {
        var newest = marker.FindNewestBackup(_self);
        var restore = newest is null
            ? "the directory has no scheduled backup, so restore another one with restore-from"
            : $"restore the newest backup: start all nodes with {_target.Section}.restore-from = \"{newest}\"";
        var finding = restoreFrom.Length == 0
            ? $"The {_target} was bootstrapped before, and this node finds no member with its data. It is not started empty."
            : $"The {_target} was already restored from \"{restoreFrom}\", and this node finds no member with its data. It is not restored "
                + "from there again, because that would discard all later commands.";
        return $"{finding} If its members are down or unreachable, bring them back. If their folders are lost, {restore}. "
            + $"To {(restoreFrom.Length == 0 ? "start it empty" : "repeat the restore")} instead, delete \"{marker.Location}\".";
    }
}
