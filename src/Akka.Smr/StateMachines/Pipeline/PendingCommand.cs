using Akka.Smr.Raft;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>A command in the <see cref="DecisionPipeline"/>, from its arrival until it is applied or refused.</summary>
internal sealed class PendingCommand(long number, Proposal proposal, TimeSpan arrivedAt)
{
    /// <summary>The arrival number.</summary>
    public long Number => number;

    public Proposal Proposal => proposal;

    public TimeSpan ArrivedAt => arrivedAt;

    /// <summary>The serialized command.</summary>
    public ReadOnlyMemory<byte> Body { get; set; }

    /// <summary>The deserialized command, until a handler has had it: a handler may mutate it.</summary>
    public object? Command { get; set; }

    public DecisionTrigger Trigger { get; set; }

    public OrderStamp Order { get; set; }

    /// <summary>False for the command of a timer, and for the result of an effect.</summary>
    public bool IsFromClient => Trigger is { Timer: null, Effect: null };

    /// <summary>The timer whose command this is; null for other commands.</summary>
    public PendingTimer? Timer { get; init; }

    /// <summary>The queue of its entity; null for a command that is logged as it is.</summary>
    public EntityQueue? Queue { get; set; }

    /// <summary>The queues of the other entities that its result in flight changes; null for none.</summary>
    public List<EntityQueue>? OtherQueues { get; set; }

    /// <summary>The command's asynchronous handler, once it has started.</summary>
    public RunningHandler? Handler { get; set; }

    /// <summary>True once its caller was notified that it waits for an asynchronous handler or a lock.</summary>
    public bool IsDeferred { get; set; }

    /// <summary>
    /// The decision that fails the command, without its position and reason. It is set while the handler runs, so that the replica can log
    /// it if the handler never returns.
    /// </summary>
    public LoggedDecision Failure { get; set; }

    /// <summary>Set with <see cref="Failure"/>, unless the command is from a client.</summary>
    public RunningWork? Work { get; set; }

    /// <summary>See <see cref="DecidedCommand.Ticket"/>.</summary>
    public long Ticket { get; set; }

    /// <summary>See <see cref="DecisionDraft.Staged"/>.</summary>
    public object? Staged { get; set; }

    /// <summary>Identifies its session and sequence number while it is in flight. Different commands rarely share a value.</summary>
    public (long Session, long Sequence)? SessionKey { get; set; }

    /// <inheritdoc cref="IWorkKeeper.Keep" />
    public KeptWork? Keep(string reason, bool isStuck = false) => Work?.Keeper.Keep(
        Work.Command, new FailedAttempt(Body, reason, Failure.Seed, Failure.UtcTicks) { IsStuck = isStuck });

    /// <summary>Returns the decision that fails the command, and keeps its work if it has any.</summary>
    public LoggedDecision FailureWith(string reason, KeptWork? kept) => kept is null
        ? Failure.Failed(reason)
        : (Failure with { Change = kept.Change }).Failed($"{kept.Description} {reason}");
}

/// <summary>The deserialized command of a timer or an effect, with what any thread needs to keep it after a failure.</summary>
internal sealed record RunningWork(IWorkKeeper Keeper, object Command);

/// <summary>An asynchronous handler with its deadline.</summary>
internal sealed record RunningHandler(IAsyncDecision Decision, TimeSpan Deadline, CancellationTokenSource Cancellation)
{
    /// <summary>True if the deadline has passed before the handler completed.</summary>
    public bool HasTimedOut { get; set; }

    public bool IsFinished => HasTimedOut || Decision.Completion.IsCompleted;

    /// <summary>
    /// Signals the handler's token. The user's callbacks run on the thread pool, so they can neither block nor fail the caller.
    /// </summary>
    public void Cancel() => _ = Cancellation.CancelAsync();
}

/// <summary>The commands of one entity that are not applied yet.</summary>
internal sealed class EntityQueue(string entity, int partition)
{
    public string Entity => entity;

    public int Partition => partition;

    /// <summary>The commands without a result, in order.</summary>
    public LinkedList<PendingCommand> Waiting { get; } = [];

    /// <summary>The number of commands with a result that is not applied yet.</summary>
    public int InFlight { get; set; }

    /// <summary>True if one of them may be a retry, which moves its sender's lane without a decision.</summary>
    public bool HasRetryInFlight { get; set; }

    /// <summary>The number of those commands that belong to another entity's queue.</summary>
    public int Joined { get; set; }

    /// <summary>The commands that wait for the entity's lock, in order; null for none. They precede <see cref="Waiting"/>.</summary>
    public List<PendingCommand>? Parked { get; set; }

    /// <summary>True if the last decision has ended the lock, and the parked commands have not been resumed yet.</summary>
    public bool IsUnlocked { get; set; }

    /// <summary>The number of the entity's own commands that are not applied yet.</summary>
    public int Count => InFlight - Joined + Waiting.Count + (Parked?.Count ?? 0);

    /// <summary>The entity's state after those results; null for the applied state.</summary>
    public object? Speculation { get; set; }

    /// <summary>The asynchronous handler of the first waiting command; null if there is none.</summary>
    public RunningHandler? Handler => Waiting.First?.Value.Handler;
}
