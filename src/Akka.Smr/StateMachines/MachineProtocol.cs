using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.StateMachines.Pipeline;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines;

/// <summary>To the state machine: apply these entries in order. They directly follow the entries that it already has.</summary>
/// <param name="Entries">Committed entries of all kinds.</param>
/// <param name="WantReplies">True if any request on this replica waits for one of the outcomes.</param>
internal sealed record ApplyEntries(ReadOnlyMemory<Entry> Entries, bool WantReplies) : ILocalMessage
{
    /// <summary>True while this replica has no room, so that exact sizes are worth their cost. No result may depend on it.</summary>
    public bool IsMemoryFull { get; init; }

    /// <summary>
    /// The deserialized commands, with null for each that is not deserialized yet; empty if none is. The state machine takes ownership of
    /// the objects, and may mutate or keep them.
    /// </summary>
    public ReadOnlyMemory<object?> DecodedCommands { get; init; }

    /// <summary>The replica's waiter id for each entry. The ids are returned with the outcomes.</summary>
    public ReadOnlyMemory<long> Waiters { get; init; }
}

/// <summary>To the state machine: these receipts are in the log, after entries that it has yet to apply.</summary>
internal sealed record ExpectResults(IReadOnlyList<Receipt> Receipts) : ILocalMessage;

/// <summary>The state machine waits for a write. If that needs receipts, the reply is <see cref="ReceiptsAhead"/>.</summary>
/// <param name="Verified">See <see cref="ResultLedger.VerifiedUpTo"/>.</param>
internal sealed record ApplyingPaused(LogIndex Verified) : ILocalMessage
{
    /// <summary>The end of the window of events that it waits for; null if it waits for its checkpoint.</summary>
    public LogIndex? WindowEnd { get; init; }
}

/// <summary>Committed receipts that are not applied yet. Without any, the state machine continues beyond its memory limit.</summary>
internal sealed record ReceiptsAhead(IReadOnlyList<Receipt> Receipts) : ILocalMessage;

/// <summary>From the state machine: all entries up to an index are applied.</summary>
/// <param name="UpTo">The last index.</param>
/// <param name="Waiters">The waiter ids of the corresponding <see cref="ApplyEntries"/>; empty after a snapshot.</param>
/// <param name="Outcomes">The outcomes of the entries, in order; empty if they were not requested.</param>
internal sealed record EntriesApplied(LogIndex UpTo, ReadOnlyMemory<long> Waiters, ReadOnlyMemory<Outcome> Outcomes) : ILocalMessage
{
    /// <summary>The changes to the scheduled work; null if there are none.</summary>
    public ScheduledWorkChanged? ScheduledWork { get; init; }

    /// <summary>The changes to the event feed; null if there are none.</summary>
    public FeedUpdated? Feed { get; init; }

    /// <summary>The progress of the switch to decisions.</summary>
    public DecisionProgress Decisions { get; init; }

    /// <summary>The index up to which receipts have confirmed the results, or none are needed.</summary>
    public LogIndex Confirmed { get; init; }

    /// <summary>See <see cref="ResultLedger.VerifiedUpTo"/>. It is zero unless it exceeds <see cref="Confirmed"/>.</summary>
    public LogIndex Verified { get; init; }

    /// <summary>The result hashes of the last entries up to <see cref="UpTo"/>; empty if none of them needs a receipt.</summary>
    public ReadOnlyMemory<uint> Hashes { get; init; }

    /// <summary>The zero members of the unset enums in those results.</summary>
    public ReadOnlyMemory<ZeroMember> ZeroMembers { get; init; }

    /// <summary>True once after a snapshot in an earlier payload format was restored, when a new one should replace it.</summary>
    public bool IsSnapshotOutdated { get; init; }

    /// <summary>See <see cref="ResultLedger.ExpectsReceipts"/>.</summary>
    public bool ExpectsReceipts { get; init; }

    /// <summary>See <see cref="AppliedLevel.Value"/>.</summary>
    public int FeatureLevel { get; init; }

    /// <summary>True if the acceptance that the state machine was started with is not applied yet.</summary>
    public bool IsAccepting { get; init; }

    /// <summary>See <see cref="Keys.GroupKeys.Count"/>.</summary>
    public long IdempotencyKeys { get; init; }

    /// <summary>The memory that the state retains for the product; null if there is none.</summary>
    public RetainedMemory? Retained { get; init; }

    /// <summary>True if a snapshot has replaced the state.</summary>
    public bool IsRestored { get; init; }

    /// <summary>The position of the tables that were opened, which may be ahead of <see cref="UpTo"/>; otherwise null.</summary>
    public Position? Checkpoint { get; init; }
}

/// <summary>
/// The outcome of one entry. For a duplicate session command it is the original outcome, with the index of the first execution.
/// </summary>
internal readonly record struct Outcome(ReplyKind Kind, EntryId At, ReadOnlyMemory<byte> Payload)
{
    /// <summary>See <see cref="Reply.Code"/>. Sessions and keys do not record it, so set it only in an outcome that they omit.</summary>
    public ReasonCode Code { get; init; }

    /// <inheritdoc cref="Reply.Cause" />
    public byte[]? Cause { get; init; }
}

/// <summary>To the state machine: run these queries against the current state, which is at least as recent as they require.</summary>
internal sealed record RunQueries(ReadOnlyMemory<PendingQuery> Queries) : ILocalMessage
{
    /// <inheritdoc cref="StateMachineApi.MayHaveOutdatedAccess" />
    public bool MayHaveOutdatedAccess { get; init; }
}

/// <summary>A query to run. <paramref name="Waiter"/> is the replica's id for the waiting request.</summary>
internal readonly record struct PendingQuery(long Waiter, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// For a session command that cannot be run now, the reason; null for a query. The payload is then the command, and the result is its
    /// recorded outcome. If it was never run, the result is this text as <see cref="ReplyKind.Invalid"/>.
    /// </summary>
    public string? Refusal { get; init; }

    /// <inheritdoc cref="Request.Mark" />
    public Values.Marks.RequestMark Mark { get; init; }
}

/// <summary>
/// From the state machine: the outcomes of <see cref="RunQueries"/>, in the same order. <see cref="Outcome.At"/> is the applied index.
/// </summary>
internal sealed record QueriesRun(ReadOnlyMemory<PendingQuery> Queries, ReadOnlyMemory<Outcome> Outcomes) : ILocalMessage;

/// <summary>To the state machine: the log now keeps these applied entries in a block, which the rollback log can share.</summary>
internal sealed record EntriesPacked(PackedEntries Block) : ILocalMessage;

/// <summary>
/// To the state machine: take a snapshot as of the last applied entry, which is the snapshot's entry. The pieces are sent to
/// <see cref="Storage.Snapshots.SnapshotsActor"/> as <see cref="Storage.Snapshots.AppendSnapshot"/>, interleaved with other messages.
/// </summary>
internal sealed record TakeSnapshot(SnapshotMeta Snapshot, IActorRef Store) : ILocalMessage
{
    /// <summary>The format version that all members can read, because any of them may receive this snapshot.</summary>
    public PayloadFormatVersion FormatVersion { get; init; } = PayloadFormatVersion.First;

    /// <summary>True if the log can be kept instead, so that every serialization loss must fail the snapshot.</summary>
    public bool IsOptional { get; init; }
}

/// <summary>
/// To the state machine: replace all state with this snapshot, read from the store by <see cref="Storage.Snapshots.ReadSnapshot"/>. The
/// reply is <see cref="EntriesApplied"/> with the snapshot's index.
/// </summary>
internal sealed record RestoreSnapshot(SnapshotMeta Snapshot, IActorRef Store) : ILocalMessage;

/// <summary>To the state machine: compute the current digest and send a <see cref="DigestAnswer"/> to the requester.</summary>
internal sealed record ComputeDigest(IActorRef ReplyTo) : ILocalMessage;

/// <summary>From the state machine: its digest at an applied index that is a multiple of the agreed interval.</summary>
internal sealed record DigestReached(LogIndex At, ReadOnlyMemory<byte> Chain) : ILocalMessage;

/// <summary>
/// From the state machine: it cannot continue on this replica. The replica stops applying, gives up leadership and reports the fault.
/// </summary>
internal sealed record MachineFailed(LogIndex At, Exception Cause) : ILocalMessage
{
    /// <summary>
    /// True if the next instance would get further without taking checkpoints; see <see cref="CheckpointRestoreException"/>.
    /// </summary>
    public bool IsCausedByCheckpoint { get; init; }
}

/// <summary>
/// From the state machine, at start and after every version change: the types that it handles, for <see cref="GroupDescription"/>.
/// </summary>
internal sealed record MachineStarted(IReadOnlyList<HandledType> Handled) : ILocalMessage
{
    /// <summary>
    /// The reader with which the replica validates commands before logging them; null if this code cannot run the active version.
    /// </summary>
    public CommandReader? Reader { get; init; }

    /// <summary>The active version.</summary>
    public int Version { get; init; } = 1;

    /// <summary>The newest version that this code can run.</summary>
    public int Newest { get; init; } = 1;

    /// <inheritdoc cref="StateMachineVersions.NextConversion" />
    public int? NextConversion { get; init; }

    /// <inheritdoc cref="StateMachineVersions.MayRenameTable" />
    public bool MayRenameTable { get; init; }

    /// <summary>True if the state machine supports decisions.</summary>
    public bool CanDecide { get; init; }

    /// <summary>True if the newest version has tables.</summary>
    public bool HasTables { get; init; }

    /// <inheritdoc cref="StateMachineVersions.CanHaveKeyFile" />
    public bool CanHaveKeyFile { get; init; }

    /// <summary>True if the state is saved in a table file.</summary>
    public bool UsesTables { get; init; }

    /// <summary>True if the rows of that file are only the idempotency keys of a state in memory.</summary>
    public bool UsesKeyFile { get; init; }

    /// <summary>True if the group has yet to be restored from a backup.</summary>
    public bool AwaitsBackup { get; init; }

    /// <summary>The restores, recoveries and promotions that have led to the group.</summary>
    public ForkHistory Forks { get; init; } = ForkHistory.None;
}

/// <summary>Asks the state machine to convert a copy of its state to a version. The reply is <see cref="UpgradeTried"/>.</summary>
internal sealed record TryUpgrade(int Version) : ILocalMessage;

/// <summary>The result of <see cref="TryUpgrade"/>.</summary>
/// <param name="At">The last entry that the state reflects.</param>
/// <param name="Failure">A description of the failure; null if the conversion has succeeded.</param>
internal sealed record UpgradeTried(LogIndex At, string? Failure) : ILocalMessage;

/// <summary>The first message to the state machine. The reply is <see cref="MachineStarted"/>.</summary>
internal sealed record StartMachine(GroupSettings Settings) : ILocalMessage
{
    /// <summary>True for a replica's own state machine, and false for a temporary copy.</summary>
    public bool IsOfReplica { get; init; }

    /// <summary>True if computations may run on workers. Only a replica's own state machine has any.</summary>
    public bool Speculates { get; init; }

    /// <summary>True if the parent writes checkpoints, so that the keys of a state in memory may move to a table file.</summary>
    public bool MovesKeys { get; init; }

    /// <summary>True if the parent sends <see cref="EventWindowStored"/>, as a replica does.</summary>
    public bool AwaitsStoredEvents { get; init; }

    /// <summary>The node's platform, if the parent answers <see cref="CheckPlatform"/>; otherwise null.</summary>
    public NodePlatform? Platform { get; init; }

    /// <summary>The group that the state machine belongs to.</summary>
    public GroupId Group { get; init; }

    /// <summary>Whether it may take snapshots and checkpoints of its state, and rely on them.</summary>
    public bool TrustsCheckpoints { get; init; } = true;

    /// <summary>See <see cref="ResultLedger.PendingAcceptance"/>.</summary>
    public long? PendingAcceptance { get; init; }
}

/// <summary>
/// From the state machine: a command has failed for a name that a node with more data may know. The state machine reports nothing more
/// until it gets <see cref="PlatformChecked"/>.
/// </summary>
/// <param name="At">The command's index.</param>
/// <param name="Needed">See <see cref="NodePlatform.NeededToAvoid"/>.</param>
/// <param name="Failure">The message of the handler's exception.</param>
internal sealed record CheckPlatform(LogIndex At, PlatformData Needed, string Failure) : ILocalMessage;

/// <summary>To the state machine: the failure in <see cref="CheckPlatform"/> may be reported.</summary>
internal sealed record PlatformChecked : ILocalMessage;

/// <summary>From the state machine: a state or message loses content in serialization.</summary>
/// <param name="Report">The member, the consequence and the remedy.</param>
internal sealed record SerializationLossFound(string Report) : ILocalMessage;

/// <summary>Tells the replica that a snapshot has measured the state.</summary>
internal sealed record StateMeasured(RetainedMemory? Retained) : ILocalMessage;
