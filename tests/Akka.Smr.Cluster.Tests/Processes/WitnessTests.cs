using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Two nodes with data and a witness.</summary>
[Collection(Lanes.IdleProcesses)]
public sealed class WitnessTests
{
    [Fact]
    [Hazard(75)]
    public async Task Whichever_of_the_three_is_killed_the_others_go_on_with_everything_acknowledged()
    {
        await using var group = new StoreGroup { Witness = "n3" };
        var (witness, first) = (group["n3"], await group.Found());
        var second = group.Nodes.Single(node => node != first && node != witness);
        Assert.Equal("witness", (await witness.Status())!.Members.Single(member => member.Name == "n3").Kind);
        for (var i = 0; i < 20; i++)
            await StoreGroup.Done(first, new { op = "put", key = $"k{i}", value = $"{i}" });
        await StoreGroup.AreEqual(first, second);

        await first.Process.Kill();
        Assert.Equal(second, await group.Agrees([second, witness]));
        for (var i = 0; i < 20; i++)
            Assert.Equal($"{i}", await StoreGroup.Read(second, $"k{i}"));
        await StoreGroup.Done(second, new { op = "put", key = "meanwhile", value = "with the witness" });

        group.StartNode(first);
        await group.Agrees(group.Nodes);
        await StoreGroup.AreEqual(first, second);
        await second.Process.Kill();
        Assert.Equal(first, await group.Agrees([first, witness]));

        // The witness has no state, but its node still accepts any request.
        Assert.Equal("with the witness", await StoreGroup.Read(witness, "meanwhile"));

        group.StartNode(second);
        await group.Agrees(group.Nodes);
        await witness.Process.Kill();
        await StoreGroup.Done(second, new { op = "put", key = "k0", value = "without it" });
        group.StartNode(witness);
        await group.Agrees(group.Nodes);
        Assert.Equal("without it", await StoreGroup.Read(witness, "k0"));
    }
}
