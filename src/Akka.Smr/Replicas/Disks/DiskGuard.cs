using Akka.Event;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Leadership;
using Akka.Smr.Replicas.Receipts;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Disks;

namespace Akka.Smr.Replicas.Disks;

/// <summary>
/// Acts on the <see cref="DiskHealth"/>. A leader hands over to a member with better storage, and refuses commands unless it and a quorum
/// have space. Commands and the journal's writes drive the checks, so with healthy disks there is no timer and no message.
/// </summary>
internal sealed class DiskGuard(
    IReplicaIncarnation incarnation,
    JournalWriter writer,
    ReplicaSnapshots snapshots,
    CommandHandler requests,
    NextLeaderSurvey nextLeaders,
    TransferGate gate) : ReplicaComponent
{
    private const int MaxDoublings = 6;
    private const int SnapshotBytesPerSecond = 8 << 20;
    private static readonly TimeSpan SnapshotPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HandoverPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SnapshotDeletionTime = TimeSpan.FromSeconds(5);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly DiskHealth _disk = incarnation.Host.Health.Storage.Disk;
    private readonly FullMembers _fullMembers = new(incarnation);
    private TimeSpan _checkAt;
    private TimeSpan _handoverAt;
    private int _handovers;
    private int _impairment;

    private RaftReplica Core => incarnation.Core;

    private bool IsLeader => incarnation is { Role: RoleKind.Leader, HasEnded: false };

    private bool IsFull => _disk.Condition == SmrDiskCondition.Full;

    private Member[] Members => Core.Configuration?.Members.ToArray() ?? [];

    private ReplicaTimer Timer => field ??= new(incarnation, Check);

    private ReplicaTimer SnapshotTimer => field ??= new(incarnation, FreeSpace);

    public override void OnStarted()
    {
        writer.Written += OnWritten;
        requests.Admission.Capacity.RefreshDisk = BeforeCommands;
        nextLeaders.StatusReceived += OnStatus;
    }

    public override void OnLeaderReady() => Check();

    public override void OnLeadershipLost()
    {
        _fullMembers.Clear();
        requests.Admission.Capacity.FullDisk = null;
    }

    /// <summary>An idle leader learns of a bad disk when its health is observed.</summary>
    public override GroupStatus AddStatus(GroupStatus status)
    {
        Refresh();
        if (IsLeader && _host.Health.Storage.Impairment > 0)
            Timer.Post();
        return status;
    }

    public void Check()
    {
        Refresh();
        if (_host.Health.Storage.Impairment is var impairment && impairment != _impairment)
            OnImpairmentChanged(impairment);
        if (IsFull && !SnapshotTimer.IsActive)
            FreeSpace();
        _fullMembers.ExchangeReports(IsFull);
        if (!IsLeader)
            return;
        UpdateRefusal();
        if (impairment > 0 && _host.Clock >= _handoverAt)
            HandOver();
    }

    private void Refresh()
    {
        _disk.SnapshotBytes = incarnation.IsWitness ? 0 : Core.SnapshotBytes;
        if (snapshots.IsTaking)
            _disk.UsesReserveUntil = _host.Clock + SnapshotDeletionTime;
        _disk.Refresh();
    }

    /// <summary>Another program may have filled the volume since the last write.</summary>
    private void BeforeCommands()
    {
        if (_host.Clock < _checkAt || requests.Admission.Capacity.FullDisk is not null)
            return;
        Refresh();
        if (!IsFull)
            return;
        UpdateRefusal();
        Timer.Post();
    }

    private void OnWritten(TimeSpan duration)
    {
        var now = _host.Clock;
        if (_disk.Writes.Record(duration, now) && !incarnation.IsCopy && !incarnation.IsWitness)
            Ask(Members.Where(member => member.Identity != incarnation.Self));
        if (now < _checkAt)
            return;
        _checkAt = now + Volumes.Interval;
        Check();
    }

    private void OnImpairmentChanged(int impairment)
    {
        _impairment = impairment;
        if (IsFull || _host.Clock > _handoverAt + Backoff.Doubled(HandoverPause, MaxDoublings))
            (_handovers, _handoverAt) = (0, TimeSpan.Zero);
    }

    /// <summary>Takes snapshots while the disk is full. They trim the journal, and release what commands have deleted.</summary>
    private void FreeSpace()
    {
        Refresh();
        if (!IsFull)
            return;
        SnapshotTimer.Start(SnapshotPause + TimeSpan.FromSeconds(_disk.SnapshotBytes / SnapshotBytesPerSecond));
        if (_disk.Space!.Free > _disk.SnapshotBytes && snapshots.Latest?.Id.Index != Core.AppliedIndex)
            incarnation.Step(Input.OptionalSnapshotWanted());
    }

    private void Ask(IEnumerable<Member> members)
    {
        foreach (var member in members)
            _host.Peers.Tell(member.Identity, GetStatus.Instance, _host.Me);
    }

    private void OnStatus(GroupStatus status)
    {
        // A witness writes less than other members.
        if (status.Storage is { } storage && status.Members.Any(member => member.Name == status.Node && !member.IsWitness()))
            _disk.Writes.Compare(storage.WriteTime, _host.Clock);
        if (!IsLeader)
            return;
        _fullMembers.Record(status.Node, status.Storage is { Disk: SmrDiskCondition.Full } full ? full.DiskWarning : null);
        UpdateRefusal();
    }

    private void UpdateRefusal()
    {
        var cause = IsFull ? _disk.Warning : _fullMembers.FindNeeded();
        if ((cause is null) != (requests.Admission.Capacity.FullDisk is null))
        {
            _host.Announce(
                cause is null ? LogLevel.InfoLevel : LogLevel.WarningLevel,
                cause is null ? "commands are accepted again." : "commands are refused, because a disk is full.",
                cause ?? "");
        }

        requests.Admission.Capacity.FullDisk = cause is null ? null : $"The group rejects commands, because a disk is full. {cause}";

        // No writes drive the checks while commands are refused.
        if (cause is not null && !Timer.IsActive)
            Timer.Start(FullMembers.ReportInterval);
    }

    /// <summary>The pause doubles after each transfer, in case an operator, an election or an older member undoes it.</summary>
    private void HandOver()
    {
        _handoverAt = _host.Clock + HandoverPause;
        nextLeaders.Find("", isOnlyChoice: false, needsBetterStorage: true, onFound: nextLeader =>
        {
            if (nextLeader is null || !IsLeader || requests.Decisions.IsUnresponsive || _host.Acceptance is not null)
                return;
            _handoverAt = _host.Clock + Backoff.Doubled(HandoverPause, IsFull ? 0 : Math.Min(++_handovers, MaxDoublings));
            _host.Announce(LogLevel.InfoLevel, $"leadership moves to {nextLeader}, because of the storage of {_host.Settings.NodeName}.");
            gate.WhenRecorded(() => incarnation.Step(Input.TransferRequested(incarnation.NextNumber(), MemberNames.IdOf(nextLeader))));
        });
    }
}
