using Akka.Event;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Chooses the source and the first positions of a projection that begins, or is rebuilt.</summary>
internal sealed class ProjectionStart(ProjectionContext context)
{
    private ProjectionIdentity Projection => context.Projection;

    /// <summary>Returns the row that replaces the previous one.</summary>
    /// <exception cref="ProjectionStoppedException">The source lacks events that the projection needs.</exception>
    public async Task<ProjectionRow> FirstRow(ProjectionRow previous, string runner, CancellationToken cancellation)
    {
        var (source, marks) = Projection.StartAt == StartAt.Now
            ? await FromSubscriptions(previous, cancellation).ConfigureAwait(false)
            : await FromFirstEvent(previous, cancellation).ConfigureAwait(false);
        context.Log.Info("{0} begins version {1}, and reads {2}.", Projection.Subject, Projection.Version, source.Key);
        return new ProjectionRow(Projection.Version, source.Key, context.Random.NextLong(), marks)
        {
            Runner = runner,
            PausedAt = previous.PausedAt,
        };
    }

    private async Task<(IProjectionSource, IReadOnlyList<ExportMark>)> FromSubscriptions(
        ProjectionRow previous, CancellationToken cancellation)
    {
        var positions = new SubscriberPositions(context);
        var marks = await positions.Subscribe(cancellation).ConfigureAwait(false);
        if (previous.Version > 0)
            marks = await positions.Nearest(marks, skipsTrimmed: true, cancellation).ConfigureAwait(false);
        return (context.Sources.OfFeeds, marks);
    }

    private async Task<(IProjectionSource, IReadOnlyList<ExportMark>)> FromFirstEvent(
        ProjectionRow previous, CancellationToken cancellation)
    {
        if (Projection.IsSubscriber && previous.Version == 0
            && await new SubscriberPositions(context).OfEarlierRuns(cancellation).ConfigureAwait(false) is [_, ..] subscribed)
        {
            context.Log.Warning(
                "{0} has no stored position, but has run before. It continues at its subscriptions. To deliver all events again, run {1}.",
                Projection.Subject,
                EventProblems.Command(Projection, "rebuild"));
            return (context.Sources.OfFeeds, subscribed);
        }

        var source = await context.Sources.Choose(previous, cancellation).ConfigureAwait(false);
        var marks = await source.Beginning(cancellation).ConfigureAwait(false);
        if (marks.Count > 0 && !Projection.AcceptsTrimmedFeed)
        {
            var cause = source is IHistorySource
                ? $"the shards had deleted some before they reached {source.Key}"
                : $"the first ones were deleted from {source.Key}";
            var subject = Projection.IsSubscriber ? "StartAt.Beginning" : $"Version {Projection.Version}";
            throw new ProjectionStoppedException(
                $"{subject} needs all events, but {cause}. {(Projection.IsSubscriber ? "" : "Its tables are unchanged. ")}To start at "
                + "the oldest retained event, override AcceptsTrimmedFeed.");
        }

        await new ImportGaps(context).Check(ReadConsistency.Linearizable, cancellation).ConfigureAwait(false);
        return (source, marks);
    }
}
