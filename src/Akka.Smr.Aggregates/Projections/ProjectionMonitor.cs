using Akka.Actor;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Keeps the status of a projection on this node. The runner writes it, and any thread reads it.</summary>
internal sealed class ProjectionMonitor(ProjectionIdentity projection, ProjectionSettings settings, ITimeProvider clock)
{
    private volatile Facts _facts = new(ProjectionState.Waiting);

    public ProjectionStatus Status
    {
        get
        {
            var facts = _facts;
            var lag = LagOf(facts);
            return new ProjectionStatus
            {
                Name = projection.Name,
                Version = projection.Version,
                Source = projection.Source,
                State = facts.State,
                Runner = facts.Runner.Length > 0 ? facts.Runner.Split(' ')[0] : null,
                Lag = lag,
                Problem = facts.Problem.Length > 0 ? facts.Problem : null,
                IsDegraded = facts.State == ProjectionState.Stopped || SqlErrors.IsRefusal(facts.Problem) || lag > settings.MaxLag,
            };
        }
    }

    public TimeSpan Lag => LagOf(_facts);

    /// <summary>Adopts a row that was just written or read. The lag stays constant.</summary>
    public void Show(ProjectionState state, ProjectionRow row) =>
        _facts = new Facts(state) { Runner = row.Runner, Problem = row.Problem, Lag = row.Lag };

    /// <summary>Adopts a row that has had no active runner for some time. The lag grows.</summary>
    public void ShowUnattended(ProjectionState state, ProjectionRow row, TimeSpan time) =>
        _facts = new Facts(state) { Problem = row.Problem, BehindSince = clock.Now.UtcTicks - row.Lag.Ticks - time.Ticks };

    public void ShowPaused() => _facts = new Facts(ProjectionState.Paused);

    /// <summary>Records the publication time of the oldest event that is being applied. The lag grows.</summary>
    public void ShowUncommitted(long utcTicks) => _facts = _facts with { BehindSince = utcTicks };

    /// <summary>Records that this node has ceased to run the projection. The lag grows from its present value.</summary>
    public void ShowFailure(ProjectionState state, string problem) =>
        _facts = new Facts(state) { Problem = problem, BehindSince = clock.Now.UtcTicks - Lag.Ticks };

    private TimeSpan LagOf(Facts facts) => facts.BehindSince is { } since ? new(Math.Max(0, clock.Now.UtcTicks - since)) : facts.Lag;

    private sealed record Facts(ProjectionState State)
    {
        public string Runner { get; init; } = "";

        public string Problem { get; init; } = "";

        public TimeSpan Lag { get; init; }

        /// <summary>The UTC ticks from which a growing lag is counted; null while it is constant.</summary>
        public long? BehindSince { get; init; }
    }
}
