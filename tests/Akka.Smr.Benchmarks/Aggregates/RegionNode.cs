using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Aggregates;

/// <summary>A node of a region of aggregates.</summary>
internal sealed class RegionNode(NodeOptions options, Props aggregate)
    : ShardedNode(options, system => Smr.Get(system).StartAggregates(NodeConfiguration.Region, aggregate))
{
    public override async Task<object> Answer(NodeRequest request)
    {
        if (request is { Verb: Verb.Start or Verb.Reach, Workload.LedHereOf: var ids })
            System.ActorSelection($"/user/{Addresser.Name}").Tell(new Addresser.Only(ids > 0 ? await LedHere(ids) : []));
        return request.Verb == Verb.Reshape ? await Reshape() : await base.Answer(request);
    }

    /// <summary>Returns those of the first <paramref name="ids"/> aggregates whose shards this node leads.</summary>
    private async Task<string[]> LedHere(int ids)
    {
        var smr = Smr.Get(System);
        var plan = (await smr.Region(NodeConfiguration.Region).Plan()).Value!;
        var led = new HashSet<int>();
        foreach (var shard in plan.Slices.Distinct())
        {
            if ((await smr.Status(RegionGroups.NameOf(NodeConfiguration.Region, shard))).Leader == Name)
                led.Add(shard);
        }

        return led.Count > 0
            ? [.. Enumerable.Range(0, ids).Select(Addresser.IdOf).Where(id => led.Contains(plan.Slices[Slices.Of(id)]))]
            : throw new InvalidOperationException($"{Name} leads no shard, so its clients have nothing to write to.");
    }

    private async Task<bool> Reshape()
    {
        var region = Smr.Get(System).Region(NodeConfiguration.Region);
        var wasSplit = await IsSplit();
        var order = await (wasSplit ? region.Merge(2, into: 1) : region.Split(1));
        return await IsSplit() != wasSplit ? true : throw new InvalidOperationException($"The slices have not moved. {order.Detail}");

        async Task<bool> IsSplit()
        {
            while (true)
            {
                if (await region.Plan() is { IsDone: true, Value: { Handovers: [] } plan })
                    return plan.Slices.Contains(2);
                await Task.Delay(50);
            }
        }
    }
}
