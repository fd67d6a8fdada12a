namespace Akka.Smr.Raft;

/// <summary>The kinds of action that a replica asks its host to perform. The list is closed, and a host must handle every kind.</summary>
internal enum EffectKind : byte
{
    /// <summary>Make <see cref="Effect.Record"/> durable, then report <see cref="InputKind.Persisted"/>.</summary>
    Persist,

    /// <summary>Send <see cref="Effect.Envelope"/>. The message does not have to wait for any further write.</summary>
    Send,

    /// <summary>
    /// Apply <see cref="Effect.Entries"/> in order, then report <see cref="InputKind.Applied"/>. The entries are committed and locally
    /// durable.
    /// </summary>
    Apply,

    /// <summary>Serve the reads <see cref="Effect.Waiters"/> as soon as <see cref="Effect.Index"/> is applied.</summary>
    ReadReady,

    /// <summary>
    /// The reads <see cref="Effect.Waiters"/> cannot be served. See <see cref="Effect.Reason"/> and <see cref="Effect.Leader"/>.
    /// </summary>
    ReadFailed,

    /// <summary>
    /// <see cref="Effect.Proposals"/> were appended to the log, the first at <see cref="Effect.Index"/> in <see cref="Effect.Term"/>. Each
    /// is answered when it is applied, or by <see cref="Lost"/>.
    /// </summary>
    Admitted,

    /// <summary>
    /// <see cref="Effect.Proposals"/> are definitely not in the log. See <see cref="Effect.Reason"/> and <see cref="Effect.Leader"/>.
    /// </summary>
    Refused,

    /// <summary>
    /// This replica will not report the outcome of the admitted command of <see cref="Effect.Waiter"/> at <see cref="Effect.Index"/> and
    /// <see cref="Effect.Term"/>. The outcome is unknown.
    /// </summary>
    Lost,

    /// <summary>The membership change requested by <see cref="Effect.Waiter"/> has ended.</summary>
    ChangeDone,

    /// <summary>The leadership transfer requested by <see cref="Effect.Waiter"/> has ended.</summary>
    TransferDone,

    /// <summary>Take a snapshot at <see cref="Effect.Snapshot"/>, after applying all entries of earlier effects.</summary>
    TakeSnapshot,

    /// <summary>Send the chunks of <see cref="Effect.Snapshot"/> to <see cref="Effect.To"/>.</summary>
    SendSnapshot,

    /// <summary>Stop sending the chunks of <see cref="Effect.Transfer"/> to <see cref="Effect.To"/>.</summary>
    CancelSnapshot,

    /// <summary>
    /// Receive the chunks of <see cref="Effect.Snapshot"/> from <see cref="Effect.To"/>. This replaces any other incoming transfer.
    /// </summary>
    StageSnapshot,

    /// <summary>
    /// Replace the state machine's state with <see cref="Effect.Snapshot"/>, which is durable and current, after applying all entries of
    /// earlier effects. Then report <see cref="InputKind.Applied"/> with the snapshot's index. This effect follows staging, and also occurs
    /// when a replica starts with a snapshot in its storage. Until the host reports, it gets no further <see cref="Compact"/>, because an
    /// older snapshot may still have to be read, and it gets entries after the snapshot only as far as
    /// <see cref="RaftOptions.MaxApplyingEntries"/> allows.
    /// </summary>
    InstallSnapshot,

    /// <summary>
    /// Entries up to <see cref="Effect.Index"/> are no longer needed, nor are snapshots older than the one in the last record.
    /// </summary>
    Compact,

    /// <summary>Report <see cref="InputKind.TimerFired"/> at <see cref="Effect.Deadline"/>. Replaces the previous deadline.</summary>
    SetTimer,

    /// <summary>
    /// The role is now <see cref="Effect.Role"/>, the leader is <see cref="Effect.Leader"/> and the term is <see cref="Effect.Term"/>.
    /// </summary>
    RoleChanged,

    /// <summary>The leader has applied its own no-op entry, so its state includes every command that was ever acknowledged.</summary>
    LeaderReady,

    /// <summary>A leader that was ready is no longer the leader.</summary>
    LeadershipLost,

    /// <summary>
    /// <see cref="Effect.Configuration"/> is active from <see cref="Effect.Index"/> on. If a member that had no group loses its only
    /// configuration to a truncation, it has no group again. No effect reports that case, because the host has no configuration to act on.
    /// </summary>
    ConfigurationInForce,

    /// <summary>The replica has stopped because of <see cref="Effect.HaltReason"/>. See <see cref="Effect.Detail"/>.</summary>
    Halt,
}
