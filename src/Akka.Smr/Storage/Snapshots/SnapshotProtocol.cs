using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// The next piece of a local snapshot, from the state machine to <see cref="SnapshotsActor"/>. <see cref="SnapshotAppended"/> is sent once
/// the piece is accepted, which bounds the memory needed in addition to the state. After the last piece the actor writes the manifest
/// and sends <see cref="SnapshotStored"/> to the state machine and the replica.
/// </summary>
internal sealed record AppendSnapshot(EntryId Id, ReadOnlyMemory<byte> Bytes, bool IsLast) : ILocalMessage
{
    /// <summary>
    /// Deserializes the part of the state that was serialized with this piece, and returns the error, or null. A piece with an error is not
    /// stored.
    /// </summary>
    public Func<string?>? ReadBack { get; init; }

    /// <summary>True if commands wait for the snapshot, so that it must not be paced.</summary>
    public bool IsAwaited { get; init; }
}

/// <summary>Tells the state machine that the piece is accepted and it may send the next.</summary>
internal sealed record SnapshotAppended(EntryId Id) : ILocalMessage;

/// <summary>From the state machine to <see cref="SnapshotsActor"/>: a local snapshot that was started will not be finished.</summary>
internal sealed record AbandonSnapshot(EntryId Id, string Reason) : ILocalMessage;

/// <summary>
/// From <see cref="SnapshotsActor"/> to the state machine and then to the replica: the local snapshot is durable. Length and digest are
/// filled in.
/// </summary>
internal sealed record SnapshotStored(SnapshotMeta Snapshot) : ILocalMessage;

/// <summary>
/// From <see cref="SnapshotsActor"/> to the replica and to the state machine that supplies the pieces: the local snapshot has failed.
/// </summary>
internal sealed record SnapshotNotStored(EntryId Id, string Reason) : ILocalMessage;

/// <summary>
/// From the replica to <see cref="SnapshotsActor"/>, before <see cref="StateMachines.TakeSnapshot"/>: starts a local snapshot, replacing
/// any unfinished one.
/// </summary>
internal sealed record BeginSnapshot(SnapshotMeta Snapshot) : ILocalMessage
{
    /// <summary>The length above which each piece but the last is acknowledged through <see cref="SnapshotProgressed"/>.</summary>
    public long UnpacedBytes { get; init; } = long.MaxValue;

    /// <summary>The size to which the pieces after <see cref="UnpacedBytes"/> are joined before they are stored.</summary>
    public int JoinedBytes { get; init; }
}

/// <summary>
/// From <see cref="SnapshotsActor"/> to the replica: the local snapshot has reached this length. The replica sends
/// <see cref="SnapshotAppended"/> to the state machine when the next piece is due.
/// </summary>
internal sealed record SnapshotProgressed(EntryId Id, long Length) : ILocalMessage;

/// <summary>
/// From the state machine to <see cref="SnapshotsActor"/>: requests a piece, numbered from zero, of a complete stored snapshot.
/// </summary>
internal sealed record ReadSnapshot(SnapshotMeta Snapshot, int Piece) : ILocalMessage
{
    /// <summary>True if the replica protects the snapshot from deletion, so that a reader that stops midway holds nothing back.</summary>
    public bool IsPinned { get; init; }
}

/// <summary>The piece that the state machine has requested.</summary>
internal sealed record SnapshotRead(EntryId Id, int Piece, ReadOnlyMemory<byte> Bytes, bool IsLast) : ILocalMessage;

/// <summary>Tells the state machine that the snapshot cannot be read.</summary>
internal sealed record SnapshotUnreadable(EntryId Id, SnapshotReadFailure Failure) : ILocalMessage;

/// <summary>
/// From the replica to <see cref="SnapshotsActor"/>, for the core's SendSnapshot effect: sends a snapshot to a peer's replica.
/// </summary>
internal sealed record SendSnapshotTo(Identity To, IActorRef Peer, SnapshotMeta Snapshot) : ILocalMessage
{
    /// <summary>The peer's member name, for the log.</summary>
    public string? PeerName { get; init; }
}

/// <summary>From the replica to <see cref="SnapshotsActor"/>: cancels sending a snapshot.</summary>
internal sealed record CancelSnapshotTo(Identity To, TransferId Transfer) : ILocalMessage;

/// <summary>From <see cref="SnapshotsActor"/> to the replica: sending a snapshot has succeeded or failed.</summary>
internal sealed record SnapshotSent(MemberId To, TransferId Transfer, bool Succeeded) : ILocalMessage
{
    /// <summary>True if it failed because the local snapshot is corrupt or missing, so a retry would fail too.</summary>
    public bool IsDamaged { get; init; }
}

/// <summary>
/// From the replica to <see cref="SnapshotsActor"/>, for the core's StageSnapshot effect: receives this snapshot from a peer, replacing any
/// other incoming transfer.
/// </summary>
internal sealed record StageSnapshotFrom(Identity From, SnapshotMeta Snapshot) : ILocalMessage;

/// <summary>
/// From the replica to <see cref="SnapshotsActor"/>: forwards a chunk or an acknowledgement, with the ref of the peer that sent it.
/// </summary>
internal sealed record FromPeer(IActorRef Peer, ISmrMessage Message) : ILocalMessage;

/// <summary>
/// From <see cref="SnapshotsActor"/> to the replica: all chunks of a staged transfer are durable, and the digest matches.
/// </summary>
internal sealed record SnapshotStagedHere(TransferId Transfer) : ILocalMessage;

/// <summary>From the replica to <see cref="SnapshotsActor"/>: snapshots older than this one are no longer needed.</summary>
internal sealed record DeleteSnapshotsBelow(SnapshotMeta Keep) : ILocalMessage
{
    /// <summary>The older snapshots that are still needed.</summary>
    public IReadOnlyList<SnapshotName> Spared { get; init; } = [];
}

/// <summary>From the replica to <see cref="SnapshotsActor"/>: this snapshot is corrupt, so a new one may take its name.</summary>
internal sealed record AllowSnapshotReplacement(TransferId Transfer) : ILocalMessage;

/// <summary>From the replica to <see cref="SnapshotsActor"/>: the stored list of snapshots is corrupt.</summary>
internal sealed record RewriteSnapshotList : ILocalMessage;

/// <summary>From <see cref="SnapshotsActor"/> to the replica: the list of snapshots was corrupt when it was first read.</summary>
internal sealed record SnapshotListRebuilt(string Cause) : ILocalMessage;

/// <summary>Asks for a <see cref="SnapshotVerified"/> after each later read of a whole snapshot.</summary>
internal sealed record ReportVerification : ILocalMessage;

/// <summary>To the replica: the state machine has been sent a whole snapshot, and no piece of it was corrupt.</summary>
internal sealed record SnapshotVerified : ILocalMessage;

/// <summary>
/// To the snapshots actor of a slot's member: the incarnation has written a record. Until then, a late record of a former holder could
/// still take that number, and name a snapshot that this incarnation would replace.
/// </summary>
internal sealed record FirstRecordWritten : ILocalMessage;

/// <summary>From the replica to <see cref="SnapshotsActor"/>: a peer is now at this address.</summary>
internal sealed record PeerMoved(Identity Peer, Address Address) : ILocalMessage;
