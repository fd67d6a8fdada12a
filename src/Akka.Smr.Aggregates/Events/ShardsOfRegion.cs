using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Clients;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Util;

namespace Akka.Smr.Aggregates.Events;

/// <summary>The shards of a region for somebody who reads from all of them, those too that come later.</summary>
internal sealed class ShardsOfRegion
{
    // How often the plan is looked at in a second, whatever goes wrong.
    private const int MostLooks = 5;

    private readonly RegionGroups _groups;
    private readonly SmrClient _keepers;

    public ShardsOfRegion(Smr smr, string region)
    {
        _groups = RegionExtension.Of(smr.System).GroupsOf(region);
        _keepers = smr.Client(_groups.NameOf(0));
    }

    /// <summary>The number of each shard, once. Its group is known on this node when it comes.</summary>
    public Source<int, NotUsed> Numbers => Source.UnfoldAsync(new RegionPlan(), Next)
        .Throttle(MostLooks, TimeSpan.FromSeconds(1), MostLooks, ThrottleMode.Shaping)
        .SelectMany(static numbers => numbers);

    /// <summary>What the group of a shard is called.</summary>
    public string NameOf(int number) => _groups.NameOf(number);

    private async Task<Option<(RegionPlan, IReadOnlyList<int>)>> Next(RegionPlan known)
    {
        try
        {
            var question = new SmrQuery(new GetPlan(known.Version), ReadConsistency.Local);
            var answer = await PlanRequest.Ask<PlanNews>(_keepers, question, Handling.Query).ConfigureAwait(false);
            if (answer is { IsDone: true, Value.Plan: { IsFounded: true } plan })
                return (plan, Meet(plan, known));
            if (answer.IsDone)
                await _keepers.WaitForNews(answer.Index).ConfigureAwait(false);
        }
        catch (SmrRejectedException)
        {
            // No replica can say at the moment.
        }

        return (known, []);
    }

    private List<int> Meet(RegionPlan plan, RegionPlan known)
    {
        foreach (var number in Used(plan))
            _groups.Meet(number, plan.AddressesOf(number));
        return [.. Used(plan).Except(Used(known))];
    }

    // One that is unused may never be founded.
    private static IEnumerable<int> Used(RegionPlan plan) => plan.Groups.Skip(1).Where(static group => !group.IsUnused).Select(static group => group.Number);
}
