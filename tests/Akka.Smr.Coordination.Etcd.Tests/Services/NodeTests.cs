using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Grpc.Core;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

/// <summary>Tests the status and member list that a node reports.</summary>
[Collection(ComparedServers.Name)]
public class NodeTests(ComparedServers servers)
{
    [Fact]
    public async Task Node_reports_its_members_and_leader()
    {
        using var channel = servers.ChannelTo("the node");
        var status = await new Maintenance.MaintenanceClient(channel).StatusAsync(new StatusRequest());
        var members = await new Etcd.Protos.Cluster.ClusterClient(channel).MemberListAsync(new MemberListRequest());
        var only = Assert.Single(members.Members);
        Assert.Equal((only.Id, only.Id), (status.Leader, status.Header.MemberId));
        Assert.Equal($"http://{servers.Node.Server.Address.Authority}", Assert.Single(only.ClientUrls));
        Assert.InRange(status.RaftAppliedIndex, 1UL, status.RaftIndex);
        Assert.False(only.IsLearner);
    }

    [EtcdFact]
    public async Task Etcdctl_reports_the_node_as_healthy()
    {
        var server = servers.Node.Server.Address;
        Assert.EndsWith("[0]\n", await Etcdctl.Run(server, ["endpoint", "health"]), StringComparison.Ordinal);
        Assert.Contains(
            "\"Endpoint\"", await Etcdctl.Run(server, ["endpoint", "status", "--cluster", "-w", "json"]), StringComparison.Ordinal);
        Assert.Contains(", started, ", await Etcdctl.Run(server, ["member", "list"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unsupported_call_returns_Unimplemented_and_names_an_alternative()
    {
        using var channel = servers.ChannelTo("the node");
        var refused = await Assert.ThrowsAsync<RpcException>(
            async () => await new Etcd.Protos.Cluster.ClusterClient(channel).MemberAddAsync(new Unserved()));
        Assert.Equal(StatusCode.Unimplemented, refused.StatusCode);
        Assert.Equal("etcdserverpb.Cluster/MemberAdd is not supported: use smr members add.", refused.Status.Detail);
    }
}
