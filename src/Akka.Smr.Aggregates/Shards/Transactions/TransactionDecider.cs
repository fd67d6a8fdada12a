using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Shards.Erasures;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>
/// Passes the messages of transactions to the <see cref="TransactionProtocol"/>, and all other commands to the <see cref="ShardDecider"/>,
/// which never sees a record with <see cref="OpenTransactions"/>. It divides logged decisions between the two appliers in the same way.
/// </summary>
internal sealed class TransactionDecider(
    ShardDecider commands, ChangeApplier changes, StepRunner steps, TransactionProtocol protocol, TransactionApplier transactions,
    GrowthCheck growth) : ICommandDecider
{
    public bool MustDecide(ReadOnlyMemory<byte> command) => AggregateEnvelopeCodec.SliceOf(command) is not null;

    public CommandTarget? TargetOf(object command) =>
        command is TransactionMessage message ? TransactionProtocol.TargetOf(message.Id) : ShardDecider.TargetOf(command);

    public object Prepare(object command, object? speculation, ISpeculations others) =>
        command is CommitSteps { Participants.Count: > 1 } or ForgetCommits { Commits.Count: > 1 }
            ? (Prepared)Prepare(command, speculation) with { Others = others }
            : Prepare(command, speculation);

    public object Prepare(object command, object? speculation)
    {
        // Other aggregates stay locked until their home answers, even if its own state is unreadable.
        if (command is ResolveAttempt && speculation is not Prepared { IsUnread: false })
            return Prepared.Unread;
        if (command is TransactionMessage message)
            return Prepared.Of(protocol.RecordOf(message.Id, speculation));
        if (ErasureRules.Decides(command))
            return commands.Erasures.Prepare(((AggregateCommand)command).Id, speculation);
        var prepared = (Prepared)commands.Prepare(command, speculation);
        return prepared.Before is { Transactions: { } open } before
            ? With(open, (Prepared)commands.Prepare(command, Prepared.Of(before.WithoutTransactions())))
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

    public bool Grows(object command, object? staged) => growth.Grows(staged);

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

    public DecisionDraft? Decide(object command, object prepared, IAsyncDecision? started, out CommandFailure? refusal)
    {
        var known = (Prepared)prepared;
        if (command is TransactionMessage message)
            return protocol.Decide(message, known, started, out refusal);
        if (known.Before?.Transactions is not { } open)
            return commands.Decide(command, prepared, started, out refusal);
        return commands.Decide(command, WithoutTransactions(known), started, out refusal) is { } draft
            ? draft with { Speculation = With(open, (Prepared)draft.Speculation), Staged = With(open, (Staged?)draft.Staged) }
            : null;
    }

    public byte[] ChangeOfFailure(object command) => command is TransactionMessage ? [] : ShardDecider.ChangeOfFailure(command);

    public object Stage(ReadOnlyMemory<byte> change, bool verifies)
    {
        if (TransactionChange.IsOne(change.Span))
            return transactions.Stage(TransactionChange.Decode(change), verifies);
        var decided = AggregateChange.Decode(change);
        var before = decided.IsEmpty ? null : changes.Find(decided);
        var staged = changes.Stage(decided, before?.WithoutTransactions(), verifies);
        return before?.Transactions is { } open ? With(open, staged)! : staged;
    }

    public void Commit(object staged)
    {
        if (staged is StagedTransaction transaction)
            transactions.Commit(transaction);
        else
            changes.Commit((Staged)staged);
    }

    private static Prepared WithoutTransactions(Prepared prepared) => prepared.Before?.Transactions is null
        ? prepared
        : prepared with { Before = prepared.Before.WithoutTransactions(), After = prepared.After?.WithoutTransactions() };

    private static Prepared With(OpenTransactions open, Prepared prepared) =>
        prepared with { Before = AggregateRecord.With(prepared.Before, open), After = AggregateRecord.With(prepared.After, open) };

    private static Staged? With(OpenTransactions open, Staged? staged) =>
        staged is null ? null : staged with { After = AggregateRecord.With(staged.After, open) };

    /// <summary>Stands for the asynchronous handler of a step that does not run, because its aggregate is locked.</summary>
    private sealed class SkippedHandler : IAsyncDecision
    {
        public Task Completion => Task.CompletedTask;

        public bool IsCurrent => false;
    }
}
