using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.Aggregates.Protocol.Transactions;

/// <summary>The kinds of <see cref="TransactionReply"/>. The values are stored in sessions.</summary>
internal enum ReplyStatus
{
    /// <summary>The message has had its effect. For <see cref="CommitSteps"/> and <see cref="ResolveAttempt"/>: it has committed.</summary>
    Done = 0,

    /// <summary>A handler has refused its step, or has thrown.</summary>
    Refused = 1,

    /// <summary>An aggregate does not have the expected version.</summary>
    Conflict = 2,

    /// <summary>Another attempt holds the aggregate's lock.</summary>
    Locked = 3,

    /// <summary>The aggregates cannot be decided in one entry now. All but the home must be prepared first.</summary>
    Separate = 4,

    /// <summary>The attempt cannot commit any more. A new attempt must begin after <see cref="TransactionReply.Fence"/>.</summary>
    Aborted = 5,

    /// <summary>The shard cannot take part now, or the caller has given up. The detail has the reason.</summary>
    Unavailable = 6,
}

/// <summary>A shard's reply to a <see cref="TransactionMessage"/>.</summary>
internal sealed record TransactionReply(ReplyStatus Status)
{
    /// <summary>The attempt that is answered. A session may repeat the reply to an earlier attempt.</summary>
    public AttemptId Attempt { get; init; }

    /// <summary>The stamp of the lock, of the commit, or else of the message's entry.</summary>
    public long Stamp { get; init; }

    /// <summary>The number of the shard that replies.</summary>
    public int Shard { get; init; }

    public IReadOnlyList<StepResult> Results { get; init; } = [];

    /// <summary>For <see cref="PrepareSteps"/>: true if the lock holds changes.</summary>
    public bool HasChanges { get; init; }

    /// <summary>For <see cref="ResolveAttempt"/>: the locks that the commit names.</summary>
    public IReadOnlyList<Ticket> Tickets { get; init; } = [];

    /// <summary>The step that could not run; null for none.</summary>
    public int? Step { get; init; }

    public string Detail { get; init; } = "";

    /// <summary>The <c>FailureCause</c> of <see cref="ReplyStatus.Refused"/>; null if it is unknown.</summary>
    public byte[]? Cause { get; init; }

    /// <summary>
    /// The cause of <see cref="ReplyStatus.Unavailable"/> in a decoded reply. It is not written: decisions and sessions store replies, and
    /// every replica encodes them again in a purge, where an earlier release would drop a new field and diverge.
    /// </summary>
    public ReasonCode Code { get; init; }

    /// <summary>See <see cref="TransactionClock.Fence"/>.</summary>
    public long Fence { get; init; }

    /// <summary>Identifies the aggregates and kinds of a transaction's steps, if it has a session; otherwise zero.</summary>
    public long Fingerprint { get; init; }

    /// <summary>Identifies the steps' values in a client session. Null with a key, or if the caller or the leader runs 1.1.0.</summary>
    public RequestFingerprint? Content { get; init; }

    public KeyVerdict Verdict { get; init; }

    /// <summary>The entry of this reply, for a command with an <see cref="AggregateEnvelope.Cause"/>. A key does not store it.</summary>
    public GroupPosition? Position { get; init; }

    /// <summary>True if the reply is the outcome of the transaction, and not only of one attempt.</summary>
    public bool IsFinal => Status is ReplyStatus.Done or ReplyStatus.Refused or ReplyStatus.Conflict;

    /// <summary>True if the shard takes the message only after its region was compared with the regions that the message names.</summary>
    public bool AwaitsComparison => Status == ReplyStatus.Unavailable && Code == ReasonCode.RegionNotCompared;

    /// <summary>Creates the reply to a single command or query that is done.</summary>
    public static TransactionReply Done(byte[] reply, AggregateVersion version) =>
        new(ReplyStatus.Done) { Results = [new StepResult(0, reply, version)] };

    /// <summary>Creates a reply without an outcome.</summary>
    public static TransactionReply Of(KeyVerdict verdict) => new(ReplyStatus.Unavailable) { Verdict = verdict };
}
