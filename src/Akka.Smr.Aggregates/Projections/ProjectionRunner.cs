using Akka.Event;
using Akka.Smr.Projections;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Competes with the runners on other nodes for a projection's token. After any failure it gives up the token, so that a node with newer
/// code or a working connection can try, and then loads the stored positions again. Time only decides when a runner takes over.
/// </summary>
internal sealed class ProjectionRunner(ProjectionContext context)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(1);

    private readonly string _address = context.Address;
    private readonly ulong _number = context.Random.NextULong();
    private readonly ProjectionRetention _retention = new(context);
    private readonly BatchLimit _limit = context.Projection.IsSubscriber ? BatchLimit.OfSubscriber() : new(context.Settings.BatchDuration);
    private readonly RowWatch _watch = new(context.Settings.TakeoverAfter);
    private long? _waitedAtToken;
    private long? _triedToken;
    private TimeSpan _retryAfter;
    private string? _logged;

    /// <summary>The row that this runner has last read or written; null if there was none.</summary>
    public ProjectionRow? LastRow { get; private set; }

    private string Id => $"{_address} {_number:x16}{RunnerSigns.Marker}";

    private ProjectionIdentity Projection => context.Projection;

    /// <summary>Runs until it is cancelled, or fails with a <see cref="ProjectionStoppedException"/>.</summary>
    public async Task Run(CancellationToken cancellation)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var retaining = _retention.Run(ended.Token);
        var upgrading = context.Level.Watch(ended.Token);
        var subscribing = Projection.StartAt == StartAt.Now
            ? new SubscriberPositions(context).SubscribeWhenAvailable(HasBegun, ended.Token)
            : Task.CompletedTask;
        try
        {
            // The first pause leaves the caller's thread, because SQLite's asynchronous methods block.
            for (var pause = FirstPause; ;)
            {
                var step = context.Gate.RunStep(
                    async interrupted =>
                    {
                        await context.Clock.Delay(pause, interrupted).ConfigureAwait(false);
                        pause = await TryStep(interrupted).ConfigureAwait(false);
                    },
                    cancellation);
                if (!await step.ConfigureAwait(false))
                    pause = FirstPause;
            }
        }
        catch (Exception end) when (end is not ProjectionStoppedException)
        {
            context.Monitor.ShowFailure(ProjectionState.Stopped, "It was cancelled.");
            throw;
        }
        finally
        {
            await context.Clock.Cancel(ended).ConfigureAwait(false);
            await Task.WhenAll(retaining, upgrading, subscribing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static string KeyOf(Exception failure) => (failure as EventFailedException)?.Key ?? "";

    private bool HasBegun() => LastRow is { Version: > 0 } row && context.Sources.Of(row) is not null;

    /// <summary>Returns the pause before the next step.</summary>
    private async Task<TimeSpan> TryStep(CancellationToken cancellation)
    {
        try
        {
            return await Step(cancellation).ConfigureAwait(false);
        }
        catch (ProjectionStoppedException stop)
        {
            context.Monitor.ShowFailure(ProjectionState.Stopped, stop.Message);
            throw;
        }
        catch (Exception failure)
        {
            cancellation.ThrowIfCancellationRequested();
            var problem = ProblemOf(failure);
            context.Monitor.ShowFailure(ProjectionState.Waiting, problem, KeyOf(failure));
            if (problem != _logged)
                LogFailure(failure);
            _logged = problem;

            // To read the row is cheap, and ends an outage sooner.
            var longest = _watch.IsUnread ? context.Settings.PollInterval : context.Settings.TakeoverAfter / 2;
            var shortest = context.Settings.PollInterval / 10;
            return _retryAfter = TimeSpan.FromTicks(Math.Clamp(2 * _retryAfter.Ticks, shortest.Ticks, longest.Ticks));
        }
    }

    private async Task<TimeSpan> Step(CancellationToken cancellation)
    {
        if (!context.Sources.IsAtPrimary)
        {
            _retention.Follow(null);
            context.Monitor.ShowPaused();
            return context.Settings.PollInterval;
        }

        var stored = await context.Poller.Poll(_watch, cancellation).ConfigureAwait(false);
        var row = LastRow = context.Monitor.WithTimeout(stored);
        if (row.PausedAt is not null || row.Hold.Length > 0)
        {
            await StandBy(row, cancellation).ConfigureAwait(false);
            return context.Settings.PollInterval;
        }

        _waitedAtToken = null;
        if (row.Version < Projection.Version)
        {
            context.Poller.Forget();

            // The lag grows, so that a reset which never ends is noticed.
            context.Monitor.ShowUncommitted(context.System.Scheduler.Now.UtcTicks - context.Monitor.Lag.Ticks);
            await Prepare(Reset(row, cancellation), cancellation).ConfigureAwait(false);
            return FirstPause;
        }

        if (row.IsIncomplete && row.Version == Projection.Version)
        {
            throw new ProjectionStoppedException(
                "Its code has committed the runner's transaction, so its tables may lack a part of that batch. Remove the commit from "
                + "Apply and Reset, and raise its version to rebuild them.");
        }

        if (!MayTakeOver(row))
        {
            _retention.Follow(null);
            var left = context.Settings.TakeoverAfter - _watch.UnchangedAt(context.Clock.Now);
            return left > TimeSpan.Zero && left < context.Settings.PollInterval ? left + FirstPause : context.Settings.PollInterval;
        }

        context.Poller.Forget();
        if (context.Store is SubscriberStore store && new RegionChange(context, store.Locator) is var change && change.IsNeeded(row))
        {
            await Prepare(change.Apply(row, Id, cancellation), cancellation).ConfigureAwait(false);
            return FirstPause;
        }

        var source = context.Sources.Of(row) ?? throw new ProjectionStoppedException(
            $"Its stored position belongs to {row.Source}, but this node has {context.Sources.Preferred.Key}. Give each projection its own "
            + $"name. To rebuild this one from the other source, {(Projection.IsSubscriber ? "" : "raise its version, or ")}run "
            + $"{EventProblems.Command(Projection, "rebuild")} on this node.");
        await source.Probe(cancellation).ConfigureAwait(false);
        await TakeTurn(new ProjectionTurn(context, source, row, _limit), cancellation).ConfigureAwait(false);

        // A turn replaces the token, and so does a runner that comes first. The same token therefore means that the row is locked.
        var isLocked = _triedToken == row.Token;
        _triedToken = row.Token;
        return isLocked ? context.Settings.PollInterval : FirstPause;
    }

    private async Task Reset(ProjectionRow row, CancellationToken cancellation)
    {
        var first = await new ProjectionStart(context).FirstRow(row, Id, cancellation).ConfigureAwait(false);
        await context.Store.Reset(first, cancellation).ConfigureAwait(false);
    }

    /// <summary>Awaits a write that must precede the first turn, and records its failure for this node's waits.</summary>
    private async Task Prepare(Task write, CancellationToken cancellation)
    {
        try
        {
            await write.ConfigureAwait(false);
            context.Monitor.Unprepared = null;
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested && !FailureStreak.IsTemporary(failure))
        {
            var streak = StreakAfter(context.Monitor.Unprepared?.Failure, failure);
            context.Monitor.Unprepared = ProjectionRow.Unused with { Problem = ProblemOf(failure), Failure = streak };
            throw;
        }
    }

    /// <summary>Also shows the row in the status.</summary>
    private bool MayTakeOver(ProjectionRow row)
    {
        var unchangedFor = _watch.UnchangedAt(context.Clock.Now);
        var isUnattended = row.Runner.Length == 0 || row.Runner == Id || unchangedFor >= context.Settings.TakeoverAfter;
        var state = row.Version > Projection.Version ? ProjectionState.Superseded : ProjectionState.Waiting;
        if (state == ProjectionState.Superseded && row.Problem.Length == 0 && isUnattended)
        {
            var rebuild = EventProblems.Command(Projection, "rebuild");
            row = row with { Problem = $"No node runs version {row.Version}. To return to this code, run {rebuild}." };
        }

        if (isUnattended)
            context.Monitor.ShowUnattended(state, row, unchangedFor);
        else
            context.Monitor.Show(state, row);
        return isUnattended && state == ProjectionState.Waiting;
    }

    /// <summary>Waits during a pause or a hold. No node has a turn, so each one sees to it that the feeds retain the next events.</summary>
    private async Task StandBy(ProjectionRow row, CancellationToken cancellation)
    {
        if (row.PausedAt is not null)
            context.Monitor.Show(ProjectionState.Paused, row);
        else
            context.Monitor.ShowFailure(ProjectionState.Waiting, row.Hold);
        if (row.Hold.Length == 0)
            await context.Keys.PinDuringPause((RegionChange.Translate(context, row) ?? row).Marks, cancellation).ConfigureAwait(false);
        if (_waitedAtToken == row.Token)
            return;
        if (row.Hold.Length > 0)
            context.Log.Info("{0} waits. {1}", Projection.Subject, row.Hold);
        var source = context.Sources.Of(row);
        _retention.Follow(source is null ? null : new ProjectionTurn(context, source, row, _limit));
        if (row.Version == 0 && Projection.IsSubscriber)
            await new SubscriberPositions(context).Subscribe(cancellation).ConfigureAwait(false);
        _waitedAtToken = row.Token;
    }

    private async Task TakeTurn(ProjectionTurn turn, CancellationToken cancellation)
    {
        var loaded = turn.Row;
        if (!await turn.Begin(Id, cancellation).ConfigureAwait(false))
            return;
        _retention.Follow(turn);
        Exception? ended = null;
        try
        {
            context.Signs.Add(Projection.Name, turn);
            await turn.Run(cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            ended = failure;
            throw;
        }
        finally
        {
            context.Signs.Remove(Projection.Name, turn);
            if (turn.HasAdvanced)
                (_retryAfter, _logged) = (TimeSpan.Zero, null);
            LastRow = ended is null ? turn.Row : WithFailure(turn.Row, ended, loaded);
            await turn.Release(LastRow).ConfigureAwait(false);
        }
    }

    private ProjectionRow WithFailure(ProjectionRow row, Exception failure, ProjectionRow loaded)
    {
        var key = KeyOf(failure);
        var isStuck = failure is EventFailedException || SqlErrors.DescribeRefusal(failure) is not null;

        // Without an order, each attempt may apply events of other shards before it fails at the same event.
        var previous = key.Length > 0 && key == loaded.FailingEvent ? loaded.Failure : row.Failure;
        return row with
        {
            Problem = ProblemOf(failure),
            FailingEvent = key,
            Failure = isStuck ? StreakAfter(previous, failure) : null,
            IsStopped = failure is ProjectionStoppedException,
        };
    }

    private FailureStreak StreakAfter(FailureStreak? previous, Exception failure) =>
        FailureStreak.After(previous, failure, context.System.Scheduler.Now.UtcTicks, context.Settings.MaxLag);

    /// <summary>The text of a foreign exception may quote an event or a connection string, so only the log gets it.</summary>
    private string ProblemOf(Exception failure) => failure switch
    {
        ProjectionStoppedException or ProjectionBlockedException or StandbyException => failure.Message,
        EventFailedException => $"{failure.Message} The log of {_address} has the exception.",
        SmrRejectedException or SmrUnknownOutcomeException => $"\"{Projection.Source}\" is unavailable on {_address}.",
        _ when SqlErrors.IsReadOnly(failure) =>
            $"Its code has written to a standby or in a read-only transaction. The log of {_address} has the exception.",
        _ when SqlErrors.DescribeRefusal(failure) is { } refusal => $"{refusal} The log of {_address} has the exception.",
        _ => $"An attempt has failed with {failure.GetType().Name}. The log of {_address} has the cause.",
    };

    private void LogFailure(Exception failure)
    {
        const string Text = "{0} cannot advance, and will try again: {1}";
        var cause = Identifiers.OnOneLine(failure.Message);
        if (failure is EventFailedException)
            context.Log.Error(failure.InnerException, Text, Projection.Subject, cause);
        else if (failure is SmrRejectedException or SmrUnknownOutcomeException)
            context.Log.Info(Text, Projection.Subject, cause);
        else
            context.Log.Warning(failure, Text, Projection.Subject, cause);
    }
}
