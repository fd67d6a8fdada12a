using Akka.Smr.Aggregates.Protocol.Transactions;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>
/// Reads several aggregates as of one moment, without a write if possible. It reads all of them, and then all again. If no aggregate was
/// locked and no version has changed, the replies were all valid at the moment between the two rounds.
/// </summary>
/// <param name="host">Sends the messages.</param>
/// <param name="request">The queries.</param>
/// <param name="readWithLocks">Runs the request as a transaction instead.</param>
/// <param name="answer">Receives the result, unless <paramref name="readWithLocks"/> is called.</param>
internal sealed class ConsistentRead(
    ITransactionHost host, TransactionRequest request, Action readWithLocks, Action<TransactionResult> answer)
{
    private const int MaxConflicts = 3;

    private readonly List<(string Region, Participant Steps)> _parts = request.InLockOrder();
    private List<StepResult>? _previous;
    private int _conflicts;

    public void Start()
    {
        var (results, missing) = (new SmrResult<object?>[_parts.Count], _parts.Count);
        foreach (var (index, (region, steps)) in _parts.Index())
        {
            host.Send(region, new ReadSteps([steps]), session: null, result =>
            {
                results[index] = result;
                if (--missing == 0)
                    OnRound(results);
            });
        }
    }

    private void OnRound(SmrResult<object?>[] results)
    {
        if (Array.FindIndex(results, static result => !result.IsDone) is >= 0 and var failed)
        {
            answer(TransactionResults.OfHarmless(results[failed], _parts[failed].Steps.Steps[0].Index));
            return;
        }

        var replies = Array.ConvertAll(results, static result => (TransactionReply)result.Value!);
        var steps = replies.SelectMany(static reply => reply.Results).ToList();
        if (Array.Find(replies, static reply => reply.Status is not (ReplyStatus.Done or ReplyStatus.Locked)) is { } refusal)
        {
            Answer(refusal);
        }
        else if (Array.Exists(replies, static reply => reply.Status == ReplyStatus.Locked) || !CanBeValidated(steps))
        {
            readWithLocks();
        }
        else if (_parts.Count == 1 || _previous?.Zip(steps, IsSame).All(static same => same) == true)
        {
            Answer(new TransactionReply(ReplyStatus.Done) { Results = steps });
        }
        else if (_previous is not null && ++_conflicts == MaxConflicts)
        {
            readWithLocks();
        }
        else
        {
            _previous = steps;
            Start();
        }
    }

    // A reply may also depend on timers, which the version does not cover.
    private static bool IsSame(StepResult one, StepResult other) => one.Version == other.Version && one.Reply.SequenceEqual(other.Reply);

    // An aggregate without events may have been created and ended between two rounds.
    private bool CanBeValidated(List<StepResult> steps) =>
        _parts.Count == 1 || !steps.Exists(static step => step.Version == AggregateVersion.None);

    private void Answer(TransactionReply reply) => answer(TransactionResults.Of(reply, request.Steps.Count, host.Serialization));
}
