namespace Akka.Smr.Raft;

/// <summary>The kinds of event that a host passes to a replica. The list is closed, and a host must handle every kind.</summary>
internal enum InputKind : byte
{
    /// <summary>The first input of every replica.</summary>
    Started,

    /// <summary>
    /// The deadline of the last <see cref="EffectKind.SetTimer"/> has been reached. An early or duplicate firing is harmless.
    /// </summary>
    TimerFired,

    /// <summary>A message from a peer.</summary>
    Received,

    /// <summary>Commands to append to the log.</summary>
    Proposed,

    /// <summary>Linearizable reads.</summary>
    ReadRequested,

    /// <summary>A request to change the membership.</summary>
    ChangeRequested,

    /// <summary>A request to transfer leadership.</summary>
    TransferRequested,

    /// <summary>A record and all earlier records are durable.</summary>
    Persisted,

    /// <summary>A write failed, or its outcome is unknown.</summary>
    StorageFailed,

    /// <summary>A write is taking too long.</summary>
    StorageStalled,

    /// <summary>Writes complete again.</summary>
    StorageResumed,

    /// <summary>The state machine has applied up to an index.</summary>
    Applied,

    /// <summary>A snapshot was taken and is locally durable.</summary>
    SnapshotTaken,

    /// <summary>A snapshot could not be taken.</summary>
    SnapshotNotTaken,

    /// <summary>The host requests a snapshot soon, because an operator asked for one or the journal has grown long.</summary>
    SnapshotWanted,

    /// <summary>All chunks of a transfer are locally durable, and the digest matches.</summary>
    SnapshotStaged,

    /// <summary>The host has stopped sending a snapshot's chunks, successfully or not.</summary>
    SnapshotSendEnded,

    /// <summary>An observation of the host about a peer.</summary>
    PeerHint,

    /// <summary>The host has found that the data of a local snapshot is corrupt or missing.</summary>
    SnapshotDamaged,

    /// <summary>The state machine has contradicted a result in the log, and has stopped.</summary>
    Diverged,

    /// <summary>The host wants the leader's snapshot in place of its diverged state.</summary>
    ReplacementWanted,

    /// <summary>The requested snapshot cannot be completed until later entries are applied.</summary>
    SnapshotAwaitsEntries,

    /// <summary>A snapshot shows that the group has used an entry version.</summary>
    VersionUsed,

    /// <summary>A standby has received committed entries.</summary>
    Copied,

    /// <summary>A standby has been offered a snapshot.</summary>
    CopyOffered,

    /// <summary>A standby may apply its log up to an entry.</summary>
    Released,

    /// <summary>The entries that standbys need from this member have changed.</summary>
    Retained,

    /// <summary>The host wants the commit index stored, without waiting for the next entry.</summary>
    CommitRecordWanted,

    /// <summary>The replica from which this one copies has reported its term.</summary>
    SourceTerm,

    /// <summary>Another replica has reported its committed entries.</summary>
    HistoryReported,

    /// <summary>The host has found a stored record corrupt.</summary>
    RewriteWanted = 60,

    /// <summary>The log's share of the host's memory has changed.</summary>
    LogShareChanged,

    /// <summary>The host forbids or allows campaigns.</summary>
    CampaignHeld,

    /// <summary>The share of the host's memory for entries that a snapshot covers has changed.</summary>
    TailShareChanged,

    /// <summary>The size of the log at which a snapshot is due has changed.</summary>
    SnapshotThresholdChanged,

    /// <summary>A follower is to answer the callers of the latest entries.</summary>
    AnnouncementWanted = 70,
}
