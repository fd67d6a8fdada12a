using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Projections;
using Akka.Smr.Retries;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Calls a function with an instance of the subscriber. With dependency injection, each call has a scope of its own.</summary>
internal delegate Task SubscriberScope(Func<EventSubscriber, Task> use);

/// <summary>
/// Keeps a subscriber's row in group 0 of one of its regions. A batch is no transaction: the store checks the token, calls the application,
/// and then replaces the row. Only <see cref="Load"/> may run during another call.
/// </summary>
internal sealed class SubscriberStore(
    Smr smr, ProjectionIdentity subscriber, ProjectionSettings settings, SubscriberLocator locator, SubscriberScope withSubscriber)
    : IOperableStore
{
    // A simulation delivers one batch in so many twice. Its faults seldom fall between a call and the write.
    private const int RepeatsOneIn = 10;

    private readonly TaskClock _clock = new(smr.System);
    private readonly RandomSource _random = RandomSource.For(smr.System, $"subscriber {subscriber.Name}");
    private TimeSpan _writtenAt;

    public SubscriberLocator Locator => locator;

    private string Home => locator.Last.Home.Region;

    public async Task<ProjectionRow> Load(CancellationToken cancellation)
    {
        var (home, own) = await locator.Find(cancellation).ConfigureAwait(false);
        var stored = home.Row;
        var suspended = own.Append(home).FirstOrDefault(static one => one.Reply.IsSuspended);
        var row = new ProjectionRow(home.HasBegun ? 1 : 0, stored.Source, stored.Token, RowText.MarksOf(stored.Positions))
        {
            Runner = stored.Runner,
            Renewals = stored.Renewals,
            Lag = TimeSpan.FromMilliseconds(stored.LagMs),
            IsStopped = stored.IsStopped,
            Skipped = home.Reply.Skipped,
            Hold = suspended is null ? "" : DescribeSuspension(suspended.Region),
        };
        return RowText.WithProblem(row, stored.Problem);
    }

    /// <summary>A runner must write to remove the mark of a retirement. Each delivery checks the token with the leader.</summary>
    public async Task<bool> IsUnchanged(long token, CancellationToken cancellation)
    {
        var reads = subscriber.SourceNames.Prepend(Home).Distinct().Select(region => locator.Table.ReadNearest(region, cancellation));
        var rows = await Task.WhenAll(reads).ConfigureAwait(false);
        return rows[0].Row.Token == token && rows[0].RetiredAt is null && !Array.Exists(rows, static one => one.Reply.IsSuspended);
    }

    public async Task Reset(ProjectionRow next, CancellationToken cancellation)
    {
        var row = await Load(cancellation).ConfigureAwait(false);
        if (row is { Version: 0, PausedAt: null })
            await Rebuild(row.Token, next, cancellation).ConfigureAwait(false);
    }

    public async Task<bool> Rebuild(long token, ProjectionRow next, CancellationToken cancellation)
    {
        // The next runner would adopt their positions.
        foreach (var stray in locator.Last.Strays)
            await locator.Table.Remove(stray.Region, cancellation).ConfigureAwait(false);
        return await Write(CommandFor(token, next) with { IsReset = true }, cancellation).ConfigureAwait(false);
    }

    public Task<bool> Apply(long token, ProjectionRow next, IReadOnlyList<object> events, CancellationToken cancellation) =>
        events.Count == 0
            ? Write(CommandFor(token, next), cancellation)
            : DeliverAndWrite(events, CommandFor(token, next) with { Erased = ErasedIn(events, next) }, cancellation);

    public Task<bool> Retry(long token, ProjectionRow next, ExportMark position, object skipped, CancellationToken cancellation) =>
        DeliverAndWrite([skipped], CommandFor(token, next) with { Retried = RowText.Of(position) }, cancellation);

    public async Task<bool> MaySkip(object failed, Exception failure)
    {
        var skips = false;
        if (!SqlErrors.IsTemporary(failure) && !failure.IsTransient() && failure is not SmrUnknownOutcomeException)
            await withSubscriber(one => Task.FromResult(skips = one.Skips((AggregateEvent)failed, failure))).ConfigureAwait(false);
        return skips;
    }

    public Task<bool> Skip(long token, ProjectionRow next, ProjectedEvent failed, Exception failure, CancellationToken cancellation)
    {
        var command = CommandFor(token, next) with { Erased = ErasedIn([failed.Event!], next) };
        var skipped = new SkippedPosition(RowText.Of(failed.At), HashOf((AggregateEvent)failed.Event!));
        return Write(command with { Row = command.Row with { Skipped = [skipped] } }, cancellation);
    }

    public async Task<ProjectionRow?> Seize(long token, string runner, CancellationToken cancellation)
    {
        var row = await Load(cancellation).ConfigureAwait(false);
        var seized = row with { Token = token, Runner = runner };
        return await Write(CommandFor(row.Token, seized), cancellation).ConfigureAwait(false) ? seized : null;
    }

    public async Task<IReadOnlyList<ExportMark>> ListSkipped(CancellationToken cancellation)
    {
        var reply = await locator.Table.Read(Home, withSkipped: true, cancellation).ConfigureAwait(false);
        return [.. reply.Row.Skipped.Select(static one => RowText.MarkOf(one.Position))];
    }

    private static string DescribeSuspension(string region) =>
        $"The region \"{region}\" was restored, or is being recovered. Subscribers wait with its timers and effects, until \"smr resume\" "
        + "or ResumeAfterRestore.";

    private static long HashOf(AggregateEvent happened) => (long)Fnv.Hash64($"{happened.Region}/{happened.AggregateId}");

    private static List<long> ErasedIn(IReadOnlyList<object> events, ProjectionRow row) =>
        row.Skipped == 0 ? [] : [.. events.Cast<AggregateEvent>().Where(static one => one.Event is AggregateErased).Select(HashOf)];

    private WriteSubscriber CommandFor(long token, ProjectionRow next) => locator.Table.CommandFor(token, next);

    private Task<bool> Write(object command, CancellationToken cancellation)
    {
        _writtenAt = _clock.Now;
        return locator.Table.Write(Home, command, cancellation);
    }

    /// <summary>A cancellation after the call does not stop the write, so that a stop repeats no finished batch.</summary>
    private async Task<bool> DeliverAndWrite(IReadOnlyList<object> events, WriteSubscriber command, CancellationToken cancellation)
    {
        // A runner learns of a pause or a takeover only from the row.
        var mayDeliver = _clock.Now - _writtenAt < settings.RenewInterval
            ? await Load(cancellation).ConfigureAwait(false) is { Hold: "" } row && row.Token == command.Token
            : await Write(new RenewSubscriber(subscriber.Name, command.Token), cancellation).ConfigureAwait(false);
        return mayDeliver
            && await Deliver([.. events.Cast<AggregateEvent>()], command.Token, cancellation).ConfigureAwait(false)
            && await Write(command, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Returns false if the token is lost meanwhile.</summary>
    private async Task<bool> Deliver(IReadOnlyList<AggregateEvent> events, long token, CancellationToken cancellation)
    {
        using var lost = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var returned = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var renewing = Renew(token, lost, returned.Token);
        try
        {
            await withSubscriber(one => one.Handle(events, lost.Token)).ConfigureAwait(false);
            if (_clock.IsSimulated && _random.Next(RepeatsOneIn) == 0)
                await withSubscriber(one => one.Handle(events, lost.Token)).ConfigureAwait(false);

            // A call that sees its cancellation may return before it has handled all events.
            lost.Token.ThrowIfCancellationRequested();
            return true;
        }
        catch (Exception) when (lost.IsCancellationRequested)
        {
            cancellation.ThrowIfCancellationRequested();
            return false;
        }
        catch (Exception failure)
        {
            throw new EventFailedException("A batch of events has failed.", failure);
        }
        finally
        {
            await _clock.Cancel(returned).ConfigureAwait(false);
            await renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Keeps the other nodes from taking over during a long call. Cancels the call once one may have done so.</summary>
    private async Task Renew(long token, CancellationTokenSource lost, CancellationToken returned)
    {
        var coordinator = locator.Table.CoordinatorOf(Home);
        for (var mayContinue = true; mayContinue;)
        {
            await _clock.Delay(settings.RenewInterval, returned).ConfigureAwait(false);
            using var timeout = _clock.Timeout(settings.TakeoverAfter / 2, returned);
            var result = await coordinator.Execute<bool>(new RenewSubscriber(subscriber.Name, token), timeout.Token).ConfigureAwait(false);
            returned.ThrowIfCancellationRequested();
            mayContinue = result is { IsDone: true, Value: true };
        }

        await _clock.Cancel(lost).ConfigureAwait(false);
    }
}
