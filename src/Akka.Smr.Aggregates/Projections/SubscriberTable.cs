using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The row that one region has for a subscriber; an empty one if it has none.</summary>
internal sealed record StoredSubscriber(string Region, SubscriberReply Reply)
{
    public SubscriberRow Row => Reply.Row;

    public bool HasBegun => Row.Source.Length > 0;

    /// <summary>The regions that the row's last runner has read. A history is that of the row's own region.</summary>
    public IReadOnlyList<string> Regions => RowText.RegionsOf(Row.Source) ?? [Region];

    /// <summary>The UTC ticks of the row's retirement; null if it is in use.</summary>
    public long? RetiredAt => RowText.RetiredAt(Row.Problem);
}

/// <summary>The commands and queries on one subscriber's rows in group 0 of the regions. A call throws in an outage. Thread-safe.</summary>
internal sealed class SubscriberTable(Smr smr, string name)
{
    public SmrClient CoordinatorOf(string region) => smr.Client(RegionGroups.NameOf(region, 0));

    public WriteSubscriber CommandFor(long token, ProjectionRow next) => new(token, new SubscriberRow(name)
    {
        Token = next.Token,
        Source = next.Source,
        Positions = RowText.Of(next.Marks),
        Runner = next.Runner,
        LagMs = (long)next.Lag.TotalMilliseconds,
        Problem = RowText.ProblemOf(next),
        IsStopped = next.IsStopped,
    });

    public async Task<StoredSubscriber> Read(string region, bool withSkipped, CancellationToken cancellation) =>
        new(region, await Query<SubscriberReply>(region, new GetSubscriber(name, withSkipped), cancellation).ConfigureAwait(false));

    /// <summary>Reads the nearest replica, which may lag. That needs no quorum, and no check of a slot.</summary>
    public async Task<StoredSubscriber> ReadNearest(string region, CancellationToken cancellation)
    {
        var query = new GetSubscriber(name, WithSkipped: false);
        var reply = CoordinatorOf(region).Query<SubscriberReply>(query, ReadConsistency.Local, cancellation);
        return new(region, await ValueOf(reply, cancellation).ConfigureAwait(false));
    }

    /// <summary>Returns the rows that have begun, in those of some regions that answer in time.</summary>
    public async Task<List<StoredSubscriber>> Search(IEnumerable<string> regions, TimeSpan time, CancellationToken cancellation)
    {
        using var timeout = new TaskClock(smr.System).Timeout(time, cancellation);
        List<Task<StoredSubscriber>> reads = [.. regions.Select(region => Read(region, withSkipped: false, timeout.Token))];
        await ((Task)Task.WhenAll(reads)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        var rows = await Task.WhenAll(reads.Where(static read => read.IsCompletedSuccessfully)).ConfigureAwait(false);
        return [.. rows.Where(static one => one.HasBegun)];
    }

    /// <summary>Returns false if the row has another token, or if the call had to make room for the row first.</summary>
    public async Task<bool> Write(string region, object command, CancellationToken cancellation)
    {
        try
        {
            return await ValueOf(CoordinatorOf(region).Execute<bool>(command, cancellation), cancellation).ConfigureAwait(false);
        }
        catch (SmrCommandFailedException full)
        {
            return await RemoveOldestRetired(region, cancellation).ConfigureAwait(false)
                ? false
                : throw new ProjectionStoppedException(full.Message, full);
        }
    }

    public Task Remove(string region, CancellationToken cancellation) => Write(region, new RemoveSubscriber(name), cancellation);

    private static async Task<T> ValueOf<T>(Task<SmrResult<T>> call, CancellationToken cancellation)
    {
        var result = await call.ConfigureAwait(false);
        if (!result.IsDone)
            cancellation.ThrowIfCancellationRequested();
        return result.ValueOrThrow()!;
    }

    private Task<T> Query<T>(string region, object query, CancellationToken cancellation) =>
        ValueOf(CoordinatorOf(region).Query<T>(query, ReadConsistency.Linearizable, cancellation), cancellation);

    private async Task<bool> RemoveOldestRetired(string region, CancellationToken cancellation)
    {
        var listed = await Query<SubscriberNames>(region, new ListSubscribers(), cancellation).ConfigureAwait(false);
        var reads = listed.Names.Select(other => new SubscriberTable(smr, other).Read(region, withSkipped: false, cancellation));
        var rows = await Task.WhenAll(reads).ConfigureAwait(false);
        if (rows.Where(static one => one.RetiredAt is not null).MinBy(static one => one.RetiredAt) is not { } oldest)
            return false;
        await new SubscriberTable(smr, oldest.Row.Name).Remove(region, cancellation).ConfigureAwait(false);
        return true;
    }
}
