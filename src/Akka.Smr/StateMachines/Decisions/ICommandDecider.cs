using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Decisions;

/// <summary>
/// Implemented by a state machine that can replicate decisions instead of commands. The leader decides a command on speculative state and
/// logs the result. Every replica applies that result without running the command's handler.
/// </summary>
/// <remarks>
/// A speculation is the state of one entity after the decisions that are not applied yet. It is opaque to the caller, and null stands for
/// the applied state. Only <see cref="Commit"/> changes the applied state.
/// </remarks>
[ExtensionApi]
internal interface ICommandDecider
{
    /// <summary>Returns true if a serialized command must be decided. The result does not depend on the user's code.</summary>
    bool MustDecide(ReadOnlyMemory<byte> command);

    /// <summary>Returns what a command addresses; null if it is logged as it is.</summary>
    CommandTarget? TargetOf(object command);

    /// <summary>
    /// Returns the speculation on which a command is decided. It is also the speculation after the command if the command fails.
    /// </summary>
    object Prepare(object command, object? speculation);

    /// <summary>Like <see cref="Prepare(object, object)"/>, for a decider whose commands may read and change other entities.</summary>
    object Prepare(object command, object? speculation, ISpeculations others) => Prepare(command, speculation);

    /// <summary>
    /// Returns how long after its arrival a command waits for its entity's lock; null if it need not wait. A command whose time is over is
    /// decided in spite of the lock. With <see cref="TimeSpan.MaxValue"/> it waits as long as its sender does, and is then dropped.
    /// </summary>
    TimeSpan? WaitOf(object command, object prepared) => null;

    /// <summary>Returns true if a client's command may add an entity or a key to the memory.</summary>
    bool NeedsMemory(object command, object prepared, long clusterTimeTicks) => false;

    /// <summary>Returns true if the <see cref="DecisionDraft.Staged"/> of a client's command takes more memory than it frees.</summary>
    bool Grows(object command, object? staged) => false;

    /// <summary>Returns true if a command's handler is asynchronous.</summary>
    bool IsAsync(object command);

    /// <summary>Starts an asynchronous handler.</summary>
    IAsyncDecision Start(object command, object prepared, ApplyContext context, CancellationToken cancellationToken);

    /// <summary>
    /// Decides a command, or completes the decision of an asynchronous handler. Returns null and a reason if it is refused.
    /// </summary>
    DecisionDraft? Decide(object command, object prepared, IAsyncDecision? started, out CommandFailure? refusal);

    /// <summary>Returns the change that a failed command makes. It is thread-safe and runs no user code.</summary>
    byte[] ChangeOfFailure(object command);

    /// <summary>Computes the result of a change without changing the applied state.</summary>
    /// <param name="change">See <see cref="DecisionDraft.Change"/>.</param>
    /// <param name="verifies">False if an operator has accepted results that differ from the leader's.</param>
    /// <exception cref="ResultMismatchException">The result differs from the leader's.</exception>
    object Stage(ReadOnlyMemory<byte> change, bool verifies);

    /// <summary>
    /// Applies the result of <see cref="Stage"/>, or the <see cref="DecisionDraft.Staged"/> of this replica's own decision.
    /// </summary>
    void Commit(object staged);
}

/// <summary>Gives a decision the speculations of other entities than that of its command.</summary>
[ExtensionApi]
internal interface ISpeculations
{
    /// <summary>The name of the session of the command that is being decided; empty for none.</summary>
    ReadOnlyMemory<byte> SessionName { get; }

    /// <summary>
    /// Returns an entity's speculation, and whether it has undecided commands. Those rely on its state not being changed.
    /// </summary>
    (object? Speculation, bool HasWaiting) Of(string entity);
}

/// <summary>The addressee of a command.</summary>
/// <param name="Entity">
/// The entity, whose commands are decided in order. Null for a command that is logged as it is, after all earlier commands of the
/// partition.
/// </param>
/// <param name="Partition">The part of the state to which the entity belongs.</param>
[ExtensionApi]
internal readonly record struct CommandTarget(string? Entity, int Partition);

/// <summary>An asynchronous handler that has started.</summary>
[ExtensionApi]
internal interface IAsyncDecision
{
    /// <summary>Completes when the handler has returned.</summary>
    Task Completion { get; }

    /// <summary>False if the state that the handler saw may have changed, so that the handler must run again.</summary>
    bool IsCurrent { get; }
}

/// <summary>The result of deciding a command.</summary>
/// <param name="Change">The serialized change to the state.</param>
/// <param name="Reply">The reply to the caller.</param>
/// <param name="Speculation">The speculation after the change.</param>
[ExtensionApi]
internal sealed record DecisionDraft(byte[] Change, object? Reply, object Speculation)
{
    /// <summary>The limit for the reply and <see cref="StateBytes"/> together.</summary>
    public const int MaxStateBytes = 256 << 20;

    /// <summary>The size of a whole state in the change, which does not count against the limit of a decision.</summary>
    public int StateBytes { get; init; }

    /// <summary>
    /// The result that <see cref="ICommandDecider.Stage"/> would compute, with whatever only the leader needs; null for none.
    /// </summary>
    public object? Staged { get; init; }

    /// <summary>The messages in the change that every member must be able to read and handle.</summary>
    public IReadOnlyList<RequiredMessage> Required { get; init; } = [];

    /// <summary>The other entities that it changes, each with its speculation afterwards. It must not lock or unlock them.</summary>
    public IReadOnlyList<(CommandTarget Target, object Speculation)>? Others { get; init; }

    /// <summary>True if it ends the lock of its entity; see <see cref="ICommandDecider.WaitOf"/>.</summary>
    public bool Unlocks { get; init; }

    /// <summary>The reason why this draft would drop an effect or its result, which is then set aside instead; null for none.</summary>
    public string? Unfinished { get; init; }

    /// <summary>True if an <see cref="Unfinished"/> effect stays pending instead, because it is ordered. Nothing is logged then.</summary>
    public bool KeepsEffect { get; init; }
}

/// <summary>A message inside a decision, serialized so that a member can check it like a command.</summary>
/// <param name="Type">The type of the user's message.</param>
/// <param name="Payload">The message as a <see cref="Values.Payloads.UserPayload"/>.</param>
[ExtensionApi]
internal readonly record struct RequiredMessage(Type Type, ReadOnlyMemory<byte> Payload)
{
    /// <summary>Distinguishes further questions about one type, which members answer separately; zero for the type itself.</summary>
    public ulong Variant { get; init; }

    /// <summary>A feature that the decision uses, which is checked instead of a message; null for a message.</summary>
    public Feature? Feature { get; private init; }

    public static RequiredMessage Of(Feature feature) => new(typeof(Feature), default) { Feature = feature };
}
