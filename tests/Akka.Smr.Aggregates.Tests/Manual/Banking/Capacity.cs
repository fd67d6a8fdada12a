using Akka.Actor;

namespace Akka.Smr.Aggregates.Tests.Manual.Banking;

public static class Capacity
{
    public static async Task Split(ActorSystem system, int shard, CancellationToken stop)
    {
        var region = Smr.Get(system).Region("orders");
        var plan = await region.Split(shard, stop);
        while (plan is { IsDone: true, Value.Handovers: var running } && running.Any(handover => handover.From == shard))
        {
            await Task.Delay(TimeSpan.FromSeconds(1), stop);
            plan = await region.Plan(stop);
        }

        if (!plan.IsDone)
            throw new InvalidOperationException($"The split is not confirmed: {plan}");
    }
}
