using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks that a released node, which has no zones, works in a group whose other members use <c>leader-zone</c>.</summary>
[Collection(TestCollections.Processes)]
public sealed class MixedZonesTests
{
    [Fact]
    public async Task Leadership_moves_to_the_zone_while_a_released_node_is_a_member()
    {
        const string Preference = "akka.smr.group { leader-zone = a, leader-zone-delay = 1 s, leader-zone-pause = 0 s }";
        using var inA = new TemporaryFile($"akka.smr.zone = a\n{Preference}");
        using var inB = new TemporaryFile($"akka.smr.zone = b\n{Preference}");
        using var released = new ReleasedVersion("1fa5962");
        await using var group = new StoreGroup();
        group["n1"].Program = released.Program;
        group.StartNode(group["n1"]);
        group.StartNode(group["n2"], "--config", inB.Path);
        group.StartNode(group["n3"], "--config", inA.Path);
        await group.MakeLeader(group["n1"]);
        await StoreGroup.Execute(group["n3"], new { op = "put", key = "k", value = "1" });

        await Polling.Until("n2 takes over", () => group["n1"].Post("/v1/admin/transfer", """{"to":"n2"}"""), answer => answer.IsDone);

        await Polling.Until("n3 leads", () => group.AwaitLeader(group.Nodes), leader => leader.Name == "n3");
        await StoreGroup.Execute(group["n1"], new { op = "put", key = "k", value = "2" });
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }
}
