using System.Text.Json.Serialization;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Sites;

/// <summary>Describes one replica to its site. Only a replica that follows the other site fills in more than the names.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Owner">The name of its region, or its own name.</param>
internal sealed record ReplicaProgress(string Name, string Owner)
{
    /// <summary>The group whose log it has; the default for none.</summary>
    public GroupId Group { get; init; }

    public bool IsWitness { get; init; }

    /// <summary>The number of replicas with data that the group should have at this site; zero if the settings do not say.</summary>
    public int Expected { get; init; }

    /// <summary>The lowest index as of which the replica can still provide the state.</summary>
    public long Floor { get; init; }

    /// <summary>The index up to which its log is durable and known to be the primary's.</summary>
    public long Stored { get; init; }

    /// <summary>The term of the entry at <see cref="Stored"/>; zero if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Term { get; init; }

    /// <summary>The first index that is known to have that term.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long TermStart { get; init; }

    /// <summary>The <see cref="Raft.Log.EntryFingerprint.TermHash"/> of that term.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ulong TermHash { get; init; }

    /// <summary>The addresses of the members that can lead, and that the lease's terms do not list; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<string>? Unlisted { get; init; }

    public long Applied { get; init; }

    /// <summary>The primary's commit index at the last contact.</summary>
    public long PrimaryIndex { get; init; }

    /// <summary>The number of entries that it has yet to apply. It excludes the indexes that a recovery has skipped.</summary>
    public long LagEntries { get; init; }

    /// <summary>
    /// The time at which the primary last had no more than the replica has applied; null if unknown. It is on the node's monotonic
    /// clock, and a <see cref="SiteReport"/> carries the time since then instead.
    /// </summary>
    public TimeSpan? CurrentAt { get; init; }

    /// <summary>True while it has no data, or receives a snapshot. Its state stays intact until that is complete.</summary>
    public bool IsCopying { get; init; }

    /// <summary>True while it reads its storage, so that it may have more than it reports.</summary>
    public bool IsLoading { get; init; }

    /// <summary>True while it needs a snapshot, and keeps its state instead because that is part of the last cut.</summary>
    public bool IsHolding { get; init; }

    /// <summary>True if its state machine cannot apply the log.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFailed { get; init; }

    /// <summary>True if it has stopped following, because the primary has other entries in the same group.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOtherHistory { get; init; }

    public long MissingEvents { get; init; }

    /// <summary>True while <see cref="MissingEvents"/> may be too low, after a restart or a snapshot from the primary.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCountingEvents { get; init; }

    [JsonIgnore]
    public bool MayLackEvents => MissingEvents > 0 || IsCountingEvents;

    /// <summary>The reason why it does not follow, with the remedy; null if there is none.</summary>
    public string? Problem { get; init; }

    /// <summary>Returns true if this replica may lack events, and none of the others is known to have them.</summary>
    public bool MayLackEventsDespite(IEnumerable<ReplicaProgress> others) => MayLackEvents && !others.Any(other =>
        other is { IsWitness: false, IsLoading: false, MayLackEvents: false } && other.Group == Group && other.Applied >= Floor);

    /// <summary>Returns true if the replica can provide and check the group's state as of a position.</summary>
    public bool Has(CutPosition position) =>
        Group == position.Group && !IsWitness && !IsLoading && Floor <= position.Index && position.NeededIndex <= Stored
        && Fits(position.Index, position.Term, position.TermHash);

    /// <summary>
    /// Returns false if the replica certainly has another entry at an index up to <see cref="Stored"/>. A primary that has lost entries
    /// uses their indexes again, and possibly their term.
    /// </summary>
    public bool Fits(long index, long term, ulong termHash) =>
        Term == 0 || (term == Term ? TermHash == 0 || termHash == 0 || termHash == TermHash : term < Term && index < TermStart);
}
