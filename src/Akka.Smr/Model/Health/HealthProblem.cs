using System.Text.Json;

namespace Akka.Smr.Model.Health;

/// <summary>A reason why a group is not healthy.</summary>
/// <param name="Member">The member's name; null for a problem of the whole group.</param>
/// <param name="Kind">The kind.</param>
/// <param name="State">A few words that follow the member's name, such as "does not answer", or the name of its fault.</param>
/// <param name="Detail">The full text, with the remedy; null if there is nothing to add.</param>
internal sealed record HealthProblem(string? Member, ProblemKind Kind, string State, string? Detail = null)
{
    /// <summary>The kind as the HTTP API names it.</summary>
    public string KindName => JsonNamingPolicy.SnakeCaseLower.ConvertName(Kind.ToString());

    /// <summary>The problem as a short sentence.</summary>
    public string Text => Kind == ProblemKind.Fault ? $"{Member} has a fault ({State})." : $"{Member ?? "The group"} {State}.";

    /// <summary>True if the member reports no fault, and yet the group cannot rely on it.</summary>
    public bool IsOutOfStep => Kind is ProblemKind.CutOff or ProblemKind.CatchingUp or ProblemKind.Replaying or ProblemKind.BrokenLink;

    /// <summary>True if the member is absent or cut off, because its node was stopped in order a short while ago.</summary>
    public bool IsExpected { get; init; }

    /// <summary>True if the problem is a step of a restart or of a change of members, which needs no repair.</summary>
    public bool IsProgress => IsExpected || Kind is ProblemKind.Starting or ProblemKind.CatchingUp or ProblemKind.Replaying
        or ProblemKind.Changing or ProblemKind.FetchingEvents;
}

/// <summary>The kinds of <see cref="HealthProblem"/>. Their names are part of the HTTP API.</summary>
internal enum ProblemKind
{
    Silent,
    Fault,
    Starting,
    CutOff,
    CatchingUp,
    Replaying,
    Changing,
    FetchingEvents,
    Warning,
    NoLeader,
    TooFewReplicas,
    BrokenLink,
    Repairing,
    Storage,
}
