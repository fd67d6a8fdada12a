using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Protocol.Transactions;

/// <summary>Queries a shard for its <see cref="ShardTransactions"/>.</summary>
internal sealed record GetTransactions : IRegionMessage
{
    /// <summary>Selects the parts of transactions with this other region; null for all. Version 1.1.0 always lists all.</summary>
    [OmittedWhileEmpty]
    public string? SharedWith { get; init; }
}

/// <summary>The open transactions of a shard.</summary>
/// <param name="Oldest">The oldest locks and records of commits.</param>
/// <param name="Locks">The number of all locks.</param>
/// <param name="Commits">The number of all records.</param>
internal sealed record ShardTransactions(IReadOnlyList<OpenPart> Oldest, int Locks, int Commits) : IRegionMessage;

/// <summary>A lock, or the record of a commit.</summary>
/// <param name="Id">The aggregate that has it.</param>
/// <param name="Transaction">The transaction's id.</param>
/// <param name="Attempt">The attempt.</param>
/// <param name="Stamp">The stamp of the lock or the commit.</param>
/// <param name="Home">The home of a lock; null for a record, which is at its home.</param>
/// <param name="Steps">See <see cref="OpenTransaction.Steps"/>.</param>
internal sealed record OpenPart(string Id, string Transaction, AttemptId Attempt, long Stamp, AggregateAddress? Home, int Steps)
{
    /// <summary>The content of a record, within the node of its shard's leader; otherwise null.</summary>
    [JsonIgnore]
    public TransactionReply? Outcome { get; init; }
}

/// <summary>Records where a recovery has cut off a shard's stamps, as <see cref="RestoredStamps"/>. The reply is its holdings.</summary>
/// <param name="Except">The regions with which the recovery has compared the shard.</param>
internal sealed record AwaitComparison(IReadOnlyList<string> Except) : IRegionMessage;

/// <summary>Tells a restored or recovered shard that it was compared with the other shards. The reply is true.</summary>
/// <param name="Stamp">The greatest of its stamps on which another shard relies.</param>
internal sealed record ConfirmTransactions(long Stamp) : IRegionMessage
{
    /// <summary>The regions with which it may share transactions from now on; see <see cref="RestoredStamps"/>.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<string> ComparedWith { get; init; } = [];

    /// <summary>See <see cref="CallRecords.Accepted"/>.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<GroupPosition> AcceptedCalls { get; init; } = [];
}

/// <summary>Makes a shard forget its transactions and calls with a region. The reply is false if a transaction is open.</summary>
/// <param name="Region">The retired region.</param>
/// <param name="IgnoresOpen">True to forget the region even then.</param>
internal sealed record ForgetRegion(string Region, bool IgnoresOpen) : IRegionMessage;

/// <summary>Asks another node to resolve an overdue lock, whose home has not answered the sender. There is no reply.</summary>
internal sealed record ResolveLock(string Region, OpenPart Lock) : IRegionMessage;

/// <summary>A local message from a shard's leader to its region: these transactions have been open for too long.</summary>
internal sealed record OverdueTransactions(IReadOnlyList<OpenPart> Parts) : INoSerializationVerificationNeeded;
