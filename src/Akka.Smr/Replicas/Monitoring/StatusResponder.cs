using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Disks;

namespace Akka.Smr.Replicas.Monitoring;

/// <summary>Reports the status of a running replica, to which each component adds its part.</summary>
internal sealed class StatusResponder(IReplicaIncarnation incarnation, Func<GroupStatus, GroupStatus> addComponents, Scrubber scrubber)
    : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;

    public override void Register(ComponentRoutes routes) => routes.On<GetStatus>(Answer);

    private void Answer(GetStatus request)
    {
        scrubber.OnRequest(request);
        var leader = incarnation.Leader?.LeaderName;
        var (archives, target) = (ArchiveContext.Of(_host.Context.System), RestoreTarget.Of(_host.Settings));
        var status = addComponents(StatusReports.Of(incarnation.Core, _host.Settings).WithLag(incarnation)) with
        {
            OriginIndex = incarnation.Forks.LastGap.After,
            RestoreWarning = RestoreAudit.Of(_host.Context.System).WarningOf(target),
            ArchiveWarning = archives.ArchiveWarnings.Of(target),
            BackupWarning = archives.BackupWarnings.Of(target),
            LacksSiteLease = _host.LacksSiteLease,
        };
        status = request.ChecksLinks ? status.WithLinks(incarnation, leader) : status;
        var role = incarnation.IsCopy ? RoleNames.Standby : incarnation.Role.ToString();
        _host.Sender.Tell(StatusReports.Report(status, _host.Health, role, leader, isRunning: true), _host.Me);
    }
}
