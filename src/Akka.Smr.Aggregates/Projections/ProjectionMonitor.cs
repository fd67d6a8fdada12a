using Akka.Actor;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Keeps the status of a projection on this node. The runner and the operations write it, and any thread reads it.</summary>
internal sealed class ProjectionMonitor(ProjectionIdentity projection, ProjectionSettings settings, ITimeProvider clock)
{
    // The feeds keep all events for a paused projection, and a purge waits for it. So a forgotten pause must be noticed.
    private static readonly TimeSpan MaxPause = TimeSpan.FromDays(1);

    private volatile Facts _facts = new(ProjectionState.Waiting);
    private volatile ProjectionRow? _timedOut;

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
                IsSubscriber = projection.IsSubscriber,
                IsPausedByOperator = facts.PausedAt is not null,
                FailingEvent = facts.FailingEvent.Length > 0 ? facts.FailingEvent : null,
                Skipped = facts.Skipped,
                IsDegraded = facts.PausedAt is { } pausedAt
                    ? clock.Now.UtcTicks - pausedAt > MaxPause.Ticks
                    : facts.State == ProjectionState.Stopped || SqlErrors.IsRefusal(facts.Problem) || lag > settings.MaxLag,
            };
        }
    }

    /// <summary>The problem and the streak of this node's attempts to reset or change the row, which are not stored.</summary>
    public ProjectionRow? Unprepared
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public TimeSpan Lag => LagOf(_facts);

    /// <summary>Adopts a row that was just written or read. The lag stays constant, unless the row is paused or blocked.</summary>
    public void Show(ProjectionState state, ProjectionRow row)
    {
        row = WithTimeout(row);
        Adopt(row.PausedAt is { } pausedAt
            ? FactsOf(ProjectionState.Paused, row) with { PausedAt = pausedAt, BehindSince = pausedAt - row.Lag.Ticks }
            : FactsOf(state, row) with { Runner = row.Runner, Lag = row.Lag });
    }

    /// <summary>Adopts a row that has had no active runner for some time. The lag grows.</summary>
    public void ShowUnattended(ProjectionState state, ProjectionRow row, TimeSpan time) =>
        Adopt(FactsOf(state, row) with { BehindSince = clock.Now.UtcTicks - row.Lag.Ticks - time.Ticks });

    /// <summary>Adopts the parts of a row that operations change, before this node's runner reads it.</summary>
    public void ShowProgress(ProjectionRow row)
    {
        var facts = _facts;
        if (facts.State == ProjectionState.Stopped)
            return;
        if (facts.PausedAt != row.PausedAt)
            Show(ProjectionState.Waiting, row);
        else
            _facts = facts with { Problem = row.Problem, FailingEvent = row.FailingEvent, Skipped = row.Skipped };
    }

    /// <summary>Records the row of a batch that has timed out, with its problem. An abandoned call may block its write.</summary>
    public void ShowTimeout(ProjectionRow row)
    {
        _timedOut = row;
        ShowFailure(ProjectionState.Waiting, row.Problem);
    }

    /// <summary>Adds the problem of <see cref="ShowTimeout"/> to a loaded row, unless the projection has advanced since.</summary>
    public ProjectionRow WithTimeout(ProjectionRow row)
    {
        if (_timedOut is { } timedOut && timedOut.Version == row.Version && timedOut.Marks.SequenceEqual(row.Marks))
            return row.FailingEvent.Length > 0 ? row : row with { Problem = timedOut.Problem, FailingEvent = timedOut.FailingEvent };
        _timedOut = null;
        return row;
    }

    public void ShowPaused() => _facts = new Facts(ProjectionState.Paused);

    /// <summary>Records the publication time of the oldest event that is being applied. The lag grows.</summary>
    public void ShowUncommitted(long utcTicks) => Adopt(_facts with { BehindSince = utcTicks });

    /// <summary>Records that this node has ceased to run the projection. The lag grows from its present value.</summary>
    public void ShowFailure(ProjectionState state, string problem, string failingEvent = "")
    {
        // A call that was abandoned may still hold the database's lock, and so cause this failure.
        if (state == ProjectionState.Waiting && failingEvent.Length == 0 && _timedOut is { } timedOut)
        {
            problem = timedOut.Problem;
            failingEvent = timedOut.FailingEvent;
        }

        _facts = new Facts(state)
        {
            Problem = problem,
            FailingEvent = failingEvent,
            Skipped = _facts.Skipped,
            BehindSince = clock.Now.UtcTicks - Lag.Ticks,
        };
    }

    private static Facts FactsOf(ProjectionState state, ProjectionRow row) =>
        new(state) { Problem = row.Problem, FailingEvent = row.FailingEvent, Skipped = row.Skipped };

    /// <summary>Lets the lag only grow while the same event fails. A row has the lag of its last write, which is lower.</summary>
    private void Adopt(Facts next)
    {
        var last = _facts;
        var isStillBlocked = next.FailingEvent.Length > 0 && next.FailingEvent == last.FailingEvent;
        _facts = isStillBlocked ? next with { BehindSince = clock.Now.UtcTicks - Math.Max(LagOf(last).Ticks, LagOf(next).Ticks) } : next;
    }

    private TimeSpan LagOf(Facts facts) => facts.BehindSince is { } since ? new(Math.Max(0, clock.Now.UtcTicks - since)) : facts.Lag;

    private sealed record Facts(ProjectionState State)
    {
        public string Runner { get; init; } = "";

        public string Problem { get; init; } = "";

        public string FailingEvent { get; init; } = "";

        public int Skipped { get; init; }

        public long? PausedAt { get; init; }

        public TimeSpan Lag { get; init; }

        /// <summary>The UTC ticks from which a growing lag is counted; null while it is constant.</summary>
        public long? BehindSince { get; init; }
    }
}
