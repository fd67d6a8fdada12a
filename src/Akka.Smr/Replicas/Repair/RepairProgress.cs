using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Recovery;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Cleanup;

namespace Akka.Smr.Replicas.Repair;

/// <summary>
/// Completes the repair that a <see cref="CorruptReplica"/> has begun. Ordinary replication brings the data. This component asks the leader
/// to accept a new storage id, reports whom the repair waits for, and finally deletes the corrupt data.
/// </summary>
internal sealed class RepairProgress(IReplicaIncarnation incarnation, MembershipStatus membership, ReplicaSnapshots snapshots)
    : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private IActorRef? _eraser;
    private TimeSpan _askAt;
    private TimeSpan _leaderSeenAt = incarnation.Host.Clock;
    private bool _hasAskedLeader;

    // The index that a standby must copy: the commit index of the first intact replica that has answered.
    private long? _target;

    // The end of a leader's log when it first reported the new storage id alone, and whether it has committed that entry.
    private EntryId? _acceptedAt;
    private bool _isAcceptanceCommitted;

    private RaftReplica Core => incarnation.Core;

    private PeerSurvey Survey => field ??= new(_host);

    private ReplicaTimer Timer => field ??= new(incarnation, Check);

    private bool IsRefilled => Core is { IsRepairing: false, IsInstallingSnapshot: false, Configuration: { } configuration }
        && (_host.Replacement is not { } replacement
            || (replacement.FindIn(configuration.Members.ToArray()) is null && (incarnation.IsCopy
                ? Math.Min(Core.CopiedIndex.Value, Core.DurableIndex.Value) >= _target
                : configuration.Find(incarnation.Self) is not null && IsConfigurationCommitted)));

    // A witness that no commit needs gets no appends, so after a restart only the leader's report tells it what is committed.
    private bool IsConfigurationCommitted => membership.ConfiguredAt <= Core.AppliedIndex
        || (Core.Kind == MemberKind.Witness && _isAcceptanceCommitted && membership.ConfiguredAt <= Core.DurableIndex);

    public override void Register(ComponentRoutes routes)
    {
        routes.On<SurvivorReport>(OnReport, when: _ => _host.IsRefilling);
        routes.From<Erased>(sender => sender.Equals(_eraser), OnErased);
    }

    public override void OnStarted()
    {
        if (_host.IsRefilling)
            Check();
        else
            _host.Health.Storage.EndRepair();
    }

    private void Check()
    {
        _host.IsRefilling &= !IsRefilled;
        if (_host.IsRefilling || (_host.Replacement is not null && _host.Health.MissingEvents > 0))
        {
            Timer.Start(_host.Settings.Raft.HeartbeatInterval);
            if (_host.Clock >= _askAt)
                Ask();
        }
        else if (_host.Replacement is null)
        {
            // A replica that was refilled from the log alone needs a snapshot to make the corrupt one obsolete.
            snapshots.DeleteOlder();
            Finish();
            if (snapshots.Latest is null)
                incarnation.Step(Input.OptionalSnapshotWanted());
        }
        else
        {
            // The eraser deletes files, so it must not run on the dispatcher of the replicas.
            var props = EraserActor.AfterRepair(_host.Settings, SurvivorReports.Of(Core, _host));
            _eraser = _host.Context.ActorOf(props.OnDispatcher(SmrDispatchers.StateMachines));
        }
    }

    private void Ask()
    {
        var leader = Survey.LeaderOf(Core.Group);
        var replaced = _host.Replacement?.FindIn(leader?.Configuration?.Intended.Members ?? []);
        _askAt = _host.Clock + Survey.Interval;
        _leaderSeenAt = leader is null && Core.Leader == Identity.None ? _leaderSeenAt : _host.Clock;
        Describe(
            _host.Clock - _leaderSeenAt > 2 * _host.Settings.Raft.ElectionTimeoutMax ? $"It waits for a leader. {Survey.Remedy}"
            : replaced is not null && MemberNames.AddressOf(replaced) != _host.Address && _host.Settings.Slot is null
                ? $"The group has this member at {MemberNames.AddressOf(replaced)}. Start the node there, or replace the member."
            : replaced is not null && leader!.MayBeClone
                ? "The group has moved, and accepts no new storage while a member is both unlisted and silent. Remove any such member."
            : $"It copies the data of {(leader is null ? "another member" : MemberNames.NameOf(leader.Self))}.");
        Survey.Ask(new RecoveryRequest(_host.Settings.Name, RecoveryStep.Inspect)
        {
            Successor = Core.Group,
            Repairing = _host.MemberEntryOf(incarnation.Self) with { Kind = Core.Kind },
            Replaces = replaced?.Identity.Storage ?? default,
        });
    }

    /// <summary>A slot's successor may continue a repair that a failover has caused, and not a corruption.</summary>
    private void Describe(string state) =>
        _host.Health.Storage.BeginRepair(state, isCorruption: _host.Settings.Slot is not { Losses: > 0 });

    private void OnReport(SurvivorReport report)
    {
        Survey.OnReport(report);
        if (report.Group.Succeeds(Core.Group) && report is { IsLeader: true } && report.Configuration?.Find(incarnation.Self) is null
            && !incarnation.IsCopy)
        {
            // Other replicas learn of a recovery from the answers to their vote requests.
            _host.Me.Tell(new GroupExists(_host.Settings.Name, report.Group, default), _host.Sender);
        }

        if (report is { CanRepair: true, HasData: true } && report.Group == Core.Group)
            _target ??= report.CommitIndex;
        if (!ReferenceEquals(report, Survey.LeaderOf(Core.Group)) || report.Configuration is not { } configuration)
            return;
        var (own, replaced) = (configuration.Find(incarnation.Self), _host.Replacement?.FindIn(configuration.Members.ToArray()));
        membership.OnLeaderReport(isMember: (own ?? replaced) is not null);
        if (own is not null && replaced is null)
        {
            _acceptedAt = _acceptedAt?.Term == report.Last.Term ? _acceptedAt : report.Last;
            _isAcceptanceCommitted |= report.CommitIndex >= _acceptedAt?.Index.Value;
        }

        if (!_hasAskedLeader)
            Ask();
        _hasAskedLeader = true;
    }

    private void OnErased(Erased erased)
    {
        if (erased.Failure is { } failure)
        {
            Describe($"It has all data again, but has not deleted the corrupt data: {failure.TrimEnd('.')}.");
            Timer.Start(_host.Settings.JournalWriteTimeout);
            return;
        }

        _host.Replacement = null;
        Finish();
    }

    private void Finish()
    {
        _host.Health.Storage.EndRepair();
        _host.Announce(LogLevel.InfoLevel, $"member {_host.Settings.NodeName} has repaired its storage.");
    }
}
