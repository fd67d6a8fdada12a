namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>A read that may lag, such as a local query or the events that a reader has received.</summary>
/// <param name="Reader">Describes the read.</param>
/// <param name="At">The time of its end.</param>
/// <param name="List">The list.</param>
/// <param name="Values">The values that it saw.</param>
internal sealed record StaleRead(string Reader, TimeSpan At, ListId List, int[] Values);

/// <summary>Two answers that cannot both come from one history.</summary>
internal sealed record Contradiction(Attempt First, Attempt Second, string Check);

/// <summary>Records everything that the clients of one workload have sent and received.</summary>
internal sealed class ClientLog(IRun run, IReadOnlyList<Part> parts)
{
    private readonly Dictionary<string, string> _meanings = [];
    private long _position;

    public List<Operation> Operations { get; } = [];

    public List<StaleRead> StaleReads { get; } = [];

    public List<Contradiction> Contradictions { get; } = [];

    /// <summary>The number of attempts that were done.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>The time at which a write was last acknowledged.</summary>
    public TimeSpan LastWriteAt { get; private set; }

    /// <summary>Returns true if an attempt was rejected in a way that rules out an effect.</summary>
    public bool IsRejectedForGood(Attempt attempt) => RepeatedCommand.IsRejectedForGood(
        run, attempt.Answer.Outcome, attempt.Answer.Rejection, attempt.Answer.Detail, command => command.BelongsTo(attempt));

    /// <summary>Returns the histories as far as they are known now.</summary>
    public Histories Histories() => new(run.Forks, parts);

    public Attempt Sent(Operation operation, string node, int starts = 0)
    {
        if (operation.Attempts.Count == 0)
            Operations.Add(operation);
        operation.Attempts.Add(new Attempt(operation, node, run.World.Now)
        {
            Sender = (node, starts),
            SentPosition = ++_position,
        });
        return operation.Attempts[^1];
    }

    public void Answered(Attempt attempt, Answer answer)
    {
        var operation = attempt.Operation;
        foreach (var other in operation.Attempts.Where(other => operation.IsWrite && answer.IsFinal && other.Answer.IsFinal))
        {
            run.Count(answer.IsEvicted ? "retry after an eviction" : "retry of a decided write");
            if (answer.IsEvicted || other.Answer.IsEvicted ? other.Answer.Outcome != answer.Outcome : $"{other.Answer}" != $"{answer}")
                Contradictions.Add(new Contradiction(other, attempt, Violations.RetryDiffers));
        }

        (attempt.AnsweredAt, attempt.AnsweredPosition, attempt.Answer) = (run.World.Now, ++_position, answer);
        Acknowledged += answer.IsDone ? 1 : 0;
        LastWriteAt = answer.IsDone && operation.IsWrite ? run.World.Now : LastWriteAt;
        if (operation.IsWrite && run.RepeatedCommands.Exists(command => command.BelongsTo(attempt)))
            run.Count("command repeated before its answer");
        run.Count($"answer {(answer.IsFinal ? answer.Outcome : answer)}");
        if (answer.Rejection is SmrRejection.TooLarge or SmrRejection.NotSerializable or SmrRejection.InvalidKey)
            run.Fail(Violations.UnexpectedError, $"{operation}: {answer.Detail}");
    }

    /// <summary>Checks that a token, such as an offset or a version, has one meaning in all histories.</summary>
    public void Means(string token, string meaning)
    {
        if (!_meanings.TryAdd(token, meaning) && _meanings[token] != meaning)
            run.Fail(Violations.Token, $"The {token} stood for {_meanings[token]}, and now stands for {meaning}.");
    }
}
