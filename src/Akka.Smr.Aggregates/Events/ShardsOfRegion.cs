using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Events;
using Akka.Smr.Runtime.Timers;
using Akka.Streams.Dsl;
using Akka.Util;

namespace Akka.Smr.Aggregates.Events;

/// <summary>Lists the shards of a region, including those added later, for a reader that reads all of them.</summary>
internal sealed class ShardsOfRegion
{
    // The minimum time between two queries for the same plan, even when they fail.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly RegionGroups _groups;
    private readonly SmrClient _coordinator;

    public ShardsOfRegion(Smr smr, string region)
    {
        _groups = RegionExtension.Of(smr.System).GroupsOf(region);
        _coordinator = smr.Client(_groups.NameOf(0));
    }

    /// <inheritdoc cref="EventStreamOptions.IsOfHistory" />
    public bool IsOfHistory { get; init; }

    /// <summary>
    /// Emits each shard number once: first those of the current plan, then those added later. Their groups have proxies on this node by
    /// then. A shard that a recovery has abandoned is emitted as such, even if it was emitted before.
    /// </summary>
    /// <param name="expected">
    /// Shards that the reader has positions in. If the local plan lacks one, the latest plan is read instead.
    /// </param>
    public Source<ShardChanges, NotUsed> Numbers(IReadOnlyCollection<int> expected) => Source
        .FromGraph(new UnfoldStage<(RegionPlan Plan, ReadConsistency Read), ShardChanges>(
            (new RegionPlan(), ReadConsistency.Local), known => Next(known.Plan, known.Read, expected)))
        .Where(static changes => changes.Added.Count + changes.Abandoned.Count > 0);

    /// <summary>Returns the group name of a shard.</summary>
    public string NameOf(int number) => _groups.NameOf(number);

    private async Task<Option<((RegionPlan, ReadConsistency), ShardChanges)>> Next(
        RegionPlan known, ReadConsistency read, IReadOnlyCollection<int> expected)
    {
        var interval = new TaskClock(_coordinator.System).Delay(PollInterval);
        try
        {
            var query = new SmrQuery(new GetPlan(known.Version), read);
            var answer = await PlanRequest.Ask<PlanUpdate>(_coordinator, query, MessageKind.Query).ConfigureAwait(false);
            if (answer is { IsDone: true, Value.Plan: { IsFounded: true } plan } && (IsOfHistory || !plan.AwaitsErasures))
            {
                var missing = expected.Except(RegionFeeds.Used(plan)).ToList();
                var mayLag = missing.Count > 0 && !missing.Exists(shard => IsLost(shard, plan, answer.Value.LastShard));
                return !known.IsFounded && read == ReadConsistency.Local && mayLag
                    ? ((known, ReadConsistency.Linearizable), ShardChanges.None)
                    : ((plan, ReadConsistency.Local), Connect(plan, known));
            }

            // A standby has no latest plan, so the reader waits until the standby has the shard, or has learned that it is lost.
            if (answer is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotPrimary })
                read = ReadConsistency.Local;
            if (answer.IsDone)
                await _coordinator.WaitForIndexAfter(answer.Index).ConfigureAwait(false);
        }
        catch (SmrRejectedException)
        {
            // No replica can answer at the moment.
        }

        await interval.ConfigureAwait(false);
        return ((known, read), ShardChanges.None);
    }

    /// <summary>Returns true if no later plan can have a shard. A fork skips the numbers that its lost part may have used.</summary>
    private static bool IsLost(int shard, RegionPlan plan, int lastShard) =>
        !plan.IsRecovering && shard <= lastShard && plan.Find(shard) is null;

    private ShardChanges Connect(RegionPlan plan, RegionPlan known)
    {
        foreach (var number in RegionFeeds.Used(plan))
            _groups.Connect(number, plan.AddressesOf(number));
        var added = RegionFeeds.Used(plan).Except(RegionFeeds.Used(known));
        return new ShardChanges([.. added], [.. plan.AbandonedShards.Except(known.AbandonedShards)])
        {
            SlicesMayHaveMoved = plan.FoundedWith > 0,
        };
    }
}

/// <summary>The shards that a plan has added, and those that it has abandoned.</summary>
internal sealed record ShardChanges(IReadOnlyList<int> Added, IReadOnlyList<int> Abandoned)
{
    public static ShardChanges None { get; } = new([], []);

    /// <summary>False if no split or merge has ever started.</summary>
    public bool SlicesMayHaveMoved { get; init; }
}
