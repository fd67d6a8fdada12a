using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Grpc.Core;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

/// <summary>Tests the status and member list that a node reports.</summary>
[Collection(Rivals.Name)]
public class NodeTests(Rivals rivals)
{
    [Fact]
    public async Task A_node_knows_its_members_and_who_leads()
    {
        using var channel = rivals.ChannelTo("the node");
        var status = await new Maintenance.MaintenanceClient(channel).StatusAsync(new StatusRequest());
        var members = await new Etcd.Protos.Cluster.ClusterClient(channel).MemberListAsync(new MemberListRequest());
        var only = Assert.Single(members.Members);
        Assert.Equal((only.Id, only.Id), (status.Leader, status.Header.MemberId));
        Assert.Equal($"http://{rivals.Node.Server.Address.Authority}", Assert.Single(only.ClientUrls));
        Assert.InRange(status.RaftAppliedIndex, 1UL, status.RaftIndex);
        Assert.False(only.IsLearner);
    }

    [EtcdFact]
    public async Task Etcdctl_finds_it_healthy()
    {
        var server = rivals.Node.Server.Address;
        Assert.EndsWith("[0]\n", await Etcdctl.Run(server, ["endpoint", "health"]), StringComparison.Ordinal);
        Assert.Contains("\"Endpoint\"", await Etcdctl.Run(server, ["endpoint", "status", "--cluster", "-w", "json"]), StringComparison.Ordinal);
        Assert.Contains(", started, ", await Etcdctl.Run(server, ["member", "list"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_is_not_served_says_what_to_do_instead()
    {
        using var channel = rivals.ChannelTo("the node");
        var refused = await Assert.ThrowsAsync<RpcException>(async () => await new Etcd.Protos.Cluster.ClusterClient(channel).MemberAddAsync(new Unserved()));
        Assert.Equal(StatusCode.Unimplemented, refused.StatusCode);
        Assert.Equal("etcdserverpb.Cluster/MemberAdd is not supported: change the group's members with SmrClient or on the dashboard.", refused.Status.Detail);
        using var snapshot = new Maintenance.MaintenanceClient(channel).Snapshot(new Unserved());
        Assert.Equal(StatusCode.Unimplemented, (await Assert.ThrowsAsync<RpcException>(() => snapshot.ResponseStream.MoveNext(CancellationToken.None))).StatusCode);
    }
}
