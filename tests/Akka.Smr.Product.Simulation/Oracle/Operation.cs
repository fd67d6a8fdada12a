namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>A step of an operation. It appends the values, if any, and may then read the list.</summary>
internal sealed record Step(ListId List, params int[] Values)
{
    /// <summary>True if the step starts a timer or an effect, which later appends the negation of its first value.</summary>
    public bool HasFollowUp { get; init; }

    public override string ToString() => $"{List}+[{string.Join(' ', Values)}]";
}

/// <summary>An atomic request of a client. It takes effect at most once in each history, however often it is sent.</summary>
internal sealed class Operation(string name, IReadOnlyList<Step> steps)
{
    public string Name => name;

    public IReadOnlyList<Step> Steps => steps;

    public List<Attempt> Attempts { get; } = [];

    /// <summary>True for a command to a group or an aggregate, which keeps its order among those of its node.</summary>
    public bool IsOrdered { get; init; }

    public bool IsWrite => steps.Any(static step => step.Values.Length > 0);

    /// <summary>The latest attempt that was done or refused.</summary>
    public Attempt? Decided => Attempts.FindLast(static attempt => attempt.Answer.IsFinal);

    public override string ToString() => $"{name} {string.Join(", ", steps)} {{{string.Join("; ", Attempts)}}}";
}
