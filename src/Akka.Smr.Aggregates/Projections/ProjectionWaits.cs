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

    private Task<ProjectionRow?>? _loading;

    /// <param name="region">The region; null for all sources.</param>
    /// <param name="id">The aggregate; null for all events.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    public Task Wait(string? region, string? id, CancellationToken cancellation) => Task.WhenAll(
        context.Sources.Feeds.Where(feeds => region is null || feeds.Name == region).Select(feeds => Wait(feeds, id, cancellation)));

    private static Dictionary<int, long> Unreached(Dictionary<int, long> ends, IReadOnlyList<ExportMark> marks) =>
        ends.Where(end => end.Value > marks.FirstOrDefault(mark => mark.Feed == end.Key).Sequence).ToDictionary();

    private async Task Wait(ExportSource feeds, string? id, CancellationToken cancellation)
    {
        var acknowledged = new AcknowledgedEvents(feeds);
        var retries = new RetryLoop(context.System, RetryDelay) { AlsoAfter = static failure => failure is SmrUnknownOutcomeException };
        var ends = await retries
            .Run(() => id is null ? acknowledged.OfAll(cancellation) : acknowledged.OfAggregate(id, cancellation), cancellation)
            .ConfigureAwait(false);
        await retries.Run(ReachAndVerify, cancellation).ConfigureAwait(false);

        // Offsets of a recreated source look like valid ones. One matching timestamp shows that all marks are of this source.
        async Task ReachAndVerify()
        {
            var marks = await Reach(feeds, ends, cancellation).ConfigureAwait(false);
            if (marks.Where(mark => id is null || ends.ContainsKey(mark.Feed)).ToList() is [_, ..] used
                && !await acknowledged.Has(used.MaxBy(static mark => mark.Timestamp), cancellation).ConfigureAwait(false))
                throw Lost(feeds);
        }
    }

    /// <summary>Returns the marks in the feeds that have reached the ends.</summary>
    private async Task<IReadOnlyList<ExportMark>> Reach(ExportSource feeds, Dictionary<int, long> ends, CancellationToken cancellation)
    {
        var isChecked = false;
        var failures = new FailureWatch(context.Projection);
        (IReadOnlyList<ExportMark> Marks, ExportMark End)? archived = null;
        for (var pace = new PollingPace(context.System); ; await pace.Pause(cancellation).ConfigureAwait(false))
        {
            var row = await LoadShared().WaitAsync(cancellation).ConfigureAwait(false);
            var status = context.Monitor.Status;
            if (row is { IsStopped: true } && row.Version >= status.Version)
                throw Stopped(row.Problem);
            if (status.State == ProjectionState.Stopped)
                throw Stopped(status.Problem);
            if (row is null)
                continue;

            // The tables of an earlier version are about to be reset.
            if (row.Version < status.Version)
            {
                failures.ThrowIfLasting(context.Monitor.Unprepared);
                continue;
            }

            var translated = RegionChange.Translate(context, row);
            var failing = translated is not null && row.Failure is null ? context.Monitor.Unprepared : row;
            row = translated ?? row;
            var source = context.Sources.Of(row) ?? throw Stopped($"It reads {row.Source}, which this node does not have.");
            var history = source as IHistorySource;
            var marks = history is null ? feeds.OwnOf(row.Marks)
                : archived?.Marks ?? await history.Archived(cancellation).ConfigureAwait(false);
            if (Unreached(ends, marks).Count == 0)
            {
                if (history is null)
                    return marks;
                var end = (archived ??= (marks, await history.End(cancellation).ConfigureAwait(false))).End;
                var (_, offset, origin) = row.Marks.Count > 0 ? row.Marks[0] : default;
                if (origin != 0 && origin != end.Timestamp)
                    throw Lost(feeds);
                if (offset >= end.Sequence)
                    return marks;
            }
            else if (!isChecked && pace.Elapsed > CheckAfter)
            {
                ends = await new AcknowledgedEvents(feeds).WithoutLost(Unreached(ends, marks), cancellation).ConfigureAwait(false);
                isChecked = true;
                continue;
            }

            failures.ThrowIfLasting(failing);
        }
    }

    /// <summary>A subscriber corrects its position by itself, so its wait is retried.</summary>
    private Exception Lost(ExportSource feeds) => context.Projection.IsSubscriber
        ? new SmrRejectedException(SmrRejection.Unavailable, $"\"{feeds.Name}\" has lost the subscriber's position.")
        : Stopped(
            $"Its stored position names an event that \"{feeds.Name}\" does not have, so that source was created again or has lost "
            + $"events. To rebuild its tables, raise its version, or run {EventProblems.Command(context.Projection, "rebuild")}.");

    private ProjectionStoppedException Stopped(string? problem) => new($"{context.Projection.Subject} has stopped. {problem}");

    /// <summary>Concurrent callers share one read, so that they need only one connection. Returns null if the database fails.</summary>
    private Task<ProjectionRow?> LoadShared()
    {
        var own = new TaskCompletionSource<ProjectionRow?>(Continuations.In(context.System));
        if (Interlocked.CompareExchange(ref _loading, own.Task, null) is { } running)
        {
            // .NET resumes only a task's first awaiter inline. The others would leave a simulation's thread.
            const TaskContinuationOptions Inline = TaskContinuationOptions.ExecuteSynchronously;
            return running.ContinueWith(static ended => ended, CancellationToken.None, Inline, TaskScheduler.Default).Unwrap();
        }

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

    /// <summary>Lets one wait fail only for an attempt that has failed during it. The cause of an earlier one may be corrected.</summary>
    private sealed class FailureWatch(ProjectionIdentity projection)
    {
        private bool _hasLooked;
        private FailureStreak? _first;

        public void ThrowIfLasting(ProjectionRow? row)
        {
            if (!_hasLooked)
                _first = row?.Failure;
            _hasLooked = true;
            if (row?.Failure is { IsLasting: true } failure && failure != _first)
                throw new ProjectionBlockedException($"{projection.Subject} has failed {failure.Attempts} times in a row. {row.Problem}");
        }
    }
}
