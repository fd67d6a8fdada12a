using Akka.Event;
using Akka.Smr.Aggregates.Events;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Keeps a projection's subscription in each feed at its stored position, on the node that had the last turn. It runs beside the turns, so
/// that the feeds also retain the events of a projection whose turns all fail.
/// </summary>
internal sealed class ProjectionRetention(ProjectionContext context)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private volatile ProjectionTurn? _turn;

    /// <summary>Sets the last turn; null if another node runs the projection.</summary>
    public void Follow(ProjectionTurn? turn) => _turn = turn;

    public async Task Run(CancellationToken cancellation)
    {
        var (feeds, name) = (context.Sources.Feeds[0], context.Projection.Subscription);
        (ProjectionTurn Turn, ExportSubscriptions Subscriptions)? current = null;
        ProjectionTurn? unsubscribedFor = null;
        string? logged = null;
        while (true)
        {
            await context.Clock.Delay(Interval, cancellation).ConfigureAwait(false);
            if (_turn is not { } turn || turn == unsubscribedFor)
                continue;
            try
            {
                if (context.Sources.Of(turn.Row) is IHistorySource)
                {
                    // An earlier version may have read the feeds.
                    if (turn.Row.Version > 1)
                        await EventExport.Unsubscribe(feeds, name, cancellation).ConfigureAwait(false);
                    unsubscribedFor = turn;
                    continue;
                }

                if (current?.Turn != turn)
                    current = (turn, new ExportSubscriptions(feeds, name) { Rewinds = true });
                await current.Value.Subscriptions.Advance(turn.Row.Marks, cancellation).ConfigureAwait(false);
            }
            catch (Actor.AkkaException failure) when (!cancellation.IsCancellationRequested)
            {
                if (failure is SmrCommandFailedException && failure.Message != logged)
                    context.Log.Warning("{0} cannot update its subscription: {1}", context.Projection.Subject, logged = failure.Message);
            }
        }
    }
}
