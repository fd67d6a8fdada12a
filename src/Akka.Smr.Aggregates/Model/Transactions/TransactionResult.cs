using Akka.Smr.Calls;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Aggregates;

/// <summary>The result of a transaction, or of a read of several aggregates. Expected failures are returned as values.</summary>
public sealed record TransactionResult
{
    /// <summary>
    /// The outcome, as far as it is known. <see cref="SmrOutcome.Done"/>: all steps have taken effect. <see cref="SmrOutcome.Failed"/>: a
    /// step was refused, and none has taken effect. <see cref="SmrOutcome.Rejected"/>: this call has had no effect and never will.
    /// <see cref="SmrOutcome.Unknown"/>: either all steps take effect or none does.
    /// </summary>
    public SmrOutcome Outcome { get; init; }

    /// <summary>The transaction's id, which its events carry; see <see cref="AggregateEvent.TransactionId"/>.</summary>
    public string Id { get; init; } = "";

    /// <summary>
    /// The hybrid timestamp of the commit, in UTC ticks. It is greater than that of every earlier transaction that has an aggregate in
    /// common with this one. Zero unless a transaction, or a read at a stamp, is done.
    /// </summary>
    public long Stamp { get; init; }

    /// <summary>If it is done, the reply of each step, in the order in which the steps were added. An expectation has null.</summary>
    public IReadOnlyList<object?> Replies { get; init; } = [];

    /// <summary>If it is done, the version of each step's aggregate after that step.</summary>
    public IReadOnlyList<AggregateVersion> Versions { get; init; } = [];

    /// <summary>The position of the step that was refused or could not run, from 0; null if the cause lies in no single step.</summary>
    public int? FailedStep { get; init; }

    /// <summary>True if it has failed because an aggregate no longer has the expected version.</summary>
    public bool IsConflict { get; init; }

    /// <summary>Tells a refusal, a conflict and an exception apart, if the outcome is <see cref="SmrOutcome.Failed"/>.</summary>
    public SmrFailure Failure { get; init; }

    /// <summary>The value with which a step's handler has refused; null if it gave none.</summary>
    public object? RefusalValue { get; init; }

    /// <summary>The reason, if the outcome is <see cref="SmrOutcome.Rejected"/>.</summary>
    public SmrRejection Rejection { get; init; }

    /// <summary>The reason, if the outcome is <see cref="SmrOutcome.Unknown"/>.</summary>
    public UnknownReason Unknown { get; init; }

    /// <summary>An explanation for every outcome except <see cref="SmrOutcome.Done"/>. For a refused step, the handler's reason.</summary>
    public string? Detail { get; init; }

    /// <summary>
    /// For <see cref="SmrRejection.KeyReused"/>, the result of the request that first used the key or number; null if it is not known.
    /// </summary>
    public TransactionResult? FirstOutcome { get; init; }

    /// <summary>True if <see cref="Outcome"/> is <see cref="SmrOutcome.Done"/>.</summary>
    public bool IsDone => Outcome == SmrOutcome.Done;

    /// <summary>Returns the reply of a step.</summary>
    /// <typeparam name="T">The type of the reply.</typeparam>
    /// <param name="step">The step's position, from 0.</param>
    /// <exception cref="InvalidOperationException">The transaction is not done, or the reply has another type.</exception>
    public T Reply<T>(int step)
    {
        if (!IsDone)
            throw new InvalidOperationException($"The transaction has no replies, because its outcome is {Outcome}: {Detail}");
        ArgumentOutOfRangeException.ThrowIfNegative(step);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(step, Replies.Count);
        return UnionType.TryConvert<T>(Replies[step], out var reply)
            ? reply
            : throw new InvalidOperationException($"The reply of step {step} is {UnionType.Describe(Replies[step])}, and not {typeof(T)}.");
    }

    /// <summary>Prints only the members that apply to the outcome.</summary>
    public override string ToString() => $"TransactionResult {{ Outcome = {Outcome}, Id = {Id}, " + Outcome switch
    {
        SmrOutcome.Done => $"Stamp = {Stamp}, Replies = [{string.Join(", ", Replies)}] }}",
        SmrOutcome.Failed => $"FailedStep = {FailedStep}, IsConflict = {IsConflict}, Failure = {Failure}, Detail = {Detail} }}",
        SmrOutcome.Rejected => $"Rejection = {Rejection}, Detail = {Detail} }}",
        _ => $"Unknown = {Unknown}, Detail = {Detail} }}",
    };
}
