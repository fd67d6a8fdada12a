using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Disks;
using Akka.Smr.Runtime;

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
        var status = addComponents(StatusReports.Of(incarnation.Core, _host.Settings).WithLag(incarnation)) with
        {
            OriginIndex = incarnation.Forks.LastGap.After,
            RestoreWarning = _host.Health.WarningOf(WarningKinds.Restore),
            ArchiveWarning = _host.Health.WarningOf(WarningKinds.Archive),
            BackupWarning = _host.Health.WarningOf(WarningKinds.Backup),
            LacksSiteLease = _host.LacksSiteLease,
        };
        status = request.ChecksLinks ? status.WithLinks(incarnation, leader) : status;
        var role = incarnation.IsCopy ? RoleNames.Standby : incarnation.Role.ToString();
        _host.Sender.Tell(StatusReports.Report(status, _host.Health, role, leader, isRunning: true), _host.Me);
    }
}
