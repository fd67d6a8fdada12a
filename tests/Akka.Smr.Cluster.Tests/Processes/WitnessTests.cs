using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Two nodes with data and a witness.</summary>
[Collection(TestCollections.IdleProcesses)]
public sealed class WitnessTests
{
    [Fact]
    [Hazard(75)]
    [Trait("Category", "Long")]
    public async Task Group_with_a_witness_survives_any_single_failure_without_data_loss()
    {
        await using var group = new StoreGroup { Witness = "n3" };
        var (witness, first) = (group["n3"], await group.Bootstrap());
        var second = group.Nodes.Single(node => node != first && node != witness);
        Assert.Equal("witness", (await witness.Status())!.Members.Single(member => member.Name == "n3").Kind);
        for (var i = 0; i < 20; i++)
            await StoreGroup.Execute(first, new { op = "put", key = $"k{i}", value = $"{i}" });
        await StoreGroup.AwaitEqualDigests(first, second);

        await first.Process.Kill();
        Assert.Equal(second, await group.AwaitLeader([second, witness]));
        for (var i = 0; i < 20; i++)
            Assert.Equal($"{i}", await StoreGroup.Read(second, $"k{i}"));
        await StoreGroup.Execute(second, new { op = "put", key = "meanwhile", value = "with the witness" });

        group.StartNode(first);
        await group.AwaitLeader(group.Nodes);
        await StoreGroup.AwaitEqualDigests(first, second);
        await second.Process.Kill();
        Assert.Equal(first, await group.AwaitLeader([first, witness]));

        // The witness has no state, but its node still accepts any request.
        Assert.Equal("with the witness", await StoreGroup.Read(witness, "meanwhile"));

        group.StartNode(second);
        await group.AwaitLeader(group.Nodes);
        await witness.Process.Kill();
        await StoreGroup.Execute(second, new { op = "put", key = "k0", value = "without it" });
        group.StartNode(witness);
        await group.AwaitLeader(group.Nodes);
        Assert.Equal("without it", await StoreGroup.Read(witness, "k0"));
    }
}
