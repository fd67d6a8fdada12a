using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// The result of recovery, sent once by the journal. <paramref name="State"/> is null if this member has never written to the storage.
/// </summary>
/// <param name="Storage">The storage id, which was generated and persisted on first use.</param>
/// <param name="State">The state rebuilt from the records, or null.</param>
/// <param name="Group">The group that the records belong to, if there are any.</param>
/// <param name="Records">The number of records read, which is the cost of a restart.</param>
/// <param name="RecordsActor">
/// The actor that handles <see cref="WriteRecord"/> and <see cref="TrimJournal"/> until the journal stops.
/// </param>
internal sealed record JournalRecovered(StorageId Storage, RecoveredState? State, GroupId? Group, long Records, IActorRef RecordsActor)
    : ILocalMessage
{
    /// <summary>True if the storage records whether a group or a region owns it.</summary>
    public bool HasOwner { get; init; }

    /// <summary>The repair for which the storage id was created; null for none.</summary>
    public StorageReplacement? Replacement { get; init; }

    /// <summary>The fence of the last record.</summary>
    public RecoveryFence RecoveryFence { get; init; }

    /// <inheritdoc cref="StoredRecord.MayBeClone" />
    public bool MayBeClone { get; init; }

    /// <summary>The alternative to sending records to the actor; null if the journal has none. A replica never uses both.</summary>
    public DirectJournal? Direct { get; init; }
}

/// <summary>
/// Sent by the journal if the storage is corrupt or has lost acknowledged data. The replica stops and reports it (exit code 3).
/// </summary>
internal sealed record JournalCorrupt(string Detail) : ILocalMessage
{
    /// <inheritdoc cref="CorruptJournalException.HasOtherWriter" />
    public bool HasOtherWriter { get; init; }

    /// <inheritdoc cref="JournalLoss.IsEndUncertain" />
    public bool IsEndUncertain { get; init; }

    /// <inheritdoc cref="JournalLoss.IsMalformed" />
    public bool IsMalformed { get; init; }

    public bool IsRepairable => !HasOtherWriter && !IsMalformed;
}

/// <summary>
/// Sent by the journal before it stops, if recovery or a write has failed. The failure may be transient, so the replica starts a new
/// journal later.
/// </summary>
internal sealed record JournalFailed(string Detail) : ILocalMessage
{
    /// <summary>The fault that the replica reports.</summary>
    public ReplicaFault Fault { get; private init; } = ReplicaFault.DiskFault;

    /// <summary>True if not even the storage id could be read, as during an outage. Such an attempt costs almost nothing.</summary>
    public bool IsUnavailable { get; init; }

    /// <summary>Describes a failure that an exception has caused.</summary>
    public static JournalFailed Of(Exception? cause, string detail)
    {
        var (fault, text) = StoreFailures.FaultOf(cause, detail);
        return new JournalFailed(text) { Fault = fault };
    }
}

/// <summary>Asks the records actor to persist a record. Only one write may be in flight.</summary>
/// <param name="Group">The group that owns the record.</param>
/// <param name="Record">The record that the core has produced.</param>
internal sealed record WriteRecord(GroupId Group, StorageRecord Record) : ILocalMessage
{
    /// <summary>True if the record holds the whole log, so that all earlier records are deleted once it is durable.</summary>
    public bool ReplacesEarlier { get; init; }

    /// <inheritdoc cref="StoredRecord.RecoveryFence" />
    public RecoveryFence RecoveryFence { get; init; }

    /// <inheritdoc cref="StoredRecord.MayBeClone" />
    public bool MayBeClone { get; init; }
}

/// <summary>Sent by the journal when this record and all earlier ones are durable.</summary>
internal sealed record RecordWritten(long Number) : ILocalMessage;

/// <summary>
/// Passes the core's <see cref="Raft.EffectKind.Compact"/> to the records actor. It deletes records whose content a durable snapshot
/// covers, at most a thousand at a time and never concurrently with a write.
/// </summary>
internal sealed record TrimJournal(LogIndex Covered) : ILocalMessage;

/// <summary>
/// Sent by the journal with the number of records since the last snapshot and the size of their entries, so that the replica takes a
/// snapshot and restarts stay fast.
/// </summary>
internal sealed record JournalGrown(long Records, long EntryBytes) : ILocalMessage;
