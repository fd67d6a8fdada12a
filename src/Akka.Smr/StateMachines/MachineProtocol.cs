using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines;

/// <summary>To the machine: run these, in order. They follow what it has already.</summary>
/// <param name="Entries">Committed entries of all kinds.</param>
/// <param name="WantReplies">Whether anybody here waits for any of the outcomes.</param>
internal sealed record ApplyEntries(ReadOnlyMemory<Entry> Entries, bool WantReplies) : ILocalMessage
{
    /// <summary>
    /// The commands in them as objects, null for those that nobody has read here yet; empty if that is all of them. They are the
    /// machine's from now on, to be changed and kept at will.
    /// </summary>
    public ReadOnlyMemory<object?> Read { get; init; }

    /// <summary>The replica's numbers of those who wait for each entry; they come back with the outcomes.</summary>
    public ReadOnlyMemory<long> Waiters { get; init; }
}

/// <summary>From the machine: everything up to here is applied.</summary>
/// <param name="UpTo">The last index.</param>
/// <param name="Waiters">Those of the <see cref="ApplyEntries"/> that it answers; none after a snapshot.</param>
/// <param name="Outcomes">What became of the entries, in their order; empty if that was not wanted.</param>
internal sealed record EntriesApplied(LogIndex UpTo, ReadOnlyMemory<long> Waiters, ReadOnlyMemory<Outcome> Outcomes) : ILocalMessage
{
    /// <summary>What has changed on the machine's agenda; null for nothing.</summary>
    public ScheduledWorkChanged? Agenda { get; init; }

    /// <summary>What has changed on the machine's feed; null for nothing.</summary>
    public FeedUpdated? Feed { get; init; }
}

/// <summary>What became of one entry. For a session's repeated command it is the first outcome, with the index at which it was first run.</summary>
internal readonly record struct Outcome(ReplyKind Kind, EntryId At, ReadOnlyMemory<byte> Payload);

/// <summary>To the machine: answer these on the present state, which is at least as new as they ask for.</summary>
internal sealed record RunQueries(ReadOnlyMemory<PendingQuery> Queries) : ILocalMessage;

/// <summary>A query and whom it is for; <paramref name="Waiter"/> is the replica's number for it.</summary>
internal readonly record struct PendingQuery(long Waiter, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// For a session's command that can't be run now: why not. The payload is the command's, and the answer what is remembered of it, or
    /// this, as <see cref="ReplyKind.Invalid"/>, if it was never run. Null for a query.
    /// </summary>
    public string? Refusal { get; init; }
}

/// <summary>From the machine: the outcomes of <see cref="RunQueries"/>, in its order; <see cref="Outcome.At"/> is the applied index.</summary>
internal sealed record QueriesRun(ReadOnlyMemory<PendingQuery> Queries, ReadOnlyMemory<Outcome> Outcomes) : ILocalMessage;

/// <summary>
/// To the machine: take a snapshot of the state as of the last entry applied, which is the snapshot's, and feed it to <see cref="Storage.Snapshots.SnapshotsActor"/> through
/// <see cref="Storage.Snapshots.AppendSnapshot"/>, piece by piece between other messages.
/// </summary>
internal sealed record TakeSnapshot(SnapshotMeta Snapshot, IActorRef Store) : ILocalMessage
{
    /// <summary>The form that all members read: any of them may be sent this snapshot.</summary>
    public PayloadFormatVersion Form { get; init; } = PayloadFormatVersion.First;
}

/// <summary>To the machine: replace everything by this snapshot, read from the store by <see cref="Storage.Snapshots.ReadSnapshot"/>. Answered by <see cref="EntriesApplied"/> with the snapshot's index.</summary>
internal sealed record RestoreSnapshot(SnapshotMeta Snapshot, IActorRef Store) : ILocalMessage;

/// <summary>To the machine: where it stands. Answered by <see cref="DigestAnswer"/> to the one who asked.</summary>
internal sealed record ComputeDigest(IActorRef ReplyTo) : ILocalMessage;

/// <summary>From the machine: it has applied an index that is a multiple of the interval agreed on, and this is its digest there.</summary>
internal sealed record DigestReached(LogIndex At, ReadOnlyMemory<byte> Chain) : ILocalMessage;

/// <summary>From the machine: it can't go on, on this replica alone. The replica stops applying, gives leadership up, and says so.</summary>
internal sealed record MachineFailed(LogIndex At, Exception Cause) : ILocalMessage
{
    /// <summary>Whether the next machine would get further without checkpoints of its own; see <see cref="UselessCheckpointException"/>.</summary>
    public bool BlamesCheckpoint { get; init; }
}

/// <summary>From the machine, when it has started and whenever another version is in force: what it handles, for <see cref="GroupDescription"/>.</summary>
internal sealed record MachineStarted(IReadOnlyList<HandledType> Handled) : ILocalMessage
{
    /// <summary>By which the replica judges commands before they are in the log; null if this code can't run the version in force.</summary>
    public CommandReader? Reader { get; init; }

    /// <summary>The version in force.</summary>
    public int Version { get; init; } = 1;

    /// <summary>The newest version that this code can run.</summary>
    public int Newest { get; init; } = 1;

    /// <summary>Whether the group is still to be filled from a backup.</summary>
    public bool AwaitsBackup { get; init; }

    /// <summary>The indexes that this group never has.</summary>
    public RestoreIndexGap Lost { get; init; }
}

/// <summary>To the machine, first of all. Answered by <see cref="MachineStarted"/>.</summary>
internal sealed record StartMachine(GroupSettings Settings) : ILocalMessage
{
    /// <summary>Whose machine it is.</summary>
    public GroupId Group { get; init; }

    /// <summary>Whether it may take snapshots and checkpoints of its state, and rely on them.</summary>
    public bool TrustsCheckpoints { get; init; } = true;
}

/// <summary>From the machine: the group is to be filled from a backup, and has so much of it.</summary>
/// <param name="Taken">How many bytes.</param>
/// <param name="Fault">What was wrong with the last one, in a sentence; null for nothing.</param>
internal sealed record BackupAwaited(long Taken, string? Fault) : ILocalMessage;
