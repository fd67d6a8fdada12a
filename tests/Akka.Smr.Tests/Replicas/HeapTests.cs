using System.Runtime;
using Akka.Smr.Runtime.Heaps;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

public sealed class HeapTests
{
    [Theory]
    [InlineData(128, 90, false)]
    [InlineData(128, 91, true)]
    [InlineData(64, 44, false)]
    [InlineData(64, 45, true)]
    [InlineData(2000, 1580, false)]
    public void Small_heap_is_full_earlier_because_of_the_collectors_own_memory(long limit, long live, bool isFull)
    {
        var use = new HeapUse(live << 20, limit << 20, 0, 0) { Overhead = new ProcessHeap().Sample()!.Value.Overhead };

        Assert.Equal(isFull, use.Judge(HeapCondition.Healthy, reserved: 0) == HeapCondition.Full);
    }

    [Fact]
    public void Process_heap_counts_a_reachable_array_after_a_full_collection()
    {
        var array = new byte[8 << 20];

        GC.Collect();

        var sample = new ProcessHeap().Sample()!.Value;
        Assert.InRange(sample.Live, array.Length, sample.Limit);
        GC.KeepAlive(array);
    }

    [Fact]
    public void Process_heap_is_measured_again_without_concurrent_collection_if_it_may_pause()
    {
        var mode = GCSettings.LatencyMode;
        GCSettings.LatencyMode = GCLatencyMode.Batch;
        try
        {
            // The runtime ignores the request during a background collection, which another test may have started. This waits for it.
            GC.Collect();
            var before = GC.CollectionCount(GC.MaxGeneration);

            new ProcessHeap().Renew(TimeSpan.Zero, mayPause: true);

            Assert.True(GC.CollectionCount(GC.MaxGeneration) > before);
        }
        finally
        {
            GCSettings.LatencyMode = mode;
        }
    }
}
