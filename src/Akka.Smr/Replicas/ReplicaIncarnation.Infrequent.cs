using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Replicas.Backups;
using Akka.Smr.Replicas.HistoricalQueries;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Watchdog;

namespace Akka.Smr.Replicas;

// Dispatches the messages that are not on the path of a command or query.
internal sealed partial class ReplicaIncarnation
{
    private ReplicaPurge Purge { get; }

    private void OnInfrequentMessage(object message)
    {
        switch (message)
        {
            case SnapshotChunk or SnapshotChunkReceived:
                Snapshots.OnTransferMessage((ISmrMessage)message);
                break;
            case ReadEvents request:
                Feed.Read(request);
                break;
            case AwaitIndex request:
                Requests.Queries.Progress.OnRequest(request);
                break;
            case ReplicaSignals.IndexWaitExpired waited:
                Requests.Queries.Progress.OnWaitExpired(waited.ReplyTo, waited.Request);
                break;
            case ReplicaSignals.TrimFeed:
                Feed.Trim();
                break;
            case GetStatus request:
                var status = StatusReports.Of(Core, Host.Settings).WithLag(this) with
                {
                    StateMachineVersion = Versions.ActiveVersion,
                    OriginIndex = IndexGap.After,
                    RestoreWarning = RestoreAudit.Of(Host.Context.System).WarningOf(RestoreTarget.Of(Host.Settings)),
                    IsCountingEvents = Feed.IsCounting,
                    ReplicatesDecisions = Requests.Switch.IsOn,
                    HandlerChangeWarning = Requests.Switch.Warning,
                    LeaderZoneWarning = LeaderZone.Warning,
                    FormatWarning = CommandKinds.DescribeWaitForStandby(this),
                };
                status = request.ChecksLinks ? status.WithLinks(this, Leader?.LeaderName) : status;
                var role = IsCopy ? StandbyRole : Role.ToString();
                Host.Sender.Tell(StatusReports.Report(status, Host.Health, role, Leader?.LeaderName, isRunning: true), Host.Me);
                break;
            case DescribeGroup request when IsOurs(request.Group):
                Host.Sender.Tell(Describe(), Host.Me);
                break;
            case DemandSnapshot { PurgeUpTo: { } index }:
                Purge.Start(index);
                break;
            case DemandSnapshot:
                Snapshots.OnSnapshotRequested();
                break;
            case GetDigest when IsWitness:
                Host.Sender.Tell(
                    new AdministrationDone(false, false, $"{Host.Settings.NodeName} is a witness: it has no state.", null), Host.Me);
                break;
            case GetDigest:
                Machine.Tell(new ComputeDigest(Host.Sender), Host.Me);
                break;
            case GetLog request:
                AdminRequests.DescribeLog(request);
                break;
            case PastQuery request:
                HistoricalQueries.OnQuery(request);
                break;
            case HistoricalQueryAnswered answer when HistoricalQueries.IsFrom(Host.Sender):
                StuckHandlers.OnHistoricalEnded();
                HistoricalQueries.OnAnswered(answer);
                break;
            case HandlerStuck stuck when HistoricalQueries.IsFrom(Host.Sender):
                StuckHandlers.OnHistoricalStuck(stuck);
                break;
            case HandlerReturned when HistoricalQueries.IsFrom(Host.Sender):
                StuckHandlers.OnHistoricalEnded();
                break;
            case DigestReport report:
                Digests.OnDigestReport(report);
                break;
            case CheckCommandSupport request:
                Requests.Admission.OnCheckRequest(request);
                break;
            case CommandSupportResponse answer:
                Requests.Admission.OnCheckResponse(answer);
                break;
            case GetSupportedVersion request:
                Versions.Answer(request);
                break;
            case SupportedVersionResponse answer:
                Versions.OnVersionReport(answer);
                break;
            case ReadBackup request:
                Backups.Read(request);
                break;
            case BackupPins.Expired expired:
                Backups.OnExpired(expired);
                break;
            case BackupPauses.Pause pause:
                Backups.OnExpired(pause);
                break;
            case ReplicaSignals.ContinueRestore:
                Restoring.ProposeNextPart();
                break;
            case ReplicaSignals.CheckDecisionSwitch:
                Requests.Switch.Check();
                break;
            case ReplicaSignals.RestartStuckMachine restart:
                StuckHandlers.Restart(restart.Description);
                break;
            case ReplicaSignals.CheckVersions:
                Versions.CheckForUpgrade();
                Requests.Admission.ProposeAgain();
                break;
            case GetIdentity request when IsOurs(request.GroupName):
                Host.Sender.Tell(Membership.CreateHello(), Host.Me);
                break;
            case GroupExists exists when IsOurs(exists.GroupName) && exists.Group == Core.Group:
                Membership.OnGroupExists(exists);
                break;
            case QuiescedLeaderLost gone:
                LeaderFailureDetector.OnQuiescedLeaderLost(gone.Term);
                break;
            case ReplicaSignals.CheckLeaderContact:
                Membership.CheckLeaderContact();
                break;
            case ReplicaSignals.CorrectAddresses:
                MemberChanges.CorrectAddresses();
                break;
            case ReplicaSignals.AgreeOnSessions:
                MemberChanges.AgreeOnSessions();
                break;
            case WatchLeaders:
                Host.Replies.SubscribeLocalProxy(Host.Sender, Leader);
                break;
            default:
                if (!TryHandleReceiptMessage(message) && !TryHandleZoneMessage(message) && !TryHandleSiteMessage(message)
                    && !Tables.Receive(message))
                    _unhandled(message);
                break;
        }
    }

    /// <summary>Describes the group for proxies.</summary>
    private GroupDescription Describe()
    {
        // Use the observed addresses, which may not be in the configuration yet.
        var members = Core.Configuration is { } configuration ? configuration.Members.ToArray() : [];
        var addresses = IsCopy
            ? [.. Host.SiteMembers.Select(static member => member.Address)]
            : members.Select(member => member.Identity == Self ? Host.Address : Host.Peers.AddressForProxies(member.Identity))
                .OfType<string>().ToList();
        return new GroupDescription(
            Host.Settings.Name, Versions.IsCatchingUp ? [] : _handled, addresses, Leader?.Leader, Host.Settings.MaxCommandBytes)
        {
            // Standby sites and replicated session limits both require members that read the second format.
            PayloadFormat = IsCopy || Core.Configuration?.Sessions is not null ? PayloadFormatVersion.Second : Host.Replies.FormatVersion,
            WindowCommands = Core.Configuration?.Sessions?.WindowCommands ?? 0,
            Zone = ReportZone(),
            Region = Host.Settings.Region,
        };
    }
}
