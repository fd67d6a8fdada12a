using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>A message from the leader's replica to its <see cref="DecisionPipeline"/>, or from the pipeline to itself.</summary>
internal interface IPipelineMessage : ILocalMessage;

/// <summary>To the state machine: this replica is the leader, and has applied all entries of earlier terms.</summary>
/// <param name="Round">See <see cref="CommandsDecided.Round"/>.</param>
/// <param name="Next">The position of the next entry in the log.</param>
/// <param name="ClusterTimeOffset">The cluster time minus the node's monotonic clock.</param>
/// <param name="Seed">Seeds the random numbers of handlers.</param>
internal sealed record StartDeciding(long Round, EntryId Next, TimeSpan ClusterTimeOffset, ulong Seed) : IPipelineMessage;

/// <summary>To the state machine: a simulation has increased the <see cref="StartDeciding.ClusterTimeOffset"/>.</summary>
internal sealed record ClusterTimeSkipped(TimeSpan Step) : IPipelineMessage;

/// <summary>To the state machine: leadership is lost. The replica answers all commands that are not applied.</summary>
internal sealed record StopDeciding : IPipelineMessage
{
    public static StopDeciding Instance { get; } = new();
}

/// <summary>To the state machine: decide these commands, which have passed admission.</summary>
/// <param name="Commands">The proposals as they would be logged, each with its deserialized command if it has one.</param>
/// <param name="NextIndex">The index of the next entry in the log.</param>
internal sealed record DecideCommands((Proposal Proposal, object? Command)[] Commands, LogIndex NextIndex) : IPipelineMessage
{
    /// <summary>The reason to reject those that <see cref="ICommandDecider.NeedsMemory"/> selects; null if there is room.</summary>
    public string? MemoryRefusal { get; init; }

    /// <summary>The reason to reject those whose decision <see cref="ICommandDecider.Grows"/>; null if there is room.</summary>
    public string? GrowthRefusal { get; init; }
}

/// <summary>To the state machine: not all results were logged. All later ones of the same round are ignored.</summary>
/// <param name="Round">The new round.</param>
/// <param name="Refused">The tickets of the results that the log has refused. Their senders retry.</param>
/// <param name="FirstUnused">The first ticket of those that must be decided again.</param>
/// <param name="NextIndex">The index of the next entry in the log.</param>
internal sealed record DecisionsReturned(long Round, IReadOnlyList<long> Refused, long FirstUnused, LogIndex NextIndex) : IPipelineMessage
{
    /// <summary>The ticket of a result that a member cannot apply, and whose command was rejected; zero for none.</summary>
    public long Rejected { get; init; }
}

/// <summary>From the pipeline to itself: an asynchronous handler has completed, or a deadline is due.</summary>
/// <param name="Entity">The entity whose handler has completed; null for a deadline.</param>
internal sealed record ContinueDeciding(string? Entity) : IPipelineMessage;

/// <summary>From the state machine: the entries to propose, in order.</summary>
/// <param name="Round">Counts the starts and the returns, so that the replica can ignore results that were made before one.</param>
/// <param name="Results">The results.</param>
internal sealed record CommandsDecided(long Round, IReadOnlyList<DecidedCommand> Results) : ILocalMessage
{
    /// <summary>The waiters of the commands that wait for an asynchronous handler.</summary>
    public IReadOnlyList<long> Deferred { get; init; } = [];

    /// <summary>The waiters of the commands that were dropped without a result, and must be refused.</summary>
    public IReadOnlyList<long> Dropped { get; init; } = [];

    /// <summary>The commands that must be rejected for a lack of memory; null for none.</summary>
    public IReadOnlyList<(Proposal Proposal, string Refusal)>? WithoutMemory { get; init; }

    /// <summary>True if the state machine was slow to decide its latest commands; see <see cref="DecisionPipeline.IsSlow"/>.</summary>
    public bool HasSlowHandlers { get; init; }
}

/// <summary>The entries for one command.</summary>
/// <param name="Ticket">Numbers the results of a leadership.</param>
/// <param name="Original">The command's proposal. The waiter of a timer's command is negative.</param>
/// <param name="FirstIndex">The index that the first entry must get.</param>
/// <param name="Parts">See <see cref="DecisionParts"/>; null if the command is logged as it is.</param>
/// <param name="Required">See <see cref="DecisionDraft.Required"/>.</param>
internal sealed record DecidedCommand(
    long Ticket, Proposal Original, LogIndex FirstIndex, byte[][]? Parts, IReadOnlyList<RequiredMessage> Required)
{
    /// <inheritdoc cref="PendingCommand.Body" />
    public ReadOnlyMemory<byte> Body { get; init; }
}

/// <summary>From the state machine: scheduled work that the leader cannot run, or null once there is none.</summary>
internal sealed record ScheduledWorkBlocked(string? Reason) : ILocalMessage;

/// <summary>A state machine's progress with the switch to decisions.</summary>
/// <param name="SwitchedAt">See <see cref="DecisionState.SwitchedAt"/>.</param>
/// <param name="LastCommandAt">The last entry for which this state machine instance has run a command handler; zero for none.</param>
internal readonly record struct DecisionProgress(LogIndex SwitchedAt, LogIndex LastCommandAt);
