using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Protocol.Sites;

/// <summary>
/// Asks a replica for the committed entries after a position. The answer is one or more <see cref="FetchedEntries"/>. If there are no such
/// entries, the replica holds the request for up to <c>site.heartbeat-interval</c>.
/// </summary>
/// <param name="Id">The requester's number for the request.</param>
/// <param name="From">The requester.</param>
/// <param name="IsSibling">True if the requester is at the recipient's own site, and so expects a standby replica.</param>
internal sealed record FetchEntries(long Id, Identity From, bool IsSibling) : ISmrMessage, IDeadLetterSuppression, IReplicaRequest
{
    /// <summary>The group whose log the requester has. The default makes the request a probe, which is answered at once.</summary>
    public GroupId Group { get; init; }

    /// <summary>In a probe: the group whose log the requester has; the default for none.</summary>
    public GroupId Holds { get; init; }

    /// <summary>The requester's last entry.</summary>
    public EntryId After { get; init; }

    /// <summary>The cluster time of that entry, because a primary that has lost entries may have reused its index and term.</summary>
    public long AfterTime { get; init; }

    /// <summary>The group's entry in the cut of the requester's site, which the requester may lack; the default for none.</summary>
    public EntryFingerprint Cut { get; init; }

    /// <summary>The maximum size of the entries. With zero, the answer only describes the log.</summary>
    public int MaxBytes { get; init; }

    /// <summary>Asks for a snapshot with at least this index instead of entries; null if entries will do.</summary>
    public long? MinSnapshot { get; init; }

    /// <summary>The offered snapshot for whose chunks the requester is ready; null for none.</summary>
    public TransferId? Staging { get; init; }

    void IReplicaRequest.Refuse(IRefusingReplica replica) => replica.Reply(new FetchedEntries(Id, FetchAnswer.Unavailable, default));
}

/// <summary>The kinds of <see cref="FetchedEntries"/>.</summary>
internal enum FetchAnswer : byte
{
    /// <summary>The replica cannot serve the request now. Another may.</summary>
    Unavailable = 0,

    /// <summary>The answer to a probe, to a request about another group or epoch, and to one that must wait for a snapshot.</summary>
    Described = 1,

    /// <summary>Committed entries, possibly none.</summary>
    Entries = 2,

    /// <summary>The replica has not committed the index of the requester's last entry.</summary>
    Unconfirmed = 3,

    /// <summary>The entries are compacted, so the replica offers its snapshot.</summary>
    Snapshot = 4,

    /// <summary>The replica's committed entries contradict the requester's last entry, or the cut of its site.</summary>
    Contradicted = 5,
}

/// <summary>An answer to <see cref="FetchEntries"/>.</summary>
/// <param name="Id">The request's number.</param>
/// <param name="Kind">The kind of answer.</param>
/// <param name="Group">The group whose log the replica has.</param>
internal sealed record FetchedEntries(long Id, FetchAnswer Kind, GroupId Group) : ISmrMessage, IDeadLetterSuppression
{
    /// <summary>The primary's commit index, as far as the replica knows.</summary>
    public long PrimaryIndex { get; init; }

    /// <summary>
    /// The time at which the primary had that index, relative to the arrival of the request. It is negative if the replica has learned the
    /// index earlier, and null if it has not learned any. The requester needs no common clock to bound its lag with it.
    /// </summary>
    public TimeSpan? ObservedAfter { get; init; }

    /// <summary>The last entry that the replica knows to be committed.</summary>
    public EntryFingerprint Committed { get; init; }

    /// <summary>The replica's current term.</summary>
    public Term Term { get; init; }

    /// <summary>False for a standby replica that does not receive the primary's entries now.</summary>
    public bool IsConnected { get; init; }

    /// <summary>The entry before <see cref="Entries"/>.</summary>
    public EntryId Previous { get; init; }

    public ReadOnlyMemory<Entry> Entries { get; init; }

    /// <summary>True if more answers to the same request follow.</summary>
    public bool HasMore { get; init; }

    /// <summary>For <see cref="FetchAnswer.Snapshot"/>: the snapshot, and the replica that sends it.</summary>
    public (SnapshotMeta Snapshot, Identity From)? Offer { get; init; }

    /// <summary>For <see cref="FetchAnswer.Described"/>. It has forks only for a requester of an earlier epoch.</summary>
    public LogAncestry? Ancestry { get; init; }
}
