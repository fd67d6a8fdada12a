using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;

namespace Akka.Smr.Aggregates.Protocol.Keys;

/// <summary>The result of a shard's check of a <see cref="RequestKey"/>. The values are stored.</summary>
internal enum KeyVerdict
{
    None = 0,

    /// <summary>The key belongs to another request. A final reply is the outcome of that request.</summary>
    Mismatch = 1,

    /// <summary>The key was claimed for another home, which the reply's only ticket names.</summary>
    Elsewhere = 2,

    /// <summary>The sequence number may have been used, and its outcome has expired.</summary>
    Stale = 3,

    /// <summary>The transaction is recorded in a client session, as in version 1.1.0. The caller must retry in that session.</summary>
    InSession = 4,

    /// <summary>The shard does not serve the key's owner. The caller must send a <see cref="ClaimKey"/> first.</summary>
    Unclaimed = 5,

    /// <summary>The key is now claimed for the home. The reply's only ticket has the time of the claim.</summary>
    Claimed = 6,

    /// <summary>Like <see cref="Claimed"/>, for a claim that existed.</summary>
    ClaimedAgain = 7,

    /// <summary>The key was first used as the name of a session.</summary>
    WasSession = 8,

    /// <summary>The session's name was first used as an idempotency key.</summary>
    WasKey = 9,
}

/// <summary>Binds a key to the home that keeps its outcome, so that a transaction with another home cannot use the key too.</summary>
/// <param name="Id">The key's owner.</param>
/// <param name="Home">The transaction's home.</param>
internal sealed record ClaimKey(string Id, AggregateAddress Home) : TransactionMessage(Id);

/// <summary>Queries the record of a key at an aggregate. The <see cref="TransactionReply"/> is final if the key has an outcome.</summary>
internal sealed record FindKey(string Id, UInt128 Key) : IRegionMessage
{
    /// <summary>The hash of the name of the reader that asks for the key of its event; zero for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public uint Reader { get; init; }
}

/// <summary>
/// A chunk of a page of keys. These pages precede the aggregates of their batch. A version that would drop the keys refuses this type.
/// </summary>
internal sealed record KeyTransfer(TransferChunk Chunk) : IRegionMessage;

/// <summary>The keys that the target of a handover has stored for slices that it does not serve yet.</summary>
/// <param name="Batch">The batch.</param>
/// <param name="After">The source's position after the last page.</param>
/// <param name="Slices">The slices of the keys so far.</param>
internal sealed record IncomingKeys(TransferBatchId Batch, string After, int[] Slices);
