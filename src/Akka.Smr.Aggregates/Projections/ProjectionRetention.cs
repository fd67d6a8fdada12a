using Akka.Event;
using Akka.Smr.Aggregates.Events;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Keeps a projection's subscription in each feed at its stored position, on the node that had the last turn. It runs beside the turns, so
/// that the feeds also retain the events of a projection whose turns all fail. On a database that may lose commits, it stays at the
/// <see cref="SettledMarks"/>, so that neither a retention nor a purge removes what the projection must apply again.
/// </summary>
internal sealed class ProjectionRetention(ProjectionContext context)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private volatile ProjectionTurn? _turn;

    /// <summary>Sets the last turn; null if another node runs the projection.</summary>
    public void Follow(ProjectionTurn? turn) => _turn = turn;

    public async Task Run(CancellationToken cancellation)
    {
        var (sources, name) = (context.Sources.Feeds, context.Projection.Subscription);
        (ProjectionTurn Turn, List<ExportSubscriptions> Subscriptions)? current = null;
        string? logged = null;
        var settled = new SettledMarks();
        while (true)
        {
            await context.Clock.Delay(Interval, cancellation).ConfigureAwait(false);
            if (_turn is not { } turn)
                continue;
            try
            {
                if (current?.Turn != turn)
                    current = (turn, [.. sources.Select(source => new ExportSubscriptions(source, name) { Rewinds = true })]);
                var row = turn.Row;
                settled.Observe(row, context.Clock.Now);
                var released = context.Store.MayLoseCommits ? settled.Marks : row.Marks;
                await Task.WhenAll(current.Value.Subscriptions.Select(one => one.Advance(row.Marks, released, cancellation)))
                    .ConfigureAwait(false);
            }
            catch (Actor.AkkaException failure) when (!cancellation.IsCancellationRequested)
            {
                if (failure is SmrCommandFailedException && failure.Message != logged)
                    context.Log.Warning("{0} cannot update its subscription: {1}", context.Projection.Subject, logged = failure.Message);
            }
        }
    }
}
