using Akka.Actor;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Clients;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Stamps;

/// <summary>
/// Sends the requests of one reading call to the shards of a region. Each is addressed to a slice, so it follows splits and merges.
/// None has an effect that a caller could see, so every failure is an <see cref="SmrRejectedException"/>.
/// </summary>
internal sealed class ShardCalls
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(100);

    private readonly RegionExtension.Running _region;
    private readonly SmrClient _client;
    private readonly CancellationToken _cancellation;

    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public ShardCalls(Smr smr, string region, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(region);
        _region = RegionExtension.Of(smr.System).Find(region) ?? throw new InvalidOperationException(RegionExtension.NotStarted(region));
        (_client, _cancellation, Clock) = (smr.Client(_region.Groups.NameOf(0)), cancellationToken, new TaskClock(smr.System));
    }

    public string Region => _region.Settings.Name;

    public TaskClock Clock { get; }

    /// <summary>The time for which a call waits for a lock. It outlasts the lock of a caller that has died.</summary>
    private TimeSpan Patience =>
        _region.Settings.Group.RequestTimeout + _region.Settings.Transactions.LockTimeout + TransactionRun.ResolveGrace;

    /// <summary>Groups items by the shard that the plan has for their slices. The plan may be outdated.</summary>
    public List<List<T>> ByShard<T>(IEnumerable<T> items, Func<T, int> sliceOf)
    {
        var shards = _region.Metrics.Plan.Slices;
        return [.. items.GroupBy(item => shards.Count > 0 ? shards[sliceOf(item)] : 0).Select(static group => group.ToList())];
    }

    /// <summary>Returns the group that the plan has for a slice; group 0 while there is no plan.</summary>
    public string GroupOf(int slice) => _region.Groups.NameOf(_region.Metrics.Plan.Slices is { Count: > 0 } shards ? shards[slice] : 0);

    /// <summary>Sends a request. With a timeout, the outcome is unknown after that time.</summary>
    public async Task<SmrResult<T>> Send<T>(int slice, object request, TimeSpan? timeout = null)
    {
        _cancellation.ThrowIfCancellationRequested();
        using var limited = timeout is { } time ? Clock.Timeout(time, _cancellation) : null;
        var (_, caller, answered) = _client.NewCall<T>(limited?.Token ?? _cancellation);
        _region.Region.Tell(new RouteUnordered(slice, request, caller), ActorRefs.NoSender);
        var result = await answered.ConfigureAwait(false);
        _cancellation.ThrowIfCancellationRequested();
        return result;
    }

    /// <summary>Sends a request about a shard's clock. Throws if the shard keeps no past states.</summary>
    public async Task<ShardStamp> Ask(int slice, object request)
    {
        var reply = ValueOf(await Send<ShardStamp>(slice, request).ConfigureAwait(false));
        return reply.Status == StampStatus.NotHandled ? throw new SmrRejectedException(SmrRejection.NotHandled, reply.Detail) : reply;
    }

    /// <summary>Closes a stamp in the shard of a slice. The reply is done, unless the stamp is in the future.</summary>
    public async Task<ShardStamp> Close(int slice, long stamp, bool isIssued)
    {
        for (var startedAt = Clock.Now; ;)
        {
            var reply = await Ask(slice, ProxyApi.Idempotent(new CloseStamp(slice, stamp, isIssued))).ConfigureAwait(false);
            if (reply.Status != StampStatus.Open)
                return reply;
            await Pause(startedAt, SmrRejection.Unavailable, $"A shard of the region \"{Region}\" makes no decisions. Try again.")
                .ConfigureAwait(false);
        }
    }

    public Task Delay(TimeSpan time) => Clock.Delay(time, _cancellation);

    /// <summary>Waits before the next attempt, or throws if the attempts have taken too long.</summary>
    public Task Pause(TimeSpan startedAt, SmrRejection reason, string detail) => Clock.Now - startedAt is var waited && waited > Patience
        ? throw new SmrRejectedException(reason, detail)
        : Delay(TimeSpan.FromTicks(Math.Clamp(waited.Ticks / 2, FirstPause.Ticks, MaxPause.Ticks)));

    /// <summary>Returns the value of a result, or throws its failure.</summary>
    public T ValueOf<T>(in SmrResult<T> result)
    {
        if (result.IsDone)
            return result.Value!;
        var reason = result.Outcome == SmrOutcome.Rejected ? result.Rejection
            : result is { Outcome: SmrOutcome.Unknown, Unknown: UnknownReason.UnreadableReply } ? SmrRejection.TooLarge
            : SmrRejection.Unavailable;
        var advice = reason is SmrRejection.NotHandled or SmrRejection.NotYetHandled
            ? " Reads at a stamp need the types of their queries on all nodes of the region."
            : "";
        throw new SmrRejectedException(
            reason, $"A shard of the region \"{Region}\" could not be read: {result.Detail}{advice}", result.Leader, result.RetryAfter);
    }
}
