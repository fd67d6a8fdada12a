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

    /// <summary>The survivor's whole log, of which the fork records the part that it keeps; null for a restore.</summary>
    public KeptLog? Survivor { get; init; }

    /// <summary>The restored chunks that have stubs. The entry that has erased their events may follow the restored ones.</summary>
    public IReadOnlyList<FeedChunk> ErasedChunks { get; init; } = [];
}

/// <summary>The reply to <see cref="PrepareSuccessor"/>.</summary>
/// <param name="Closed">The last events of the earlier group, which must be stored; null if there are none.</param>
internal sealed record SuccessorPrepared(FilledChunk? Closed) : ILocalMessage;
