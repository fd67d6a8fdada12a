using Akka.Event;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Membership;

/// <summary>Checks that the restore settings of a starting replica take effect, and reports those that do not.</summary>
internal sealed class RestoreCheck(ReplicaContext host)
{
    private readonly RestoreAudit _audit = RestoreAudit.Of(host.Context.System);
    private readonly RestoreTarget _target = RestoreTarget.Of(host.Settings);
    private readonly TimeSpan _startedAt = host.Clock;

    /// <summary>Returns the difference between the founder's restore and one that a member expects; null for none.</summary>
    public static string? Disagreement(BootstrapHello founder, IEnumerable<BootstrapHello> members) => members.Select(member =>
    {
        var (own, other) = (MemberNames.NameOf(founder.Self), MemberNames.NameOf(member.Self));
        if (member.RestoreAtTime.Length > 0 && member.RestoreAtTime != founder.RestoreAtTime)
        {
            return $"{other} has restore-at = {member.RestoreAtTime}, but {own}, which restores the group, has "
                + $"{(founder.RestoreAtTime.Length > 0 ? founder.RestoreAtTime : "no time")}. Set the same restore-at on all members.";
        }

        return member.BackupId.Length > 0 && founder.BackupId.Length > 0 && member.BackupId != founder.BackupId
            ? $"restore-from names the backup {member.BackupId} on {other}, but {founder.BackupId} on {own}. Give all members a copy of "
                + "the same file."
            : Differs("restore-at", member.RestoreAt, founder.RestoreAt)
                ?? Differs("restore-revision", member.RestoreRevision, founder.RestoreRevision);

        string? Differs(string key, long expected, long used) => expected != 0 && expected != used
            ? $"{other} has {key} = {expected}, but {own}, which restores the group, has {used}. Set the same {key} on all members."
            : null;
    }).FirstOrDefault(static difference => difference is not null);

    /// <summary>Returns the setting that forbids a bootstrap, with the remedy; null if there is none. A region checks its own.</summary>
    public string? FindObstacle() => _target.IsRegion ? null
        : host.Settings.RestoreFrom is { Length: > 0 } file ? _audit.ObstacleToInheritedFile(_target, file)
        : _audit.ObstacleFor(_target, host.Settings);

    /// <summary>Called while a replica with empty storage looks for its group at the primary site.</summary>
    public void OnAskingPrimary()
    {
        if (host.Settings.IsShard)
            return;
        _audit.OnEmptyAtStart(_target);
        if (host.Site.Role == SiteRole.Standby && host.Health.Fault == ReplicaFault.None && _audit.FileOf(_target) is { Length: > 0 } file
            && host.Clock - _startedAt > host.SiteSettings.Timeout)
            host.Health.Report(ReplicaFault.RestoreFailed, AtStandby(file, "it has not found the data there"), isRunning: true);
    }

    /// <summary>
    /// Reports a fault and returns true if a standby with empty storage would copy another state than the backup that it is to restore. A
    /// node that only gets another shard of a region that it already has is not empty.
    /// </summary>
    public bool RefusesToCopy(GroupId group)
    {
        if ((_target.IsRegion && !host.Settings.IsShard) || !_audit.WasEmptyAtStart(_target)
            || _audit.FileOf(_target) is not { Length: > 0 } file
            || BackupMark.MayBeSource(file, _audit.TimeOf(_target), host.Settings.Name, group) != false)
            return false;
        host.Health.Report(ReplicaFault.RestoreFailed, AtStandby(file, "the primary was not restored from that backup"));
        return true;
    }

    /// <summary>Warns if the group exists and was not restored from the file. A file that is gone may have been the source.</summary>
    public void WarnIfIgnored(GroupId group)
    {
        var (name, file, time) = (host.Settings.Name, host.Settings.RestoreFrom, host.Settings.RestoreAtTime);
        if (file.Length == 0)
            return;
        var warning = GroupEpochs.RestoreCount(group.Epoch) > 0 && BackupMark.MayBeSource(file, time, name, group) != false
            ? null
            : $"restore-from = \"{file}\" is ignored, because the group already exists as {group} and was not restored from that "
                + "backup. To restore, stop all members and start them with empty storage and this setting. Otherwise remove the setting.";
        if (!_target.IsRegion)
            NodeWarnings.Of(host.Context.System).Set(_target.WarningOwner, WarningKinds.Restore, warning);
        if (warning is not null)
            host.Log.Warning("Group {0}: {1}", name, warning);
    }

    private string AtStandby(string file, string cause) =>
        $"restore-from = \"{file}\" has no effect on the {_target}: the site {host.SiteSettings.Name} is the standby and only copies "
        + $"from {host.SiteSettings.OtherName}, and {cause}. To follow, remove the setting. To restore, use the primary site, or "
        + "start this site without akka.smr.site.";
}
