using System.Data.Common;
using System.Net.Sockets;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Clients;
using Akka.Smr.Projections;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Waits until the database has the events that were acknowledged before a call. Thread-safe.</summary>
internal sealed class ProjectionWaits(ProjectionContext context)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    // A wait that takes longer checks that its offsets exist.
    private static readonly TimeSpan CheckAfter = TimeSpan.FromSeconds(1);

    private readonly AcknowledgedEvents _acknowledged = new(context.Sources.Feeds[0]);
    private Task<ProjectionRow?>? _loading;

    /// <param name="id">The aggregate; null for all events.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    public async Task Wait(string? id, CancellationToken cancellation)
    {
        var retries = new RetryLoop(context.System, RetryDelay) { AlsoAfter = static failure => failure is SmrUnknownOutcomeException };
        var ends = await retries
            .Run(() => id is null ? _acknowledged.OfAll(cancellation) : _acknowledged.OfAggregate(id, cancellation), cancellation)
            .ConfigureAwait(false);
        await retries.Run(() => Reach(ends, cancellation), cancellation).ConfigureAwait(false);
    }

    private static Dictionary<int, long> Unreached(Dictionary<int, long> ends, IReadOnlyList<ExportMark> marks) =>
        ends.Where(end => end.Value > marks.FirstOrDefault(mark => mark.Feed == end.Key).Sequence).ToDictionary();

    private async Task Reach(Dictionary<int, long> ends, CancellationToken cancellation)
    {
        var isChecked = false;
        long? historyEnd = null;
        for (var pace = new PollingPace(context.System); ; await pace.Pause(cancellation).ConfigureAwait(false))
        {
            var row = await LoadShared().WaitAsync(cancellation).ConfigureAwait(false);
            var status = context.Monitor.Status;
            if (row is { IsStopped: true } && row.Version >= status.Version)
                throw Stopped(row.Problem);
            if (status.State == ProjectionState.Stopped)
                throw Stopped(status.Problem);

            // The tables of an earlier version are about to be reset.
            if (row is null || row.Version < status.Version)
                continue;
            var source = context.Sources.Of(row) ?? throw Stopped($"It reads {row.Source}, which this node does not have.");
            var history = source as IHistorySource;
            if (history is null || historyEnd is null)
                ends = Unreached(ends, history is null ? row.Marks : await history.Archived(cancellation).ConfigureAwait(false));
            if (ends.Count == 0)
            {
                historyEnd ??= history is null ? 0 : await history.End(cancellation).ConfigureAwait(false);
                if (Unreached(new() { [IProjectionSource.HistoryFeed] = historyEnd.Value }, row.Marks).Count == 0)
                    return;
            }
            else if (!isChecked && pace.Elapsed > CheckAfter)
            {
                ends = await _acknowledged.WithoutLost(ends, cancellation).ConfigureAwait(false);
                isChecked = true;
            }
        }
    }

    private ProjectionStoppedException Stopped(string? problem) => new($"{context.Projection.Subject} has stopped. {problem}");

    /// <summary>Concurrent callers share one read, so that they need only one connection. Returns null if the database fails.</summary>
    private Task<ProjectionRow?> LoadShared()
    {
        var own = new TaskCompletionSource<ProjectionRow?>(Continuations.In(context.System));
        if (Interlocked.CompareExchange(ref _loading, own.Task, null) is { } running)
            return running;
        _ = Load(own);
        return own.Task;
    }

    private async Task Load(TaskCompletionSource<ProjectionRow?> result)
    {
        var loading = context.Store.Load(CancellationToken.None);
        await ((Task)loading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Volatile.Write(ref _loading, null);
        if (loading.Exception?.InnerException is DbException or TimeoutException or IOException or SocketException)
            result.SetResult(null);
        else
            result.SetFromTask(loading!);
    }
}
