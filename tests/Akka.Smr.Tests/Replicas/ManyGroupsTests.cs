using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests many groups on a node that allows only one recovery at a time.</summary>
public sealed class ManyGroupsTests() : ReplicaTest("akka.persistence.max-concurrent-recoveries = 1")
{
    [Fact]
    [Hazard(57)]
    public void All_groups_recover_and_serve()
    {
        var replicas = Enumerable.Range(0, 5).Select(i => StartReplica(SingleMember with { Name = $"bank-{i}" })).ToList();
        replicas.ForEach(AwaitServing);
        Assert.All(replicas, replica => Assert.True(Status(replica).IsHealthy));
    }
}
