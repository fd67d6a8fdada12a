using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Aggregates;

/// <summary>A node of a region of aggregates.</summary>
internal sealed class RegionNode(NodeOptions options) : ShardedNode(options, static system => Smr.Get(system).StartAggregates(NodeConfiguration.Region, Props.Create<Slot>()))
{
    public override async Task<object> Answer(NodeRequest request)
    {
        if (request.Verb != Verb.Reshape)
            return await base.Answer(request);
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
