using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Receipts;

/// <summary>Takes the snapshot of an orderly stop, so that the next version of the code need not replay any command.</summary>
internal sealed class FinalSnapshot(
    IReplicaIncarnation incarnation, ReplicaSnapshots snapshots, ConfirmationGate gate, QueryHandler queries) : ReplicaComponent
{
    // The other members may have stopped first. This limits the wait for their entries, and then the wait for a receipt, in intervals.
    private const int MaxChecks = 5;

    private static readonly AdministrationDone Saved = new(true, false, "", null);

    private readonly ReplicaContext _host = incarnation.Host;

    // Set while the replica catches up, before the snapshot begins.
    private IActorRef? _requester;

    // Set while a leader that has its snapshot stays for one more interval. Its followers may be stopping too, and their snapshots need
    // the entries and the commit index that it holds back for a few milliseconds.
    private IActorRef? _savedFor;
    private bool _isAsking;
    private int _checks;

    private ReplicaTimer CheckTimer => field ??= new(incarnation, Check);

    public override void Register(ComponentRoutes routes)
    {
        routes.On<TakeFinalSnapshot>(_ => Take(_host.Sender));
        routes.On<CaughtUpToStop>(OnCaughtUp);
    }

    public override void Stop()
    {
        _requester?.Tell(new AdministrationDone(false, false, "The replica has stopped.", null), _host.Me);
        _savedFor?.Tell(Saved, _host.Me);
    }

    /// <summary>Handles <see cref="TakeFinalSnapshot"/>.</summary>
    private void Take(IActorRef requester)
    {
        (_requester, _checks) = (requester, 0);
        if (incarnation.IsWitness || _host.Health.Divergence is not null || incarnation.Core.IsAsleep)
            Begin(incarnation.Core.AppliedIndex);
        else
            CatchUp();
        ScheduleCheck();
    }

    /// <summary>Handles the end of an attempt to catch up. It fails while leadership is being transferred.</summary>
    private void OnCaughtUp(CaughtUpToStop result)
    {
        _isAsking = false;
        if (result.Index is not null || IsLogApplied)
            Begin(result.Index ?? incarnation.Core.AppliedIndex);
    }

    /// <summary>Runs periodically until the requester has its reply.</summary>
    private void Check()
    {
        if (_savedFor is { } requester)
        {
            _savedFor = null;
            requester.Tell(Saved, _host.Me);
        }
        else if (_requester is null)
        {
            if (gate.HoldsSnapshot && ++_checks >= MaxChecks)
                snapshots.ReplyToRequesters(new AdministrationDone(false, false, "No receipt has confirmed the latest results.", null));
        }
        else if (++_checks >= MaxChecks || IsLogApplied)
        {
            Begin(incarnation.Core.AppliedIndex);
        }
        else if (!_isAsking)
        {
            CatchUp();
        }

        ScheduleCheck();
    }

    private bool IsLogApplied => incarnation.Core.AppliedIndex == incarnation.Core.LastEntry.Index;

    private bool HasActiveFollowers => incarnation.Core is { Role: RoleKind.Leader, IsAsleep: false, Configuration.Members.Length: > 1 };

    // The callback runs while the core's effects are executed, so it must not start the snapshot itself.
    private void CatchUp()
    {
        _isAsking = true;
        queries.WhenCurrent(index => _host.Me.Tell(new CaughtUpToStop(index), _host.Me));
    }

    private void Begin(LogIndex index)
    {
        if (_requester is not { } requester)
            return;
        (_requester, _checks) = (null, 0);
        if (incarnation.IsWitness || _host.Health.Divergence is not null || !HasCommandsToReplay())
            requester.Tell(Saved, _host.Me);
        else
            snapshots.TakeFor(answer => OnTaken(requester, answer), index, Input.OptionalSnapshotWanted());
    }

    private void OnTaken(IActorRef requester, AdministrationDone answer)
    {
        if (answer.Succeeded && HasActiveFollowers)
        {
            _savedFor = requester;
            ScheduleCheck();
        }
        else
        {
            requester.Tell(answer, _host.Me);
        }
    }

    private void ScheduleCheck()
    {
        if (_requester is not null || _savedFor is not null || snapshots.HasRequesters)
            CheckTimer.Start(ReceiptWriter.Interval);
    }

    private bool HasCommandsToReplay()
    {
        var core = incarnation.Core;
        for (var next = core.SnapshotId.Index.Next; core.Read(next, core.CommitIndex, 1).Span is [var entry]; next = entry.Index.Next)
        {
            if (entry.Kind != EntryKind.Noop && entry.Kind != EntryKind.Configuration && entry.Kind != EntryKind.Receipt
                && entry.Kind != EntryKind.OpenSession && entry.Kind != EntryKind.CloseSession && entry.Kind != EntryKind.FeatureLevel
                && entry.Kind != EntryKind.DecisionsOn && entry.Kind != EntryKind.AllUpgraded)
                return true;
        }

        return false;
    }
}

/// <summary>To a replica, from itself: it has all committed entries up to this index, or null if no leader could tell.</summary>
internal sealed record CaughtUpToStop(LogIndex? Index) : ILocalMessage;
