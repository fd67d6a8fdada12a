using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>A region, as one purge calls it. A call that fails throws.</summary>
internal sealed class PurgeScope(Smr smr, string region, CancellationToken cancellation)
{
    public Smr Smr => smr;

    public CancellationToken Cancellation => cancellation;

    public TaskClock Clock => new(smr.System);

    public RegionGroups Groups { get; } = RegionExtension.Of(smr.System).GroupsOf(region);

    public RegionSettings Settings => Groups.Settings;

    public SmrClient Coordinator => smr.Client(Groups.NameOf(0));

    public long UtcTicks => smr.System.Scheduler.Now.UtcTicks;

    public async Task<bool> CoordinatorHas(Feature feature) =>
        await FeatureLevelRead.For(feature, Coordinator, cancellation).ValueOrThrow(cancellation).ConfigureAwait(false) >= feature.Level;

    public Task<RegionPlan> Plan() => Transactions.RegionClocks.ReadPlan(smr.System, region, cancellation);

    /// <summary>Returns the clients of all shards that may have events, by number.</summary>
    public Task<Dictionary<int, SmrClient>> Shards() => RegionFeeds.Of(smr, region, cancellation);

    public Task<T> Execute<T>(SmrClient group, object command) => group.Execute<T>(command, cancellation).ValueOrThrow(cancellation);

    public Task<T> Query<T>(SmrClient group, object query) =>
        group.Query<T>(query, ReadConsistency.Linearizable, cancellation).ValueOrThrow(cancellation);
}
