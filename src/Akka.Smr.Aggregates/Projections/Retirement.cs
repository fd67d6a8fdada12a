using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Retires a projection or subscriber from one region. Nodes of the earlier release may still run a subscriber, or return with a rollback.
/// So its row is only marked, and any runner's next write removes the mark.
/// </summary>
internal sealed class Retirement(Smr smr, string region, string name, ProjectionSettings settings)
{
    /// <summary>The time after a retirement in which a node that starts the subscriber continues at its position.</summary>
    public static readonly TimeSpan KeptFor = TimeSpan.FromDays(1);

    // The time without a runner after which no node of the earlier release is expected.
    private static readonly TimeSpan WatchedFor = TimeSpan.FromMinutes(10);

    private readonly SubscriberTable _table = new(smr, name);
    private readonly TaskClock _clock = new(smr.System);

    public async Task Apply(CancellationToken cancellation)
    {
        var stored = await _table.Read(region, withSkipped: false, cancellation).ConfigureAwait(false);
        if (stored is { Row.Token: not 0, RetiredAt: null })
        {
            // The token stays, so that a runner repeats no batch. If the write is refused, a runner is alive.
            var marked = stored.Row with { Problem = RowText.WithRetirement(stored.Row.Problem, smr.System.Scheduler.Now.UtcTicks) };
            await _table.Write(region, new WriteSubscriber(marked.Token, marked), cancellation).ConfigureAwait(false);
        }

        var source = new ExportSource(smr, region, IsRegion: true);
        await EventExport.Unsubscribe(source, CopySubscription.NameForProjection(name), cancellation).ConfigureAwait(false);
    }

    /// <summary>Repeats the retirement of a subscriber whenever its runners have fallen silent, because they subscribe again.</summary>
    public async Task Watch(CancellationToken cancellation)
    {
        var last = await SignsOfLife(cancellation).ConfigureAwait(false);
        if (last.Count == 0)
            return;
        var isDue = true;
        for (var changedAt = _clock.Now; isDue || _clock.Now - changedAt < WatchedFor;)
        {
            await _clock.Delay(settings.TakeoverAfter, cancellation).ConfigureAwait(false);
            var signs = await SignsOfLife(cancellation).ConfigureAwait(false);
            if (!signs.SequenceEqual(last))
            {
                last = signs;
                changedAt = _clock.Now;
                isDue = true;
            }
            else if (isDue)
            {
                var attempt = Apply(cancellation);
                await attempt.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                isDue = !attempt.IsCompletedSuccessfully;
            }
        }
    }

    /// <summary>The row of a subscriber with several regions may be in any of them.</summary>
    private async Task<List<(long Token, long Renewals, long? Checks)>> SignsOfLife(CancellationToken cancellation)
    {
        var rows = await _table.Search(RegionExtension.Of(smr.System).Names, settings.TakeoverAfter, cancellation).ConfigureAwait(false);
        var signs = new List<(long, long, long?)>();
        foreach (var one in rows.Where(one => one.Regions.Contains(region)))
        {
            var probe = new ProbeRunner(name, $"{name} {region} {one.Region}");
            var sign = await RunnerSigns.Of(smr.System).Ask(one.Row.Runner, probe, settings.PollInterval, cancellation)
                .ConfigureAwait(false);
            signs.Add((one.Row.Token, one.Row.Renewals, sign?.Token == one.Row.Token ? sign.Checks : null));
        }

        return signs;
    }
}
