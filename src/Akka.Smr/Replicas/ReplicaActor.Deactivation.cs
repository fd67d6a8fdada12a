using Akka.Smr.Replicas.Copies;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <summary>
/// To a replica: it is no longer a member, and its node continues without it. Its stored data remains until it is erased.
/// </summary>
internal sealed record DeactivateReplica : ILocalMessage
{
    public static DeactivateReplica Instance { get; } = new();
}

/// <summary>To a deactivated replica: it is to become a member again.</summary>
/// <param name="Settings">The completed and validated settings.</param>
internal sealed record ReactivateReplica(GroupSettings Settings) : ILocalMessage;

/// <summary>To a replica: switch the group to decisions when it is the leader; see <see cref="GroupSettings.WantsDecisions"/>.</summary>
internal sealed record RequestDecisions : ILocalMessage;

/// <summary>To a shard's replica: the shard has never been bootstrapped; see <see cref="GroupSettings.AwaitsPlan"/>.</summary>
internal sealed record AllowBootstrap : ILocalMessage;

/// <summary>To a replica: member addresses that are more recent than the list that it started with.</summary>
internal sealed record UpdateMemberAddresses(IReadOnlyList<MemberAddress> Members) : ILocalMessage;

/// <content>
/// Support for replicas that move between nodes. The actor stays alive without an incarnation and refuses all requests. It cannot be
/// stopped and recreated, because Akka.Remote keeps delivering to a stopped actor after another actor has taken its path.
/// </content>
internal sealed partial class ReplicaActor
{
    private bool _isDeactivated;
    private CopyCheck _copyCheck;

    private CopyCheck CreateCopyCheck() => new(
        _host,
        () => Describe(isStopped: _isDeactivated || _host.Health.Fault != ReplicaFault.None),
        StopAsCopy,
        detail => EndIncarnation(ReplicaFault.DiskFault, detail));

    /// <summary>Stops, and reports nothing of the log. Its addresses would lead this node's tools and recoveries to the original.</summary>
    private void StopAsCopy(string detail)
    {
        EndIncarnation(ReplicaFault.CopiedStorage, detail, isPermanent: true);
        (_lastStatus, _lastGroup, _lastLog) = (StatusReports.Empty(_settings), default, null);
        ReportStoredLog(null);
    }

    private void Deactivate()
    {
        ReleaseIncarnation();
        _isDeactivated = true;
        _host.ReportToSite(null);
        _host.Health.Recover();
        _host.Metrics.Dispose();
        _host.Log.Write(_host.RoutineLevel, "Group {0}: member {1} no longer runs on this node.", _settings.Name, _settings.NodeName);
        Become(Stopped);
    }

    private void Reactivate(GroupSettings settings)
    {
        ReleaseIncarnation();
        _host.Metrics.Dispose();
        _settings = settings;
        _host = new ReplicaContext(Context, settings, _host.EffectExecutor);
        _duplicateGroups = new DuplicateGroupDetector(_host, detail => EndIncarnation(ReplicaFault.TwoGroups, detail));
        _copyCheck = CreateCopyCheck();
        (_expected, _change, _isDeactivated) = (null, null, false);

        // The children of the previous incarnation may still be stopping.
        _isBackoffOver = true;
        Become(BackingOff);
        if (_stoppingChildren.Count == 0)
            StartIncarnation();
    }
}
