using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Makes the requests of one call that inspects or recovers a region. All of them are idempotent, so each is repeated for a while, because
/// the groups may still be electing their leaders.
/// </summary>
internal sealed class RecoveryCalls(SmrClient coordinator, RegionGroups groups, CancellationToken cancellationToken)
{
    private long _planIndex;

    public RegionSettings Settings => groups.Settings;

    public TimeSpan Now => coordinator.System.Scheduler.MonotonicClock;

    /// <summary>The time within which every running node has sent a heartbeat and has acted on the plan in the reply.</summary>
    public TimeSpan Patience => Settings.AwayAfter + (2 * Settings.Group.RequestTimeout);

    /// <summary>The plan as last read.</summary>
    public RegionPlan Plan { get; set; } = new();

    public async Task ReadPlan()
    {
        var query = new SmrQuery(new ShowPlan(), ReadConsistency.Linearizable);
        var read = await Repeat(0, () => PlanRequest.Ask<RegionPlan>(coordinator, query, MessageKind.Query, cancellationToken))
            .ConfigureAwait(false);
        (Plan, _planIndex) = (read.Value!, read.Index);
    }

    /// <summary>Waits a short time for the next change of the plan, and reads it.</summary>
    public async Task AwaitPlan()
    {
        await coordinator.WaitForIndexAfter(_planIndex, cancellationToken).ConfigureAwait(false);
        await ReadPlan().ConfigureAwait(false);
    }

    /// <summary>Returns a shard's client. The addresses are used if the plan does not have the shard.</summary>
    public SmrClient ClientOf(int shard, IReadOnlyList<string> addresses)
    {
        if (Plan.Find(shard) is null)
            groups.Proxy(shard, addresses);
        return shard == 0 ? coordinator : groups.ClientOf(shard, Plan);
    }

    /// <summary>Executes a command without a session, because a group's session table may be full.</summary>
    public Task<T> Execute<T>(int group, object command) => Ask<T>(group, ProxyApi.Idempotent(command), MessageKind.Command);

    public Task<T> Query<T>(int group, object query) => Ask<T>(group, new SmrQuery(query, ReadConsistency.Linearizable), MessageKind.Query);

    /// <summary>Records placements in the plan, with at least one command. A command that exceeds the size limit is halved.</summary>
    public async Task Place(ShardPlacement[] placements)
    {
        var command = ProxyApi.Idempotent(new PlaceShards(placements));
        var result = await Repeat(0, () => Submit<bool>(0, command, MessageKind.Command), isDivisible: placements.Length > 1)
            .ConfigureAwait(false);
        if (result.IsDone)
            return;
        foreach (var half in placements.Chunk((placements.Length + 1) / 2))
            await Place(half).ConfigureAwait(false);
    }

    /// <summary>Describes a survivor that may belong to the source of a clone, because an inspection follows stored addresses.</summary>
    public string? UnconfirmedSurvivorIn(IEnumerable<RecoveryPlan> groupPlans) => (
        from inspected in groupPlans
        from other in inspected.Survivors
        where Plan.HasMovedNodes && Plan.Find(other.Name) is { } node
            && (node.UnconfirmedSince is not null || node.Address != other.Address)
        select $"{other.Name} answers for {inspected.Group} at {other.Address}, but has sent no heartbeat from there since a node changed "
            + "its address. If this region runs on copies of another's storage, separate their networks. Otherwise let that node reach "
            + "group 0, or stop it.").FirstOrDefault();

    public SmrRejectedException Unavailable(string why) =>
        new(SmrRejection.Unavailable, $"The recovery of the region \"{Settings.Name}\" has not finished: {why}");

    private async Task<T> Ask<T>(int group, object message, MessageKind kind) =>
        (await Repeat(group, () => Submit<T>(group, message, kind)).ConfigureAwait(false)).Value!;

    private Task<SmrResult<T>> Submit<T>(int group, object message, MessageKind kind)
    {
        var (proxy, caller, result) = (group == 0 ? coordinator : groups.ClientOf(group, Plan)).NewCall<T>(cancellationToken);
        proxy.Submit(message, kind, caller);
        return result;
    }

    private async Task<SmrResult<T>> Repeat<T>(int group, Func<Task<SmrResult<T>>> call, bool isDivisible = false)
    {
        for (var end = Now + Patience; ;)
        {
            var started = Now;
            var result = await call().ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            if (result.IsDone || (isDivisible && result is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.TooLarge }))
                return result;

            // The proxy itself retries whatever may pass, until the request times out.
            if (Now >= end || Now - started < Settings.Group.RequestTimeout / 2)
                throw Unavailable($"a request to group {group} failed. {result.Detail} Remove the cause and recover again.");
        }
    }
}
