using Akka.Actor;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>
/// Tests <c>bootstrap-expect</c>, including two partitions of a deployment that each bootstrap a group with the same name.
/// </summary>
[Collection(TestCollections.Systems)]
public sealed class BootstrapExpectTests
{
    private const string BootstrapExpect = $$"""
        akka.smr {
          form-cluster-after = 0 s
          groups.{{TestNodes.Group}} { members = [], bootstrap = new, bootstrap-expect = 2 }
        }
        """;

    [Fact]
    [Hazard(34)]
    [Trait("Category", "Long")]
    public async Task Two_groups_with_one_name_stop_with_an_error_when_they_meet()
    {
        await using var nodes = new TestNodes("cluster", isDurable: true, extraConfig: BootstrapExpect);
        var (first, second) = (nodes.All[..2], nodes.All[2..]);
        foreach (var partition in new[] { first, second })
        {
            foreach (var node in partition)
                Join(node, partition[0]);
            await nodes.AwaitLeader(partition);
            await Polling.Until("each island writes", () => partition[0].Client.Execute<Sum>(new Add(1)), written => written.IsDone);
        }

        // A node that was partitioned by mistake is restarted and finds the other nodes.
        await second[0].System.Terminate();
        Join(second[0], first[0]);

        await Polling.Until(
            "all that have met are out, since there are two groups",
            () => Task.WhenAll(first.Append(second[0]).Select(node => node.Status())),
            all => all.All(status => status is { Role: "Stopped", IsHealthy: false, FaultKind: ReplicaFault.TwoGroups }));
        foreach (var node in first)
        {
            var status = await node.Status();
            Assert.Contains("two groups were bootstrapped under the name tally", status!.Fault, StringComparison.Ordinal);
            Assert.Contains(second[0].Address, status.Fault, StringComparison.Ordinal);
            Assert.Equal(2, status.Members.Count);

            // A remaining node of the other partition may briefly be its leader. Commands sent in that time have an unknown outcome.
            var refused = await Polling.Until(
                "it is refused", () => node.Client.Execute<Sum>(new Add(1)), result => result.Outcome != SmrOutcome.Unknown);
            Assert.Equal(SmrOutcome.Rejected, refused.Outcome);
            Assert.Contains("two groups were bootstrapped", refused.Detail, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Hazard(34)]
    public async Task Joining_and_proxy_only_nodes_are_not_mistaken_for_a_second_group()
    {
        await using var nodes = new TestNodes("cluster", extraConfig: BootstrapExpect);
        var partition = nodes.All[..2];
        foreach (var node in partition)
            Join(node, partition[0]);
        await nodes.AwaitLeader(partition);

        Join(nodes.All[2], partition[0]);
        nodes.All[3].StartProxy();
        Akka.Cluster.Cluster.Get(nodes.All[3].System).Join(Address.Parse(partition[0].Address));
        await Polling.Until(
            "all are in the cluster, and the one on an empty disk has heard that there is a group",
            () => nodes.All[2].Status(),
            status => status is { FaultKind: ReplicaFault.NotAMember } && Akka.Cluster.Cluster.Get(nodes.All[0].System).State.Members.Count(
                member => member.Status == Akka.Cluster.MemberStatus.Up) == 4);

        await Polling.Until(
            "it is added", () => partition[0].Client.AddMember(nodes.All[2].Name, nodes.All[2].Address), added => added.IsDone);
        await nodes.AwaitLeader(nodes.All[..3]);
        await Polling.Until("the proxy is served", () => nodes.All[3].Client.Execute<Sum>(new Add(1)), written => written.IsDone);
    }

    [Fact]
    [Hazard(64)]
    public async Task Members_that_have_all_moved_find_each_other_through_the_cluster()
    {
        await using var nodes = new TestNodes("cluster", isDurable: true, extraConfig: BootstrapExpect);
        var partition = nodes.All[..2];
        foreach (var node in partition)
            Join(node, partition[0]);
        await nodes.AwaitLeader(partition);
        await Polling.Until("the island writes", () => partition[0].Client.Execute<Sum>(new Add(1)), written => written.IsDone);

        await Task.WhenAll(partition.Select(node => node.Leave()));
        foreach (var (node, port) in partition.Zip(FreePorts.Take(2)))
            node.Port = port;
        foreach (var node in partition)
            Join(node, partition[0]);

        await nodes.AwaitLeader(partition);
        var sum = await Polling.Until("the island writes", () => partition[0].Client.Execute<Sum>(new Add(1)), written => written.IsDone);
        Assert.Equal(2, sum.Value!.Value);
    }

    private static void Join(TestNode node, TestNode seed)
    {
        node.StartReplica();
        Akka.Cluster.Cluster.Get(node.System).Join(Address.Parse(seed.Address));
    }
}
