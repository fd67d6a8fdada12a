using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Follows a projection's row on a node that has no turn. It asks the runner first, and reads the store only if the runner does not confirm
/// the known row. One task polls at a time.
/// </summary>
internal sealed class RowPoller(ProjectionContext context)
{
    private volatile ProjectionRow? _known;
    private TimeSpan _readAt;
    private bool _isRunnerSilent;

    /// <summary>Makes the next poll load the row, because this node knows better than the row's former runner. Thread-safe.</summary>
    public void Forget() => _known = null;

    /// <summary>Returns the row, and reports the runner's signs of life to a watch.</summary>
    public async Task<ProjectionRow> Poll(RowWatch watch, CancellationToken cancellation)
    {
        var sign = await AskRunner(cancellation).ConfigureAwait(false);
        var known = watch.IsUnread ? null : _known;

        // During a long call, a subscriber's runner makes no checks. Its signs of life are then in the row.
        var idleSign = watch.UnchangedAt(context.Clock.Now) < context.Settings.TakeoverAfter / 2 ? sign : null;
        var row = _known = await watch.Read(() => Read(known, idleSign, cancellation), () => context.Clock.Now).ConfigureAwait(false);
        if (sign?.Token == row.Token)
            watch.OnChecks(sign.Checks, context.Clock.Now);
        return row;
    }

    /// <summary>The polls of a runner that has crashed do not wait, so they delay no takeover.</summary>
    private async Task<RunnerSign?> AskRunner(CancellationToken cancellation)
    {
        if (_known is not { } known)
            return null;
        var name = context.Projection.Name;
        var patience = _isRunnerSilent ? TimeSpan.Zero : context.Settings.PollInterval / 4;
        var sign = await context.Signs.Ask(known.Runner, new ProbeRunner(name, name), patience, cancellation).ConfigureAwait(false);
        _isRunnerSilent = sign is null;
        return sign;
    }

    /// <summary>A confirmed row is still checked now and then, so that the status shows if this node cannot reach the store.</summary>
    private async Task<ProjectionRow> Read(ProjectionRow? known, RunnerSign? sign, CancellationToken cancellation)
    {
        var trustedFor = known is null ? TimeSpan.Zero
            : sign?.Token == known.Token ? context.Settings.TakeoverAfter
            : known is { PausedAt: not null, Hold: "" } ? context.Settings.RenewInterval
            : TimeSpan.Zero;
        if (context.Clock.Now - _readAt < trustedFor)
            return known!;
        _readAt = context.Clock.Now;
        return trustedFor > TimeSpan.Zero && await context.Store.IsUnchanged(known!.Token, cancellation).ConfigureAwait(false)
            ? known
            : await context.Store.Load(cancellation).ConfigureAwait(false);
    }
}
