using Akka.Smr.Aggregates.Testing;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public static class TruckRollout
{
    public static void Simulate() => SimulatedCluster.RunRegions(seeds: 1, [AggregateTest.Region<Truck>("trucks")], cluster =>
    {
        var next = SimulatedRelease.OfRegions(AggregateTest.Region<Next.Truck>("trucks")).WithChangedType<Loaded, Next.Loaded>();
        cluster.StartClients(1, "trucks", random => ($"t{random.Next(10)}", new Load(1)));
        Assert.Equal(1000, cluster.Ask<long>("trucks", "van", new Load(1)));
        cluster.Deploy(next);
        Assert.Equal(3000, cluster.Ask<long>("trucks", "van", new Load(2)));
        cluster.RollBack();
        Assert.Equal(6000, cluster.Ask<long>("trucks", "van", new Load(3)));
    });
}
