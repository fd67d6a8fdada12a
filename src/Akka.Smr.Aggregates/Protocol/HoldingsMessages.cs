using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Queries a shard for its <see cref="Holdings"/>.</summary>
internal sealed record GetHoldings : IRegionMessage;

/// <summary>
/// Makes a shard refuse all further requests of some handovers, which may still be in transit. The reply is its <see cref="Holdings"/>.
/// </summary>
/// <param name="UpTo">The number of the last handover to stop.</param>
internal sealed record StopHandovers(long UpTo) : IRegionMessage;

/// <summary>A shard's position in the handover protocol. Its slices change only together with this value, or by a recovery.</summary>
/// <param name="Decided">The last incoming batch on which it has decided.</param>
/// <param name="Closed">The last outgoing handover that it has closed.</param>
/// <param name="Outgoing">The outgoing batch that awaits a decision; null for none.</param>
internal readonly record struct HandoverPosition(TransferBatchId Decided, long Closed, TransferBatchId? Outgoing)
{
    /// <summary>The last handover of which the shard was the source.</summary>
    internal long LastOutgoing => Math.Max(Closed, Outgoing?.Handover ?? 0);

    /// <summary>The last handover that the shard knows.</summary>
    internal long Last => Math.Max(LastOutgoing, Decided.Handover);
}

/// <summary>A shard's record of the owners of all slices.</summary>
/// <param name="Position">Its position in the handover protocol.</param>
/// <param name="Owners">For each slice, this shard, the shard to which it has given the slice, or zero.</param>
/// <param name="OutgoingTo">The target of the outgoing batch.</param>
/// <param name="OutgoingSlices">The slices of that batch, whose data it still has.</param>
/// <param name="IsUnconfirmed">See <see cref="SliceOwnership.IsUnconfirmed"/>.</param>
internal sealed record Holdings(
    HandoverPosition Position, IReadOnlyList<int> Owners, int OutgoingTo, IReadOnlyList<int> OutgoingSlices, bool IsUnconfirmed)
    : IRegionMessage
{
    /// <summary>See <see cref="SliceOwnership.Transactions"/>.</summary>
    [OmittedWhileEmpty]
    public Transactions.TransactionClock? Transactions { get; init; }

    /// <summary>The node that has answered the query for a restored or unconfirmed shard; null in any other reply.</summary>
    [OmittedWhileEmpty]
    public ShardHost? Host { get; init; }

    /// <summary>The region's history on the node that has answered the query; null for none. It is never in a command's reply.</summary>
    [OmittedWhileEmpty]
    public string? History { get; init; }

    /// <summary>The stores that have a <see cref="CopySubscription"/>; null for none. They are never in a command's reply.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<string>? Copies { get; init; }

    /// <summary>The shard's calls; null from version 2.0.0. They are never in a command's reply.</summary>
    [OmittedWhileEmpty]
    public ShardCallStatus? Calls { get; init; }
}

/// <summary>A node with a replica of a shard. It must have started every region with which the shard has shared a transaction.</summary>
/// <param name="Address">The node's address.</param>
/// <param name="Regions">The regions that were started on it.</param>
internal sealed record ShardHost(string Address, IReadOnlyList<string> Regions);

/// <summary>
/// Ends a shard's part in a recovery. The shard discards its copies of other shards' slices, starts its missing slices empty, and returns
/// to service. The reply is false, and nothing changes, if the shard has left the position at which it was inspected.
/// </summary>
/// <param name="Expected">The position from its <see cref="Holdings"/>.</param>
/// <param name="Owners">The shard of each slice.</param>
internal sealed record AssignSlices(HandoverPosition Expected, IReadOnlyList<int> Owners) : IRegionMessage;

/// <summary>
/// An <see cref="AssignSlices"/> for a shard that needed no recovery, and gains slices. Another shard may have issued versions for them in
/// a part of its log that is lost.
/// </summary>
/// <param name="Assignment">The assignment.</param>
/// <param name="Fork">The <see cref="SliceOffsets.Fork"/> of the gained slices: the time in microseconds.</param>
internal sealed record AssignForkedSlices(AssignSlices Assignment, long Fork) : IRegionMessage;
