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

    private readonly string _address = AddressOf(context);
    private readonly ulong _number = context.Random.NextULong();
    private readonly ProjectionRetention _retention = new(context);
    private readonly BatchLimit _limit = new(context.Settings.BatchDuration);
    private (long Token, TimeSpan Since)? _seen;
    private long? _triedToken;
    private TimeSpan _retryAfter;
    private string? _logged;

    private string Id => $"{_address} {_number:x16}";

    private ProjectionIdentity Projection => context.Projection;

    /// <summary>Runs until it is cancelled, or fails with a <see cref="ProjectionStoppedException"/>.</summary>
    public async Task Run(CancellationToken cancellation)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var retaining = _retention.Run(ended.Token);
        try
        {
            // The first pause leaves the caller's thread, because SQLite's asynchronous methods block.
            for (var pause = FirstPause; ;)
            {
                await context.Clock.Delay(pause, cancellation).ConfigureAwait(false);
                pause = await TryStep(cancellation).ConfigureAwait(false);
            }
        }
        catch (Exception end)
        {
            context.Monitor.ShowFailure(ProjectionState.Stopped, end is ProjectionStoppedException ? end.Message : "It was cancelled.");
            throw;
        }
        finally
        {
            await context.Clock.Cancel(ended).ConfigureAwait(false);
            await retaining.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static string AddressOf(ProjectionContext context) =>
        ((Actor.ExtendedActorSystem)context.System).Provider.DefaultAddress is { Host: not null } own ? $"{own.Host}:{own.Port}" : "local";

    /// <summary>Returns the pause before the next step.</summary>
    private async Task<TimeSpan> TryStep(CancellationToken cancellation)
    {
        try
        {
            return await Step(cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not ProjectionStoppedException)
        {
            cancellation.ThrowIfCancellationRequested();
            var problem = ProblemOf(failure);
            context.Monitor.ShowFailure(ProjectionState.Waiting, problem);
            if (problem != _logged)
                LogFailure(failure);
            _logged = problem;
            var (min, max) = (context.Settings.PollInterval.Ticks / 10, context.Settings.TakeoverAfter.Ticks / 2);
            return _retryAfter = TimeSpan.FromTicks(Math.Clamp(2 * _retryAfter.Ticks, min, max));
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

        var row = await context.Store.Load(cancellation).ConfigureAwait(false);
        if (row.Version < Projection.Version)
        {
            await Reset(row, cancellation).ConfigureAwait(false);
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
            return context.Settings.PollInterval;
        }

        var source = context.Sources.Of(row) ?? throw new ProjectionStoppedException(
            $"Its stored position belongs to {row.Source}, but this node has {context.Sources.Preferred.Key}. Give each projection its own "
            + "name. To rebuild this one from the other source, raise its version.");
        await source.Probe(cancellation).ConfigureAwait(false);
        await TakeTurn(new ProjectionTurn(context, source, row, _limit), cancellation).ConfigureAwait(false);

        // A turn replaces the token, and so does a runner that comes first. The same token therefore means that the row is locked.
        var isLocked = _triedToken == row.Token;
        _triedToken = row.Token;
        return isLocked ? context.Settings.PollInterval : FirstPause;
    }

    /// <summary>Also shows the row in the status.</summary>
    private bool MayTakeOver(ProjectionRow row)
    {
        if (_seen is not { } seen || seen.Token != row.Token)
            _seen = seen = (row.Token, context.Clock.Now);
        var unchangedFor = context.Clock.Now - seen.Since;
        var isUnattended = row.Runner.Length == 0 || row.Runner == Id || unchangedFor >= context.Settings.TakeoverAfter;
        var state = row.Version > Projection.Version ? ProjectionState.Superseded : ProjectionState.Waiting;
        if (state == ProjectionState.Superseded && row.Problem.Length == 0 && isUnattended)
            row = row with { Problem = $"No node runs version {row.Version}. To return to this code, give it a higher version." };
        if (isUnattended)
            context.Monitor.ShowUnattended(state, row, unchangedFor);
        else
            context.Monitor.Show(state, row);
        return isUnattended && state == ProjectionState.Waiting;
    }

    private async Task Reset(ProjectionRow row, CancellationToken cancellation)
    {
        var source = await context.Sources.Choose(row, cancellation).ConfigureAwait(false);
        var marks = await source.Beginning(cancellation).ConfigureAwait(false);
        if (marks.Count > 0 && !Projection.AcceptsTrimmedFeed)
        {
            var cause = source is IHistorySource
                ? $"the shards had deleted some before they reached {source.Key}"
                : $"the first ones were deleted from {source.Key}";
            throw new ProjectionStoppedException(
                $"Version {Projection.Version} needs all events, but {cause}. Its tables are unchanged. To start at the oldest retained "
                + "event, override AcceptsTrimmedFeed.");
        }

        await new ImportGaps(context).Check(ReadConsistency.Linearizable, cancellation).ConfigureAwait(false);
        var next = new ProjectionRow(Projection.Version, source.Key, context.Random.NextLong(), marks) { Runner = Id };
        context.Log.Info("{0} begins version {1}, and reads {2}.", Projection.Subject, next.Version, source.Key);
        await context.Store.Reset(next, cancellation).ConfigureAwait(false);
    }

    private async Task TakeTurn(ProjectionTurn turn, CancellationToken cancellation)
    {
        if (!await turn.Begin(Id, cancellation).ConfigureAwait(false))
            return;
        _retention.Follow(turn);
        var (problem, isStopped) = ("", false);
        try
        {
            await turn.Run(cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            (problem, isStopped) = (ProblemOf(failure), failure is ProjectionStoppedException);
            throw;
        }
        finally
        {
            if (turn.HasAdvanced)
                (_retryAfter, _logged) = (TimeSpan.Zero, null);
            await turn.Release(problem, isStopped).ConfigureAwait(false);
        }
    }

    /// <summary>The text of a foreign exception may quote an event or a connection string, so only the log gets it.</summary>
    private string ProblemOf(Exception failure) => failure switch
    {
        ProjectionStoppedException => failure.Message,
        EventFailedException => $"{failure.Message} The log of {_address} has the exception.",
        SmrRejectedException or SmrUnknownOutcomeException => $"\"{Projection.Source}\" is unavailable on {_address}.",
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
