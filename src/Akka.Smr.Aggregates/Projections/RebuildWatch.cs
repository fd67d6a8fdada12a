using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Waits on a node whose runner has stopped, until an operation or another node has rebuilt the projection.</summary>
/// <param name="context">The projection.</param>
/// <param name="stopped">The runner's last row; null if it could read none.</param>
internal sealed class RebuildWatch(ProjectionContext context, ProjectionRow? stopped)
{
    // An operation on this node ends the state itself.
    private bool IsStopped => context.Monitor.Status.State == ProjectionState.Stopped;

    public async Task Run(CancellationToken cancellation)
    {
        while (IsStopped)
            await context.Gate.RunStep(Check, cancellation).ConfigureAwait(false);
    }

    private async Task Check(CancellationToken cancellation)
    {
        if (!IsStopped)
            return;
        await context.Clock.Delay(context.Settings.PollInterval, cancellation).ConfigureAwait(false);
        if (stopped is null || !context.Sources.IsAtPrimary)
            return;
        var load = context.Store.Load(cancellation);
        await ((Task)load).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (load.IsCompletedSuccessfully && await load.ConfigureAwait(false) is var row && IsRebuilt(row, stopped))
            context.Monitor.Show(ProjectionState.Waiting, row);
    }

    /// <summary>A new token is not enough, because a node that starts takes the token, and then stops at the same position.</summary>
    private bool IsRebuilt(ProjectionRow row, ProjectionRow before)
    {
        var mayRun = !row.IsStopped && row.Version >= context.Projection.Version && context.Sources.Of(row) is not null;
        var hasChanged = (row.Version, row.Source) != (before.Version, before.Source) || !row.Marks.SequenceEqual(before.Marks);
        return mayRun && (hasChanged || before.IsIncomplete);
    }
}
