using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Prepared = Akka.Smr.Aggregates.Shards.ShardDecider.Prepared;
using Staged = Akka.Smr.Aggregates.Shards.ShardDecider.Staged;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>
/// Adds transactions to a shard's decider. It decides the messages of the transaction protocol, and passes all other commands on. The
/// <see cref="ShardDecider"/> never sees a record with <see cref="OpenTransactions"/>.
/// </summary>
/// <param name="commands">Decides single commands.</param>
/// <param name="steps">Runs the steps of transactions.</param>
/// <param name="shard">The shard's state machine.</param>
/// <param name="apply">Its context.</param>
/// <param name="store">The aggregates.</param>
/// <param name="slices">The slices, and the clock that travels with them.</param>
/// <param name="options">The shard's options.</param>
/// <param name="system">The actor system.</param>
internal sealed partial class TransactionDecider(
    ShardDecider commands, StepRunner steps, StateMachineApi shard, ApplyContext apply, AggregateStore store, HandoverParticipant slices,
    ShardOptions options, Actor.ActorSystem system) : ICommandDecider
{
    public bool MustDecide(ReadOnlyMemory<byte> command) => commands.MustDecide(command);

    public CommandTarget? TargetOf(object command) =>
        command is TransactionMessage message ? TargetOf(message.Id) : commands.TargetOf(command);

    public object Prepare(object command, object? speculation, ISpeculations others) =>
        command is CommitSteps { Participants.Count: > 1 } or ForgetCommits { Commits.Count: > 1 }
            ? (Prepared)Prepare(command, speculation) with { Others = others }
            : Prepare(command, speculation);

    public object Prepare(object command, object? speculation)
    {
        if (command is TransactionMessage message)
            return SpeculationOf(RecordOf(message.Id, speculation));
        var prepared = (Prepared)commands.Prepare(command, speculation);
        return prepared.Before is { Transactions: { } open } before
            ? With(open, (Prepared)commands.Prepare(command, SpeculationOf(before.WithoutTransactions())))
            : prepared;
    }

    public TimeSpan? WaitOf(object command, object prepared) => ((Prepared)prepared).Before?.Transactions?.Lock is not { } held
        ? null
        : command switch
        {
            PrepareSteps repeated when repeated.Attempt == held.Attempt => null,
            StepsMessage message => message.Wait,
            QueryAfterLock => held.HasChanges ? TimeSpan.MaxValue : null,
            TransactionMessage => null,
            _ => TimeSpan.MaxValue,
        };

    public bool IsAsync(object command) => command is TransactionMessage
        ? command is StepsMessage { Participants: [var only] } && steps.AsyncCommandOf(only) is not null
        : commands.IsAsync(command);

    public IAsyncDecision Start(object command, object prepared, ApplyContext context, CancellationToken cancellationToken)
    {
        if (command is not StepsMessage message)
            return commands.Start(command, WithoutTransactions((Prepared)prepared), context, cancellationToken);
        return ((Prepared)prepared).Before?.Transactions?.Lock is not null
            ? new SkippedHandler()
            : commands.Start(
                steps.AsyncCommandOf(message.Participants[^1])!, WithoutTransactions((Prepared)prepared), context, cancellationToken);
    }

    public DecisionDraft? Decide(object command, object prepared, IAsyncDecision? started, out string refusal)
    {
        var known = (Prepared)prepared;
        if (command is TransactionMessage message)
            return Decide(message, known, started, out refusal);
        if (known.Before?.Transactions is not { } open)
            return commands.Decide(command, prepared, started, out refusal);
        return commands.Decide(command, WithoutTransactions(known), started, out refusal) is { } draft
            ? draft with { Speculation = With(open, (Prepared)draft.Speculation), Staged = With(open, (Staged?)draft.Staged) }
            : null;
    }

    public byte[] ChangeOfFailure(object command) => command is TransactionMessage ? [] : commands.ChangeOfFailure(command);

    public object Stage(ReadOnlyMemory<byte> change, bool verifies)
    {
        if (TransactionChange.IsOne(change.Span))
            return Stage(TransactionChange.Decode(change), verifies);
        var decided = AggregateChange.Decode(change);
        var before = decided.IsEmpty ? null : commands.Find(decided);
        var staged = commands.Stage(decided, before?.WithoutTransactions(), verifies);
        return before?.Transactions is { } open ? With(open, staged)! : staged;
    }

    public void Commit(object staged)
    {
        if (staged is StagedTransaction transaction)
            Commit(transaction);
        else
            commands.Commit(staged);
    }

    private static CommandTarget TargetOf(string id) => new(id, Slices.Of(id));

    private static Prepared SpeculationOf(AggregateRecord? record) => new(record, record);

    private static Prepared WithoutTransactions(Prepared prepared) => prepared.Before?.Transactions is null
        ? prepared
        : prepared with { Before = prepared.Before.WithoutTransactions(), After = prepared.After?.WithoutTransactions() };

    private static Prepared With(OpenTransactions open, Prepared prepared) =>
        prepared with { Before = AggregateRecord.With(prepared.Before, open), After = AggregateRecord.With(prepared.After, open) };

    private static Staged? With(OpenTransactions open, Staged? staged) =>
        staged is null ? null : staged with { After = AggregateRecord.With(staged.After, open) };

    private AggregateRecord? RecordOf(string id, object? speculation) => speculation is Prepared known ? known.After : store.Find(id);

    /// <summary>Stands for the asynchronous handler of a step that does not run, because its aggregate is locked.</summary>
    private sealed class SkippedHandler : IAsyncDecision
    {
        public Task Completion => Task.CompletedTask;

        public bool IsCurrent => false;
    }
}
