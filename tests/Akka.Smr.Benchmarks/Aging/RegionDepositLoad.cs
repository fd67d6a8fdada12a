using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>Deposits into the template's aggregates in turn. The region retains the event of each deposit.</summary>
internal sealed class RegionDepositLoad(IServiceProvider host, int accounts) : DepositLoad(host, Region)
{
    private const string Region = "accounts";

    public override async Task AwaitMember(string name)
    {
        var plan = (await Node.Region(Region).Plan()).Value ?? throw new TimeoutException("The plan could not be read.");
        foreach (var shard in plan.Groups.Where(shard => shard.Members.Contains(name)))
            await AwaitMember(name, Node.Client($"{Region}.{shard.Number}"));
    }

    /// <summary>Waits until the region has moved replicas to a node, which registers by itself.</summary>
    public override Task AddMember(string name, string address) => Until(async () =>
        (await Node.Region(Region).Plan()).Value?.Groups is { } groups && groups.Any(one => one.Number > 0 && one.Members.Contains(name))
        && groups.All(static one => one is { Joining: null, Leaving: null }));

    protected override object Addressed(int number, object command) => new ShardingEnvelope($"account-{number % accounts}", command);
}
