namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>The answer to one attempt.</summary>
/// <param name="Outcome">The outcome. A failure is final for the operation, and a rejection concerns only this attempt.</param>
/// <param name="Lists">The list after each step, where the answer shows it. For a failure, the list on which a step was refused.</param>
internal sealed record Answer(SmrOutcome Outcome, params int[]?[] Lists)
{
    public static Answer None { get; } = new(SmrOutcome.Unknown);

    /// <summary>Further content that every retry must repeat, such as a transaction's stamp.</summary>
    public string Identity { get; init; } = "";

    /// <summary>The entry of a write, in the log of the group that stores its list; zero if the answer does not name it.</summary>
    public (long Index, long Term) Entry { get; init; }

    public SmrRejection Rejection { get; init; }

    public UnknownReason Unknown { get; init; }

    public string? Detail { get; init; }

    /// <summary>True if a session remembers the outcome, but has evicted the reply.</summary>
    public bool IsEvicted { get; init; }

    public bool IsDone => Outcome == SmrOutcome.Done;

    public bool IsFinal => Outcome is SmrOutcome.Done or SmrOutcome.Failed;

    public override string ToString() => IsFinal
        ? $"{Outcome} {string.Join(' ', Lists.Select(static list => $"{list?.Length}:{list?.LastOrDefault()}"))} {Identity}".TrimEnd()
        : $"{Outcome} {(Outcome == SmrOutcome.Rejected ? Rejection : Unknown)}";
}

/// <summary>One transmission of an operation. Its outcome stays unknown if its node dies.</summary>
internal sealed class Attempt(Operation operation, string node, TimeSpan sentAt)
{
    public Operation Operation => operation;

    /// <summary>The node, and the number of its starts.</summary>
    public (string Node, int Starts) Sender { get; init; }

    public TimeSpan SentAt => sentAt;

    public TimeSpan AnsweredAt { get; set; } = TimeSpan.MaxValue;

    /// <summary>The position among the log's sends and answers. Times cannot order those of one instant.</summary>
    public long SentPosition { get; init; }

    /// <inheritdoc cref="SentPosition" />
    public long AnsweredPosition { get; set; }

    public Answer Answer { get; set; } = Answer.None;

    public override string ToString() => $"{node} {sentAt.TotalSeconds:0.000}"
        + (AnsweredAt == TimeSpan.MaxValue ? " unanswered" : $"-{AnsweredAt.TotalSeconds:0.000} {Answer}");
}
