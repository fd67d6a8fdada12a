namespace Akka.Smr.Model.Health;

/// <summary>The health of a group, from best to worst. The numbers are the values of the gauge <c>smr.group.health</c>.</summary>
internal enum HealthLevel
{
    /// <summary>The group has no problem.</summary>
    Healthy = 0,

    /// <summary>The group can write, or at a standby follow, but has a problem.</summary>
    Degraded = 1,

    /// <summary>The group cannot write, or at a standby has no replica that follows.</summary>
    Unavailable = 2,
}

/// <summary>The result of <see cref="HealthRules.Judge"/>.</summary>
/// <param name="Level">The health.</param>
/// <param name="MayFail">The number of members that may stop, whichever they are, without stopping writes; negative without writes.</param>
/// <param name="Leader">The leader's name; null if none is known.</param>
/// <param name="Summary">The state of the group in a few words.</param>
/// <param name="Advice">The consequence or the remedy; may be empty.</param>
/// <param name="Problems">At most one problem for each member, followed by those of the whole group.</param>
internal sealed record GroupVerdict(
    HealthLevel Level, int MayFail, string? Leader, string Summary, string Advice, IReadOnlyList<HealthProblem> Problems)
{
    /// <summary>The health as the HTTP API and the tool name it.</summary>
    public string Health => NameOf(Level);

    public static string NameOf(HealthLevel level) => level switch
    {
        HealthLevel.Healthy => "healthy",
        HealthLevel.Degraded => "degraded",
        _ => "unavailable",
    };

    public HealthProblem? ProblemOf(string member) => Problems.FirstOrDefault(problem => problem.Member == member);
}
