using Akka.Actor;
using Akka.Cluster.Sharding;

namespace Akka.Smr.Aggregates.Tests.Manual;

public static class Shop
{
    public static IActorRef StartOrders(ActorSystem system) => Smr.Get(system).StartAggregates("orders", Props.Create<Order>());

    public static Task<Accepted> Buy(IActorRef orders, string order, Line line) =>
        orders.Ask<Accepted>(new ShardingEnvelope(order, new Place([line])), TimeSpan.FromSeconds(10));

    // Call this before removing a node permanently. Stop the node once it is a member of no group.
    public static async Task<bool> IsEmpty(ActorSystem system, string node)
    {
        var answer = await Smr.Get(system).Region("orders").Drain(node);
        return answer is { IsDone: true, Value: { } plan } && plan.Groups.All(group => !group.Members.Contains(node));
    }
}
