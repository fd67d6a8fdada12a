using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>Checks that a write through one node is readable through all others, including the last surviving node.</summary>
[Collection(TestCollections.Systems)]
public sealed class BoundedReadTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task Read_bounded_by_a_write_index_sees_that_write_on_every_node()
    {
        await using var nodes = await TestNodes.Start("remote");
        nodes.ExtraNode.StartProxy();
        for (var i = 1; i <= 20; i++)
        {
            var writer = nodes.All[i % 4];
            var written = await writer.Client.Execute<Sum>(new Add(1));
            Assert.True(written.IsDone, written.Detail);
            foreach (var reader in nodes.All)
            {
                var read = await reader.Client.Query<Sum>(new GetSum(), ReadBound.AtLeast(written.Index));
                Assert.Equal((new Sum(i), true), (read.Value, read.Index >= written.Index));
            }
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Last_surviving_node_serves_reads_that_need_no_leader()
    {
        await using var nodes = await TestNodes.Start("remote");
        var last = nodes.All[0];
        var written = await last.Client.Execute<Sum>(new Add(3));
        Assert.Equal(
            new Sum(3),
            (await last.Client.Query<Sum>(new GetSum(), ReadBound.NoOlderThan(Hour).And(ReadBound.AtLeast(written.Index)))).Value);
        await Task.WhenAll(nodes.Members.Where(node => node != last).Select(node => node.System.Terminate()));

        // Reads that need a leader wait for one without blocking other reads.
        var newest = last.Client.Query<Sum>(new GetSum());
        var newer = last.Client.Query<Sum>(new GetSum(), ReadBound.NoOlderThan(TimeSpan.FromMilliseconds(1)));
        Assert.Equal(new Sum(3), (await last.Client.Query<Sum>(new GetSum(), ReadBound.AtLeast(written.Index))).Value);
        Assert.Equal(new Sum(3), (await last.Client.Query<Sum>(new GetSum(), ReadBound.NoOlderThan(Hour))).Value);

        Assert.Equal(SmrOutcome.Rejected, (await newest).Outcome);
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.StateTooOld), ((await newer).Outcome, (await newer).Rejection));
    }
}
