using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;

namespace Akka.Smr.Aggregates.Protocol.Stamps;

/// <summary>A shard's verdict on a request about a stamp. The values are sent.</summary>
internal enum StampStatus
{
    Done = 0,

    /// <summary>The replica has not closed the stamp, so a later entry may still get a stamp up to it.</summary>
    Open = 1,

    /// <summary>A transaction that may commit at or below the stamp has locked the next aggregate.</summary>
    Locked = 2,

    /// <summary>The replica no longer has the state.</summary>
    Gone = 3,

    /// <summary>The stamp is after the leader's time, and after all of the shard's stamps.</summary>
    Future = 4,

    /// <summary>The region keeps no past states, or the aggregate does not declare the query.</summary>
    NotHandled = 5,
}

/// <summary>Asks the shard of a slice for a <see cref="ShardStamp"/> that covers all its changes.</summary>
/// <param name="Slice">The slice.</param>
/// <param name="Regions">The regions whose shards are all asked.</param>
internal sealed record GetStamp(int Slice, IReadOnlyList<string> Regions) : IRegionMessage
{
    /// <summary>True to ask for <see cref="ShardStamp.FeedEnds"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForOrder { get; init; }
}

/// <summary>
/// A command that closes a stamp in the shard of a slice: all later decisions get greater stamps. The reply is a <see cref="ShardStamp"/>.
/// </summary>
/// <param name="Slice">The slice.</param>
/// <param name="Stamp">The stamp.</param>
/// <param name="IsIssued">
/// True if some shard has reached the stamp, so that it is valid even after this leader's time. The replicas pin such a stamp even if it is
/// closed already.
/// </param>
internal sealed record CloseStamp(int Slice, long Stamp, bool IsIssued) : IRegionMessage
{
    /// <summary>True if a reader of events waits for the stamp. No state is read at it, so it is not pinned.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForOrder { get; init; }
}

/// <summary>A shard's clock.</summary>
/// <param name="Status"><see cref="StampStatus.Open"/> if some changes have no stamp yet.</param>
/// <param name="Stamp">The greatest closed stamp. For <see cref="StampStatus.Future"/>, the greatest that could be closed.</param>
internal sealed record ShardStamp(StampStatus Status, long Stamp) : IRegionMessage
{
    /// <summary>A bit for each slice that the shard serves, starting with the lowest bit of the first byte.</summary>
    public byte[] Served { get; init; } = [];

    /// <summary>The ticket of the oldest lock with changes whose home is outside <see cref="GetStamp.Regions"/>; zero for none.</summary>
    public long OldestLock { get; init; }

    /// <summary>In the reply to <see cref="GetStamp"/>: true if the replica has pinned the stamp.</summary>
    public bool IsPinned { get; init; }

    public string Detail { get; init; } = "";

    /// <summary>
    /// The ends of this shard's feed and of those that its slices have left. Any other event of a served slice has a greater stamp. Null if
    /// the shard stamps no events, and in the reply to a <see cref="CloseStamp"/> that was decided before earlier decisions were applied.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<ShardFeedOffset>? FeedEnds { get; init; }

    /// <summary>With <see cref="FeedEnds"/>: the size of the events that the region's history lacks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long UnarchivedBytes { get; init; }

    public bool Serves(int slice) => slice / 8 < Served.Length && (Served[slice / 8] & (1 << (slice % 8))) != 0;
}

/// <summary>The snapshot part of a shard that has stamped a decision.</summary>
/// <param name="Stamp">The greatest stamp in the log. No later decision gets one up to it.</param>
/// <param name="HasUnstamped">True if an aggregate has changed or arrived since, without a stamp.</param>
/// <param name="ForkedAt">The stamp of the last restore, recovery or promotion; zero for none.</param>
internal sealed record StampClockPart(long Stamp, bool HasUnstamped, long ForkedAt) : IShardPart, IRegionMessage
{
    /// <summary>The records of the shard's calls; null for none. Version 2.0.0 ignores them, but could not read a new part.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CallRecords? Calls { get; init; }
}

/// <summary>A query of aggregates as of a stamp. Any replica may answer it, with a <see cref="StampPage"/>.</summary>
internal closed record StampQuery(long Stamp);

/// <summary>Reads some aggregates in order. The page ends before the first that the shard cannot answer.</summary>
internal sealed record ReadAtStamp(long Stamp, IReadOnlyList<(string Id, object Query)> Reads) : StampQuery(Stamp);

/// <summary>Reads the next aggregates that have events. The page ends before the first slice that the shard does not serve.</summary>
internal sealed record ScanAtStamp(long Stamp, object Query, ScanPosition From) : StampQuery(Stamp);

/// <summary>A position in the scan of a region. It is the same on every replica, in memory and on disk.</summary>
/// <param name="Slice">The slice; <see cref="Slices.Count"/> at the end.</param>
/// <param name="After">The sort key of the slice's last aggregate that was examined; empty for none.</param>
internal readonly record struct ScanPosition(int Slice, ReadOnlyMemory<byte> After);

/// <summary>The answers to a <see cref="StampQuery"/>. A page that is done has made progress, and any other has no answers.</summary>
internal sealed record StampPage(StampStatus Status, string Detail = "")
{
    public IReadOnlyList<StampAnswer> Answers { get; init; } = [];

    /// <summary>The position at which a scan continues.</summary>
    public ScanPosition Next { get; init; }

    /// <summary>True if another shard serves that position.</summary>
    public bool EndsShard { get; init; }
}

/// <summary>The answer of one aggregate.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Result">The reply and the version. Its index is not used.</param>
/// <param name="Refusal">The reason why the handler has refused or thrown; null if it has replied.</param>
internal sealed record StampAnswer(string Id, StepResult Result, string? Refusal);
