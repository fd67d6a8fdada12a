using System.Numerics;
using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>A command that every type of aggregate handles: it ends the aggregate with an <see cref="AggregateErased"/>.</summary>
internal sealed record EraseAggregate : IRegionMessage
{
    /// <summary>
    /// True if it repeats an erasure that a restore has undone. Without <see cref="Seen"/>, it has no effect after
    /// <see cref="ErasuresRepeated"/>.
    /// </summary>
    [OmittedWhileEmpty]
    public bool IsRepeated { get; init; }

    /// <summary>True if the id may have had an aggregate, so that the limits on new ids do not apply.</summary>
    [OmittedWhileEmpty]
    public bool IsOfUsedId { get; init; }

    /// <summary>If set, a repeated erasure has no effect in another shard, or on an aggregate that was created later.</summary>
    [OmittedWhileEmpty]
    public SeenLog? Seen { get; init; }
}

/// <summary>The part of a shard's log whose events a sender has searched.</summary>
internal sealed record SeenLog(int Shard, long Index);

/// <summary>An erasure, with the parts of the feeds that have the earlier events of its id.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Stamp">The erasure's stamp; zero for an erasure below <see cref="Feature.Erasure"/>.</param>
/// <param name="After">The event before the <see cref="AggregateErased"/>, in the feed of the erasing shard.</param>
/// <param name="Follows">The ends of the id's events in the feeds of earlier shards.</param>
internal sealed record ListedErasure(string Id, long Stamp, long After, IReadOnlyList<ShardFeedOffset> Follows)
{
    /// <summary>
    /// True if it repeats a recorded erasure after a restore. A record of its own stamp would make the restore of a later backup erase an
    /// aggregate that has reused the id.
    /// </summary>
    [OmittedWhileEmpty]
    public bool IsRepeated { get; init; }
}

/// <summary>A snapshot part with some of the erasures that no purge has completed.</summary>
/// <param name="Items">The erasures, oldest first.</param>
/// <param name="UnlistedUpTo">The last event that may be an erasure which is neither listed nor purged.</param>
internal sealed record UnpurgedErasures(IReadOnlyList<ListedErasure> Items, long UnlistedUpTo) : IShardPart, IRegionMessage;

/// <summary>Queries a shard for an <see cref="ErasurePage"/>.</summary>
/// <param name="From">The least <see cref="ListedErasure.After"/>.</param>
internal sealed record ListErasures(long From) : IRegionMessage
{
    /// <summary>The character at which the next piece of a long id begins. Version 2.0.0 sets none, and gets only whole ids.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? IdFrom { get; init; }
}

/// <summary>Some of the erasures that no purge has completed, oldest first.</summary>
internal sealed record ErasurePage(IReadOnlyList<ListedErasure> Items, bool HasMore) : IRegionMessage
{
    /// <summary>If positive, the only item has just a piece of its id, which has this many characters.</summary>
    [OmittedWhileEmpty]
    public int IdLength { get; init; }

    /// <summary>False below <see cref="Feature.Erasure"/>.</summary>
    public bool IsSupported { get; init; }

    /// <inheritdoc cref="UnpurgedErasures" path="/param[@name='UnlistedUpTo']" />
    public long UnlistedUpTo { get; init; }

    /// <summary>True if the node that has answered has a backup directory for the region.</summary>
    public bool HasBackupDirectory { get; init; }

    /// <summary>The time at which the node that has answered has started the region; zero from version 2.0.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long MemberStartedAt { get; init; }

    /// <inheritdoc cref="SliceOwnership.Restored" />
    public RestoredSlices? Restored { get; init; }

    /// <summary>The stamp at which the shard was last restored; zero if it never was.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long RestoredAt { get; init; }

    /// <summary>The index of the shard's last fork.</summary>
    public long LastFork { get; init; }
}

/// <summary>The slices of a shard at the cut of the backup from which it was restored.</summary>
/// <param name="Stamp">The shard's greatest stamp at that cut. A later erasure in these slices has a greater one.</param>
/// <param name="Slices">A bit for each slice that the shard served or was sending, starting with the lowest bit of the first byte.</param>
internal sealed record RestoredSlices(long Stamp, byte[] Slices)
{
    public bool Has(int slice) => (Slices[slice / 8] & (1 << (slice % 8))) != 0;
}

/// <summary>Tells a shard, and then group 0, that the erasures after a restore's backup are repeated. The reply is true.</summary>
internal sealed record ErasuresRepeated : IRegionMessage;

/// <summary>Tells group 0 that the recorded erasures up to a stamp are purged, or were undone on purpose. The reply is true.</summary>
internal sealed record SettleErasures(long UpTo) : IRegionMessage;

/// <summary>Tells a shard that a purge is complete. The reply is false if a fork may have undone some of its steps.</summary>
/// <param name="Before">The purge covers the erasures with a lower <see cref="ListedErasure.After"/>.</param>
/// <param name="Scanned">The last event among which the purge has looked for unlisted erasures.</param>
/// <param name="LastFork">The <see cref="ErasurePage.LastFork"/> at the start of the purge.</param>
internal sealed record ForgetErasures(long Before, long Scanned, long LastFork) : IRegionMessage;

/// <summary>Makes a shard close the open chunk of its feed, if that has an event up to a number. The reply is true.</summary>
internal sealed record CloseChunk(long UpTo) : IRegionMessage;

/// <summary>Queries a shard for the <see cref="ChunkPage"/> that starts with the first event after a position.</summary>
internal sealed record ListChunks(long After) : IRegionMessage;

/// <summary>Some full chunks of a feed.</summary>
/// <param name="Chunks">The chunks, in order; empty if no full chunk follows the position.</param>
/// <param name="Last">The feed's last event.</param>
/// <param name="Slowest">The subscription that has passed the fewest events; null for none.</param>
/// <param name="Passed">The last event that all subscriptions have passed.</param>
internal sealed record ChunkPage(IReadOnlyList<ChunkForm> Chunks, long Last, string? Slowest, long Passed) : IRegionMessage;

/// <summary>
/// Makes a shard replace events with stubs. It has no event, because each replica derives a chunk's new form from its own copy. The reply
/// is false if another purge has changed one of the chunks meanwhile.
/// </summary>
internal sealed record EraseEvents(IReadOnlyList<ChunkForm> Chunks) : IRegionMessage;

/// <summary>A <see cref="FeedChunk"/> in a message.</summary>
internal sealed record ChunkForm(long Number, long First, int Count, long EndedAtTicks, int Length, ulong Digest, byte[] Erased)
{
    public static ChunkForm Of(FeedChunk chunk) => new(
        chunk.Number, chunk.First, chunk.Count, chunk.EndedAtTicks, chunk.Length, chunk.Digest, chunk.Erased.ToByteArray(isUnsigned: true));

    public FeedChunk ToChunk() =>
        new(Number, First, Count, EndedAtTicks, Length, Digest) { Erased = new BigInteger(Erased, isUnsigned: true) };
}

/// <summary>
/// A command that makes a shard trim its feed now, as far as its subscriptions allow. The reply is the number of the oldest retained event.
/// </summary>
/// <param name="UpTo">The last event that should go. Later events in the same chunk go with it.</param>
internal sealed record PurgeFeed(long UpTo) : IRegionMessage;

/// <summary>
/// A command that makes a shard remove the data of erased aggregates from some of the replies that it keeps for retries. The reply is the
/// position at which to continue, or null after the last step.
/// </summary>
/// <param name="Region">The shard's region.</param>
/// <param name="Erased">The aggregates, of any region; see <see cref="Keys.RequestKey.SubjectOf(string)"/>.</param>
/// <param name="From">The reply to the previous step; empty for the first.</param>
internal sealed record PurgeReplies(string Region, IReadOnlyList<ulong> Erased, string From) : IRegionMessage;

/// <summary>Queries a shard for the number of pending effects whose aggregates have ended. Their messages are in its snapshots.</summary>
internal sealed record CountOrphanedEffects : IRegionMessage
{
    /// <summary>If set, the shard counts the work that it has set aside for these aggregates of <see cref="Region"/> instead.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ulong>? Erased { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Region { get; init; }

    /// <summary>True to count the calls of the <see cref="Erased"/>, and their unhandled refusals. Version 2.0.0 ignores it.</summary>
    [OmittedWhileEmpty]
    public bool OnlyCalls { get; init; }

    /// <summary>If set, the shard counts its pending calls to these aggregates, and the answers that it keeps, instead.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ulong>? Targets { get; init; }
}
