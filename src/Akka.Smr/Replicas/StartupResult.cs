using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Replicas;

/// <summary>The result of recovery or bootstrap, with which an incarnation starts.</summary>
/// <param name="Self">The member's identity, including its storage id.</param>
/// <param name="Group">The member's group.</param>
/// <param name="State">The recovered state, the group's initial state, or a blank state.</param>
/// <param name="Journal">The actor that recovered the journal, and that reports its failures.</param>
/// <param name="Recorder">The actor that writes to the journal.</param>
/// <param name="Owners">The registry of the members that have used this storage.</param>
internal sealed record StartupResult(
    Identity Self, GroupId Group, RecoveredState State, IActorRef Journal, IActorRef Recorder, StorageOwners Owners)
{
    /// <summary>The group's initial snapshot, if the storage has no newer one.</summary>
    public SnapshotMeta? InitialSnapshot => State.Snapshot is { } snapshot && snapshot.Length == 0 ? snapshot : null;

    /// <summary>
    /// The member's kind in the last configuration that includes this storage id; null if none does. The kind of a storage id never
    /// changes.
    /// </summary>
    public MemberKind? Kind
    {
        get
        {
            var kind = State.Snapshot?.Configuration.Find(Self)?.Kind;
            foreach (var entry in State.Entries)
            {
                if (entry.Kind == EntryKind.Configuration)
                    kind = ConfigurationCodec.TryDecode(entry.Payload.Span)?.Find(Self)?.Kind ?? kind;
            }

            return kind;
        }
    }

    /// <inheritdoc cref="JournalRecovered.Direct" />
    public DirectJournal? Direct { get; init; }

    /// <summary>True if the state was recovered from storage, and so is already durable.</summary>
    public bool IsBootstrapDurable { get; init; }

    /// <summary>The stored fence, which forbids running a core.</summary>
    public RecoveryFence RecoveryFence { get; init; }

    /// <inheritdoc cref="StoredRecord.MayBeClone" />
    public bool MayBeClone { get; init; }

    /// <summary>The group that this replica must first found from a backup; null for none.</summary>
    public FoundingOrder? Restore { get; init; }

    /// <summary>True if the replica is known to be a member, although it may not have a configuration yet.</summary>
    public bool IsInvited { get; init; }

    /// <summary>Describes the group's earlier use of storage that has no records; null if there was none or it does not matter.</summary>
    public string? EarlierUse { get; init; }

    /// <summary>True for a node beyond <c>bootstrap-expect</c>, which is not meant to be a member.</summary>
    public bool IsSpare { get; init; }

    /// <summary>Returns the writer for the records of a Raft core. Call it at most once.</summary>
    public IRecordWriter StartWriting(IActorRef replica)
    {
        if (Direct is null)
            return new PersistentRecordWriter(Recorder, replica);
        Direct.DeleteCovered();
        return Direct;
    }
}
