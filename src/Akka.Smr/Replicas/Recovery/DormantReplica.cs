using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Replicas.Recovery;

/// <summary>
/// A replica that has read its journal and runs no Raft core: it is fenced or superseded, or is founding a group from a backup. Each change
/// of its state is one journal record, so a crash leaves it either before or after the change. After a record that moves the storage to
/// another group, the replica restarts from that record.
/// </summary>
/// <param name="host">The state that outlives the incarnation.</param>
/// <param name="stored">What the journal holds.</param>
/// <param name="stateMachine">Creates the state machine.</param>
/// <param name="onWritten">Called when a record is durable, with true if it has moved the storage to another group.</param>
/// <param name="fail">Called with a fault that requires a restart.</param>
internal sealed class DormantReplica(
    ReplicaContext host, StartupResult stored, Props stateMachine, Action<bool> onWritten, Action<ReplicaFault, string> fail)
{
    private SurvivorReport _report = SurvivorReports.Of(stored, host);
    private long _lastRecord = stored.State.LastRecord;
    private WriteRecord? _writing;
    private IActorRef? _builder;
    private ulong _attempt;
    private string? _failure;
    private string? _keptBecause;

    public bool IsWriting => _writing is not null;

    public bool IsBuilding => _builder is not null;

    /// <summary>The stored log and tables. The builder has the tables open while it runs.</summary>
    public LocalLog Log => IsBuilding
        ? LocalLog.Of(stored.Group, stored.State) with { HasUnreadTables = true }
        : field ??= DiscardFacts.LogOf(host, stored);

    public SurvivorReport Report => _report with
    {
        Stage = IsWriting ? SurvivorStage.Starting
            : IsBuilding ? SurvivorStage.Founding
            : _failure is null ? SurvivorStage.Fenced
            : SurvivorStage.FoundingFailed,
        Fault = _failure,
    };

    /// <summary>True if no operator adds this replica to its successor, because a region or <c>follow-cluster</c> does.</summary>
    public bool IsAddedAutomatically => host.Settings.Region.Length > 0 || host.Settings.FollowMode == FollowMode.Moves;

    /// <summary>The name of the current stage, for status reports.</summary>
    public string Stage => _report.RecoveryFence.IsSet && !IsBuilding ? RoleNames.Stopped : RoleNames.Founding;

    /// <summary>Reports the stored fence as the replica's fault.</summary>
    public void ReportFence()
    {
        var (group, fence) = (_report.Group, _report.RecoveryFence);
        if (fence.IsSuperseded)
        {
            host.Health.Report(
                ReplicaFault.Superseded,
                $"The group was recovered without this member, and continues as {group with { Epoch = fence.Epoch }}. This replica keeps "
                + $"the data of {group} up to index {_report.Last.Index}, which may include commands that the successor lacks. "
                + DescribeRemedy());
        }
        else if (fence.IsSet)
        {
            host.Health.Report(
                ReplicaFault.Fenced,
                "This replica has stopped for a recovery of its group. If the recovery was interrupted, inspect the survivors and recover "
                + "again.",
                isRunning: true);
        }
    }

    /// <summary>Adds the reason why the log is kept to the replica's fault.</summary>
    public void Explain(string reason)
    {
        _keptBecause = reason;
        ReportFence();
    }

    public void Write(StorageChange change)
    {
        if (change.Kind == StorageChangeKind.Join)
        {
            host.Log.Info("Group {0}: member {1} joins the successor {2}.", host.Settings.Name, host.Settings.NodeName, change.Successor);
            Write(change.Successor, default, snapshot: null, fence: default);
        }
        else
        {
            Write(stored.Group, stored.State.HardState, _lastRecord == 0 ? stored.State.Snapshot : null, change.RecoveryFence);
        }
    }

    /// <summary>Starts to found the successor, if this replica is fenced for it and has not failed in this attempt.</summary>
    public void Found(RecoveryRequest request)
    {
        if (IsWriting || IsBuilding || (_failure is not null && request.Attempt == _attempt)
            || _report.RecoveryFence != new RecoveryFence(request.Successor.Epoch, request.Round) || request.Round == 0
            || !request.Successor.Succeeds(stored.Group) || request.Configuration?.Find(stored.Self) is not { IsWitness: false })
            return;
        _attempt = request.Attempt;
        var isPromotion = host.Site.Role == SiteRole.Promoting;
        var isCopy = DiscardFacts.IsCopy(host, stored.Self, _report.Configuration);
        Build(new FoundingOrder(request.Successor, request.Configuration, request.Revision)
        {
            Survivor = (stored.Group, stored.State),
            UpTo = request.UpTo,
            PromotedSite = isPromotion && isCopy ? host.SiteSettings.Name : "",

            // Trimming the missing events would also trim all older ones, and the other site may return with them.
            KeepsMissingEvents = request.KeepsMissingEvents || isPromotion,
        });
    }

    public void Build(FoundingOrder order)
    {
        // The builder reads files, so it must not run on the dispatcher of the replicas.
        var props = SuccessorBuilder.Props(host.Settings, stateMachine, stored.Self, order).OnDispatcher(SmrDispatchers.StateMachines);
        (_builder, _failure) = (host.Context.Watch(host.Context.ActorOf(props)), null);
    }

    /// <summary>Handles a message from the journal or the builder. Returns false for any other message.</summary>
    public bool Receive(object message)
    {
        switch (message)
        {
            case RecordWritten written when host.Sender.Equals(stored.Journal) && _writing?.Record.Number == written.Number:
                OnWritten(_writing);
                return true;
            case Signal.WriteOverdue when IsWriting:
                fail(ReplicaFault.DiskFault, $"The journal has not answered for {host.Settings.JournalWriteTimeout.TotalSeconds} s.");
                return true;
            case JournalFailed failed when host.Sender.Equals(stored.Journal):
                fail(failed.Fault, failed.Detail);
                return true;
            case JournalCorrupt corrupt when host.Sender.Equals(stored.Journal):
                fail(ReplicaFault.StorageDamaged, corrupt.Detail);
                return true;
            case SuccessorBuilt built when host.Sender.Equals(_builder):
                _builder = null;
                Write(built.Snapshot.Group, new HardState(built.Snapshot.Id.Term, default), built.Snapshot, fence: default);
                return true;
            case SuccessorNotBuilt failed when host.Sender.Equals(_builder):
                OnNotBuilt(failed.Reason);
                return true;
            case Terminated ended when ended.ActorRef.Equals(_builder):
                OnNotBuilt("An internal error has occurred; see the log.");
                return true;
            default:
                return false;
        }
    }

    private string DescribeRemedy()
    {
        var conflict = stored.State.Conflict is { } evidence ? $" It had stopped with {ReplicaFault.TwoHistories}: {evidence}" : "";
        if (host.Site.Role == SiteRole.Standby)
        {
            return _keptBecause is null
                ? $"It waits for the primary, to compare their logs.{conflict}"
                : $"{_keptBecause} Copy its storage if you need that data. Then call SiteClient.Rejoin, which discards it.{conflict}";
        }

        var comparison = IsAddedAutomatically ? "It asks the successor's leader, and" : "Add it as a member again. It then";
        var outlook = _keptBecause ?? $"{comparison} drops that data if the successor has all of it.";
        var call = host.Settings.Region.Length == 0
            ? $"SmrClient.DiscardSupersededReplica with {host.Address}"
            : $"RegionClient.DiscardSupersededReplicas with {host.Settings.NodeName}, for all the region's groups on this node";
        return $"{outlook} To give that data up, copy its storage if you need it, and call {call}.{conflict}";
    }

    private void Write(GroupId group, HardState hard, SnapshotMeta? snapshot, RecoveryFence fence)
    {
        _writing = new WriteRecord(group, new StorageRecord(_lastRecord + 1, hard, snapshot, null, default))
        {
            RecoveryFence = fence,
            MayBeClone = host.MayBeClone,
        };
        stored.Recorder.Tell(_writing, host.Me);
        host.Timers.StartSingleTimer(Signal.WriteOverdue, host.Settings.JournalWriteTimeout);
    }

    private void OnWritten(WriteRecord written)
    {
        (_writing, _lastRecord, _failure) = (null, written.Record.Number, null);
        host.Acknowledged = host.Acknowledged with { Number = _lastRecord };
        if (written is { RecoveryFence.IsSet: false, Record.Snapshot: { } founding })
        {
            host.Log.Info(
                "Group {0} was founded as {1} from {2}, and continues at index {3}.", host.Settings.Name, founding.Group,
                stored.Restore is null ? $"the log of {host.Settings.NodeName} up to {_report.Last}" : $"\"{host.Settings.RestoreFrom}\"",
                founding.Id.Index);
        }

        _report = _report with { RecoveryFence = written.RecoveryFence };
        ReportFence();
        onWritten(!written.RecoveryFence.IsSet);
    }

    private void OnNotBuilt(string reason)
    {
        (_builder, _failure) = (null, reason);
        if (stored.Restore is null)
            host.Log.Error("Group {0} can't be recovered from the log of {1}: {2}", host.Settings.Name, host.Settings.NodeName, reason);
        else
            fail(ReplicaFault.RestoreFailed, $"The group can't be restored from \"{host.Settings.RestoreFrom}\": {reason}");
    }

    private enum Signal
    {
        WriteOverdue,
    }
}
