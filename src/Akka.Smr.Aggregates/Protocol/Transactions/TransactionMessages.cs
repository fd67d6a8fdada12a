using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Clients;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.Aggregates.Protocol.Transactions;

/// <summary>
/// A message of the transaction protocol. It addresses an aggregate and never a shard, so it follows the aggregate through splits and
/// merges. Unless stated otherwise, it may be repeated and delayed at will, and its reply is a <see cref="TransactionReply"/>.
/// </summary>
/// <param name="Id">The aggregate's id.</param>
internal closed record TransactionMessage(string Id) : IEntityMessage
{
    public AttemptId Attempt { get; init; }

    /// <summary>A stamp that the sender has seen. The entry for this message gets a greater one.</summary>
    public long Stamp { get; init; }

    /// <summary>The shards' entries on which this message relies.</summary>
    public IReadOnlyList<Dependency> Dependencies { get; init; } = [];

    /// <inheritdoc cref="TransactionReply.Fingerprint" />
    public long Fingerprint { get; init; }

    /// <inheritdoc cref="TransactionReply.Content" />
    public RequestFingerprint? Content { get; init; }

    /// <summary>The key under which the outcome is stored; null for none.</summary>
    public RequestKey? Key { get; init; }

    /// <inheritdoc />
    public bool HoldsLocks { get; init; }

    object IEntityMessage.Message => this;

    /// <summary>Returns the regions on which this message relies, except for the one that it is sent to.</summary>
    public IEnumerable<string> RegionsOtherThan(string region) =>
        Dependencies.Select(static dependency => TransactionClock.RegionOf(dependency.Group)).Where(other => other != region).Distinct();

    object IEntityMessage.For(MessageKind kind) => this;
}

/// <summary>A message with steps, which the aggregates' handlers run.</summary>
/// <param name="Participants">The steps by aggregate. The message addresses the last one.</param>
internal closed record StepsMessage(IReadOnlyList<Participant> Participants)
    : TransactionMessage(Participants[^1].Id), IReserveUser, ICompositeCommand
{
    bool IReserveUser.MayUseReserve => false;

    IEnumerable<object> ICompositeCommand.Parts =>
        from participant in Participants
        from step in participant.Steps
        where step.Message is not null
        select step.Kind == StepKind.Command
            ? (object)new AggregateCommand(participant.Id, step.Message!)
            : new AggregateQuery(participant.Id, step.Message!);

    /// <inheritdoc cref="Participant.Metadata" />
    public IReadOnlyDictionary<string, string>? Metadata => Participants[0].Metadata;

    /// <summary>The transaction's id.</summary>
    public string Transaction { get; init; } = "";

    /// <summary>How long the message may wait for the lock of another attempt.</summary>
    public TimeSpan Wait { get; init; }
}

/// <summary>Runs the steps of one aggregate, stores their changes without applying them, and locks the aggregate.</summary>
/// <param name="Participants">The steps of exactly one aggregate.</param>
/// <param name="Home">The aggregate at which the outcome is decided.</param>
/// <param name="ResolveAfter">The time after which the shard asks the home for the outcome.</param>
internal sealed record PrepareSteps(IReadOnlyList<Participant> Participants, AggregateAddress Home, TimeSpan ResolveAfter)
    : StepsMessage(Participants);

/// <summary>
/// Runs and applies the remaining steps, and commits the attempt in the same entry. It is the only message that is not idempotent, so it
/// is always sent in a session.
/// </summary>
/// <param name="Participants">The remaining steps. The last aggregate is the home; the others are expected in its shard.</param>
internal sealed record CommitSteps(IReadOnlyList<Participant> Participants) : StepsMessage(Participants)
{
    /// <summary>The locks that hold changes.</summary>
    public IReadOnlyList<Ticket> Tickets { get; init; } = [];

    /// <summary>The results of the prepared steps. They become part of the reply, so that a retry can get them.</summary>
    public IReadOnlyList<StepResult> Results { get; init; } = [];
}

/// <summary>Queries one aggregate with steps that change nothing. It does not wait for a lock.</summary>
internal sealed record ReadSteps(IReadOnlyList<Participant> Participants) : StepsMessage(Participants);

/// <summary>Records the outcome of an attempt that will never commit, unless the transaction's key or session has one.</summary>
internal sealed record RecordOutcome(string Id, TransactionReply Outcome) : TransactionMessage(Id);

/// <summary>Ends a lock. A commit applies the stored changes, with the message's stamp as that of their events.</summary>
/// <param name="Id">The locked aggregate.</param>
/// <param name="Ticket">The stamp of the lock. Zero matches any lock of the attempt, and is valid only if the attempt has aborted.</param>
/// <param name="IsCommitted">False to discard the changes.</param>
internal sealed record FinishLock(string Id, long Ticket, bool IsCommitted) : TransactionMessage(Id);

/// <summary>Asks the home for the record of an attempt's commit. If there is none, the attempt can no longer commit.</summary>
internal sealed record ResolveAttempt(string Id) : TransactionMessage(Id);

/// <summary>Removes the records of commits that all participants have applied. Records in other shards are skipped.</summary>
internal sealed record ForgetCommits(IReadOnlyList<(string Home, AttemptId Attempt)> Commits) : TransactionMessage(Commits[0].Home);

/// <summary>The command of the timer that runs while an aggregate is locked, or has records of commits.</summary>
internal sealed record TransactionTimer(string Id, bool IsOfLock) : TransactionMessage(Id);

/// <summary>A query that has met a lock.</summary>
internal closed record LockedAggregateQuery(string Id, object Query) : TransactionMessage(Id)
{
    /// <inheritdoc cref="AggregateQuery.WantsVersion" />
    public bool WantsVersion { get; init; }
}

/// <summary>Runs a query like a command, so that it waits for a lock in the order of arrival. The reply is that of the query.</summary>
internal sealed record QueryAfterLock(string Id, object Query) : LockedAggregateQuery(Id, Query);

/// <summary>Runs a query on the state from before the aggregate was locked. The reply is that of the query.</summary>
internal sealed record QueryDespiteLock(string Id, object Query) : LockedAggregateQuery(Id, Query);
