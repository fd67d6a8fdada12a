using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Protocol.Transactions;

/// <summary>Identifies one attempt to commit a transaction. Locks and commit records belong to an attempt.</summary>
/// <param name="Begun">The caller's time in UTC ticks. See <see cref="TransactionClock.Fence"/>.</param>
/// <param name="Nonce">A random number.</param>
internal readonly record struct AttemptId(long Begun, long Nonce)
{
    /// <summary>Returns the form that the ids of transactions and the keys of their effects use.</summary>
    public string ToHex() => $"{Begun:x16}{Nonce:x16}";
}

/// <summary>Names an aggregate of any region.</summary>
internal readonly record struct AggregateAddress(string Region, string Id)
{
    public override string ToString() => $"\"{Identifiers.OnOneLine(Id)}\" of the region \"{Region}\"";
}

/// <summary>The kinds of <see cref="Step"/>. The values are stored.</summary>
internal enum StepKind
{
    Command = 0,
    Query = 1,
    Expect = 2,

    /// <summary>Reads the version only.</summary>
    Version = 3,
}

/// <summary>One step of a transaction.</summary>
/// <param name="Index">Its position among all steps, as the caller has added them.</param>
/// <param name="Kind">Its kind.</param>
/// <param name="Message">The user's command or query; null for the other kinds.</param>
/// <param name="Expected">The version that an expectation requires.</param>
internal sealed record Step(int Index, StepKind Kind, object? Message = null, AggregateVersion Expected = default);

/// <summary>All steps of a transaction for one aggregate, in order.</summary>
internal sealed record Participant(string Id, IReadOnlyList<Step> Steps)
{
    /// <summary>The transaction's <see cref="CallMetadata"/>, which is the same for all its aggregates; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }
}

/// <summary>The result of a step.</summary>
/// <param name="Index">The step's position.</param>
/// <param name="Reply">The reply as a <c>UserPayload</c>; empty for none.</param>
/// <param name="Version">The aggregate's version after the step.</param>
internal sealed record StepResult(int Index, byte[] Reply, AggregateVersion Version)
{
    // No payload format has this number, so version 1.1.0 reports a transaction that is done, with an unreadable reply.
    private const byte PurgedReply = 0xFF;

    /// <summary>True if a purge has removed the reply.</summary>
    public bool IsPurged => Reply is [PurgedReply];

    /// <summary>Returns the result without its reply.</summary>
    public StepResult Purged() => this with { Reply = [PurgedReply] };
}

/// <summary>Identifies a lock. No two locks of an aggregate have the same stamp.</summary>
/// <param name="Aggregate">The locked aggregate.</param>
/// <param name="Stamp">The stamp of the entry that took the lock.</param>
internal readonly record struct Ticket(AggregateAddress Aggregate, long Stamp);

/// <summary>States that an entry of one shard relies on the log of another shard, up to a stamp.</summary>
/// <param name="Group">The name of the other shard's group.</param>
/// <param name="Stamp">The stamp of its entry.</param>
internal readonly record struct Dependency(string Group, long Stamp)
{
    /// <summary>States only that a shard shares a transaction with a region. It names group 0, which has no stamps.</summary>
    public static Dependency OnRegion(string region) => new($"{region}.0", 1);
}
