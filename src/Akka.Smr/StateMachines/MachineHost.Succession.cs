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
        succession.SuspendsScheduledWork |= work.HasPendingWork;
        _versions.CurrentOrNull?.Definition.OnSuccession?.Invoke(succession);
        _versions.Rows?.Accept();
        work.SetSuspended(succession.SuspendsScheduledWork);
        work.Feed.Load(work.Feed.State.ContinueAfterRestore(request.IsAvailable, succession.UtcMicroseconds, out var closed));
        if (request.Configuration.Sessions is { } agreed)
            _entries.Sessions.Adopt(agreed);

        // A successor that is replaced before it has run a command has nothing to add to the position that it had recovered.
        var isUnused = _indexGap != default && request.UnchangedSince?.Value == _indexGap.UpTo + 1;
        var last = _entries.Position.At;
        _indexGap = isUnused
            ? _indexGap with { UpTo = request.At.Index.Value - 1 }
            : new RestoreIndexGap(last.Index.Value, request.At.Index.Value - 1) { AfterTerm = last.Term.Value };
        _entries.SkipTo(request.At);
        _foundsGroup = true;

        // The receipts for the last commands may be lost with the earlier group. The snapshot makes their results final.
        _entries.Results.Reset(expectsReceipts: false);
        _replica.Tell(new SuccessorPrepared(closed), _self);
    }
}
