using Akka.Event;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Model.Keys;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// The operator's calls. Each takes the projection's token from whichever node has it, acts, and releases it. So the runner is fenced
/// without any message. Thread-safe.
/// </summary>
internal sealed class ProjectionOperations(ProjectionContext context)
{
    private const int MaxAttempts = 5;

    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(2);

    // The row that the current operation has last written. The gate admits one operation at a time.
    private ProjectionRow _row = ProjectionRow.Unused;

    private IOperableStore Store => (IOperableStore)context.Store;

    private ProjectionIdentity Projection => context.Projection;

    public Task Pause(CancellationToken cancellation) => Run(
        "is paused",
        static row => row.PausedAt is null,
        () => Write(_row with { PausedAt = context.System.Scheduler.Now.UtcTicks }, cancellation),
        cancellation);

    public Task Resume(CancellationToken cancellation) =>
        Run("is resumed", static row => row.PausedAt is not null, () => Write(_row with { PausedAt = null }, cancellation), cancellation);

    public async Task Rebuild(CancellationToken cancellation)
    {
        try
        {
            await Run("is rebuilt", MayRebuild, Reset, cancellation).ConfigureAwait(false);
        }
        catch (ProjectionStoppedException lacksEvents)
        {
            throw Refusal("be rebuilt", lacksEvents.Message);
        }

        async Task<bool> Reset()
        {
            var next = await new ProjectionStart(context).FirstRow(_row, _row.Runner, cancellation).ConfigureAwait(false);
            return Adopt(next, await Store.Rebuild(_row.Token, next, cancellation).ConfigureAwait(false));
        }
    }

    /// <summary>Leaves the skip to the next runner, which reads the event in its order.</summary>
    public async Task Skip(string key, CancellationToken cancellation)
    {
        await Run($"is to skip the event {key}", MaySkip, () => Write(_row with { EventToSkip = key }, cancellation), cancellation)
            .ConfigureAwait(false);
        for (var pace = new PollingPace(context.System); ; await pace.Pause(cancellation).ConfigureAwait(false))
        {
            var row = await Store.Load(cancellation).ConfigureAwait(false);
            if (row.EventToSkip == key && row is { PausedAt: null, IsStopped: false, Hold: "" })
                continue;
            context.Monitor.ShowProgress(row);
            return;
        }

        bool MaySkip(ProjectionRow row)
        {
            ThrowUnlessCurrent(row, "skip an event");
            var cause = row.FailingEvent.Length > 0
                ? $"The event that fails has the key {row.FailingEvent}. Pass that key."
                : "No event fails at the moment. Only the event that its status names can be skipped.";
            return row.EventToSkip != key && (row.FailingEvent == key ? true : throw Refusal("skip that event", cause));
        }
    }

    public async Task<int> RetrySkipped(CancellationToken cancellation)
    {
        var applied = 0;
        var reader = new SkippedEventReader(context);
        if (context.Sources.IsAtPrimary && MayRetry(await Store.Load(cancellation).ConfigureAwait(false)))
            await reader.ReadTimes(await Store.ListSkipped(cancellation).ConfigureAwait(false), cancellation).ConfigureAwait(false);
        await Run("has retried its skipped events", MayRetry, RetryAll, cancellation).ConfigureAwait(false);
        return applied;

        bool MayRetry(ProjectionRow row)
        {
            if (row.Skipped == 0)
                return false;
            ThrowUnlessCurrent(row, "retry its skipped events");
            return row.Hold.Length == 0 ? true : throw Refusal("retry its skipped events", row.Hold);
        }

        async Task<bool> RetryAll()
        {
            foreach (var position in reader.InOrder(await Store.ListSkipped(cancellation).ConfigureAwait(false)))
            {
                // Failing events write nothing, and the other nodes must see that the token is in use.
                if (!await Write(_row, cancellation).ConfigureAwait(false))
                    return false;
                if (await Retry(reader, position, cancellation).ConfigureAwait(false) is not { } isStored)
                    continue;
                if (!isStored)
                    return false;
                applied++;
            }

            return true;
        }
    }

    private bool MayRebuild(ProjectionRow row)
    {
        var hasStopped = row.IsStopped || (row.Version > 0 && context.Sources.Of(RegionChange.Translate(context, row) ?? row) is null);
        return Projection.StartAt != StartAt.Now || hasStopped
            ? true
            : throw Refusal("be rebuilt", "It has StartAt.Now, and has not stopped. For past events, add one with StartAt.Beginning.");
    }

    private void ThrowUnlessCurrent(ProjectionRow row, string purpose)
    {
        if (row.Version != Projection.Version)
            throw Refusal(purpose, $"This node has version {Projection.Version}, but version {row.Version} is stored. Use another node.");
        if (RegionChange.Translate(context, row) is not null)
            throw Refusal(purpose, $"This node has [{Projection.Source}], but its last runner has read {row.Source}. Use that node.");
        if (row.IsStopped || context.Sources.Of(row) is null)
            throw Refusal(purpose, "It has stopped. Rebuild it.");
    }

    /// <summary>Returns null if the event stays skipped, and false if the token is lost.</summary>
    private async Task<bool?> Retry(SkippedEventReader reader, ExportMark position, CancellationToken cancellation)
    {
        try
        {
            var read = await reader.Read(position, cancellation).ConfigureAwait(false);
            if (read.Content is SmrUnreadableEventException unreadable)
                throw new EventFailedException("The event is unreadable.", unreadable);
            if (await context.NewerEvents.IsNewer(read, cancellation).ConfigureAwait(false))
                throw new EventFailedException("The event needs newer code.", new NewerEventException(read.Partial!.Loss));
            var (token, next) = (_row.Token, _row with { Token = context.Random.NextLong(), Skipped = Math.Max(0, _row.Skipped - 1) });
            using var delivery = new EventDelivery(context.Projection.Name, context.Projection.SourceNames);
            var write = context.Deadline.Run(limited => Store.Retry(token, next, position, read.Event!, limited), events: 1, cancellation);
            return Adopt(next, await write.ConfigureAwait(false));
        }
        catch (Exception failure) when (
            failure is EventFailedException or BatchTimeoutException or SmrEventsGoneException or SmrInvalidPositionException)
        {
            var cause = failure is EventFailedException ? failure.InnerException : failure;
            context.Log.Warning(cause, "{0} keeps event {1} of feed {2} as skipped.", Projection.Subject, position.Sequence, position.Feed);
            return null;
        }
    }

    /// <param name="outcome">Completes the sentence for the log.</param>
    /// <param name="isNeeded">Returns false if the row needs no change, and throws if it allows none.</param>
    /// <param name="act">Returns false if the token is lost.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    private async Task Run(string outcome, Predicate<ProjectionRow> isNeeded, Func<Task<bool>> act, CancellationToken cancellation)
    {
        var losses = 0;
        for (var pace = new PollingPace(context.System); losses < MaxAttempts; await pace.Pause(cancellation).ConfigureAwait(false))
        {
            if (!context.Sources.IsAtPrimary)
                throw new SmrRejectedException(SmrRejection.NotPrimary, $"{Projection.Subject} can be operated only at the primary site.");

            // A refusal must not interrupt the runner.
            var row = context.Monitor.WithTimeout(await Store.Load(cancellation).ConfigureAwait(false));
            if (!isNeeded(row))
            {
                context.Poller.Forget();
                context.Monitor.ShowProgress(row);
                return;
            }

            bool? isDone = null;
            await context.Gate
                .RunOperation(async () => isDone = await Attempt(isNeeded, act, cancellation).ConfigureAwait(false), cancellation)
                .ConfigureAwait(false);
            if (isDone == true)
            {
                context.Log.Info("{0} {1}, at an operator's request.", Projection.Subject, outcome);
                return;
            }

            losses += isDone is null ? 0 : 1;
        }

        throw Refusal("be operated", "Other operations keep interrupting this one. Try again when they have ended.");
    }

    /// <summary>Returns null if it has not got the token, and false if it has lost it.</summary>
    private async Task<bool?> Attempt(Predicate<ProjectionRow> isNeeded, Func<Task<bool>> act, CancellationToken cancellation)
    {
        context.Poller.Forget();
        var holder = $"{context.Address} operation";
        if (await Store.Seize(context.Random.NextLong(), holder, cancellation).ConfigureAwait(false) is not { } seized)
            return null;
        _row = context.Monitor.WithTimeout(seized);
        try
        {
            if (isNeeded(_row) && !await act().ConfigureAwait(false))
                return false;
            context.Monitor.Show(ProjectionState.Waiting, _row with { Runner = "" });
            return true;
        }
        finally
        {
            // If this write fails, the runners wait for takeover-after.
            using var timeout = context.Clock.Timeout(ReleaseTimeout, CancellationToken.None);
            await ((Task)Write(_row with { Runner = "" }, timeout.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<bool> Write(ProjectionRow next, CancellationToken cancellation)
    {
        next = next with { Token = context.Random.NextLong() };
        return Adopt(next, await Store.Apply(_row.Token, next, [], cancellation).ConfigureAwait(false));
    }

    private bool Adopt(ProjectionRow next, bool isStored)
    {
        if (isStored)
            _row = next;
        return isStored;
    }

    private OperationRefusedException Refusal(string purpose, string cause) => new($"{Projection.Subject} cannot {purpose}. {cause}");
}
