using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Checks that the retained log is bounded by the available memory.</summary>
[Collection(TestCollections.Processes)]
public sealed class SmallMemoryTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Node_with_a_small_heap_accepts_more_writes_than_fit_in_memory()
    {
        await using var group = new StoreGroup();
        var node = group["n1"];
        node.HeapBytes = 96 << 20;
        await group.StartAlone(node.Name);

        var value = new string('x', 65_000);
        for (var round = 0; round < 500; round++)
        {
            var answers = await Task.WhenAll(
                Enumerable.Range(0, 5).Select(key => node.Command(new { op = "put", key = $"k{key}", value })));
            Assert.All(answers, answer => Assert.True(answer.IsDone, $"Round {round}: {answer}"));
        }

        Assert.True(await node.Status() is { Healthy: true, SnapshotIndex: > 0 });
        Assert.DoesNotContain(node.Process.Output, line => line.Contains(nameof(OutOfMemoryException), StringComparison.Ordinal));
    }
}
