using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>
/// To a temporary state machine that has applied the log of an earlier group: turn the state into the initial state of a new group. The
/// reply is <see cref="SuccessorPrepared"/>, after which only a snapshot may be requested.
/// </summary>
/// <param name="At">The position at which the new group's log begins.</param>
/// <param name="Configuration">The new group's initial configuration.</param>
/// <param name="Succession">The description for the state machine.</param>
/// <param name="IsAvailable">Tells whether the new group has a full chunk of the feed.</param>
internal sealed record PrepareSuccessor(
    EntryId At, Raft.Membership.Configuration Configuration, Succession Succession, Func<FeedChunk, bool> IsAvailable) : ILocalMessage
{
    /// <summary>The index of the snapshot on which the earlier group's log builds, if that log has no commands; otherwise null.</summary>
    public LogIndex? UnchangedSince { get; init; }

    /// <inheritdoc cref="Protocol.Messages.RecoveryRequest.RecordsFork" />
    public bool RecordsFork { get; init; }
}

/// <summary>The reply to <see cref="PrepareSuccessor"/>.</summary>
/// <param name="Closed">The last events of the earlier group, which must be stored; null if there are none.</param>
internal sealed record SuccessorPrepared(FilledChunk? Closed) : ILocalMessage;

/// <summary>Prepares the state with which a group is founded after a recovery or a restore.</summary>
internal sealed partial class MachineHost
{
    private void OnPrepareSuccessor(PrepareSuccessor request)
    {
        if (_mode is not MachineMode.Running)
            throw new InvalidOperationException("The log ends before the restore from a backup was complete. Restore the backup again.");
        var (succession, work) = (request.Succession, _entries.ScheduledWork);
        _entries.Forks = ForksAfter(request);
        succession.ForkIndex = _entries.Forks.LastForkIndex;
        succession.SuspendsScheduledWork |= work.HasPendingWork;
        _versions.CurrentOrNull?.Definition.OnSuccession?.Invoke(succession);
        _versions.Rows?.Accept();
        work.SetSuspended(succession.SuspendsScheduledWork);
        work.Feed.Load(work.Feed.State.ContinueAfterRestore(request.IsAvailable, succession.UtcMicroseconds, out var closed));
        if (request.Configuration.Sessions is { } agreed)
            _entries.Sessions.Adopt(agreed);
        _entries.SkipTo(request.At);
        _foundsGroup = true;

        // The receipts for the last commands may be lost with the earlier group. The snapshot makes their results final.
        _entries.Results.Reset(expectsReceipts: false);
        _replica.Tell(new SuccessorPrepared(closed), _self);
    }

    private ForkHistory ForksAfter(PrepareSuccessor request)
    {
        var (before, last) = (_entries.Forks, _entries.Position.At);
        var gap = new RestoreIndexGap(last.Index.Value, request.At.Index.Value - 1) { AfterTerm = last.Term.Value };

        // A successor that is replaced before it has run a command has nothing to add to the position that it had recovered.
        var isIdle = before.Forks.Count > 0 && request.UnchangedSince?.Value == before.LastGap.UpTo + 1;
        var after = before.Add(
            new Fork(_entries.Group, gap) { IsAfterIdleGroup = isIdle },
            [.. _entries.ScheduledWork.Effects.Select(static effect => effect.Id.Index)]);

        // A member that cannot read a recorded history could not read the earlier group's snapshots either.
        return request.RecordsFork || before.IsRecorded ? after : ForkHistory.OfGap(after.LastGap);
    }
}
