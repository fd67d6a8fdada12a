using Akka.Smr.Model.Health;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>A <see cref="HealthProblem"/> in a response.</summary>
internal sealed record ProblemView(string? Member, string Kind, string State, string Text, string? Detail)
{
    /// <summary>See <see cref="HealthProblem.IsProgress"/>.</summary>
    public bool IsProgress { get; init; }

    public static ProblemView[] Of(GroupVerdict verdict) =>
    [
        .. verdict.Problems.Select(static problem =>
            new ProblemView(problem.Member, problem.KindName, problem.State, problem.Text, Remedies.InCommands(problem.Detail))
            {
                IsProgress = problem.IsProgress,
            }),
    ];

    /// <summary>
    /// Returns a replica's warning, or else the reason why the group cannot rely on it although it has no fault. Clients that predate the
    /// field <c>problems</c> thus do not take such a member for healthy.
    /// </summary>
    public static string? WarningOf(GroupStatus status, GroupVerdict verdict) => Remedies.InCommands(
        status.Warning() ?? (verdict.ProblemOf(status.Node) is { IsOutOfStep: true } problem ? problem.Detail : null));
}
