using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

public sealed class MemoryShortageTests
{
    private static readonly RetainedMemory Actor = RetainedMemory.None with { KeysShrinkAt = 10, AddingWork = [typeof(string)] };

    [Theory]
    [InlineData(9_000_000, 999_999, (1 << 30) - 1, false)]
    [InlineData(9_000_000, 1_000_000, 0, true)]
    [InlineData(1, 0, 1 << 30, true)]
    public void Timers_and_effects_are_limited_in_any_heap(int timers, int effects, long bytes, bool isRejected)
    {
        var memory = Actor with { Work = new WorkMemory(timers, effects, bytes, Chunks: 0) };

        var (ofActor, ofShard) = (MemoryShortage.OfLimits(memory, isShard: false, 0), MemoryShortage.OfLimits(memory, isShard: true, 0));

        Assert.Equal(isRejected, ofActor is { AddingWork.Count: 1, IsOfState: false, IsOfKeys: false });
        Assert.Equal(isRejected, ofShard is { IsOfState: true, IsOfNewEntities: false });
        Assert.Equal(isRejected, ofActor?.Cause.Contains("limits are 10000000 together and 1024 MiB", StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData(499_999_999, 0, false)]
    [InlineData(500_000_000, 0, true)]
    [InlineData(500_000_000, 10, false)]
    public void Keys_are_limited_in_any_heap_until_some_have_expired(long keys, long time, bool isRejected) =>
        Assert.Equal(isRejected, MemoryShortage.OfLimits(Actor with { Keys = keys }, isShard: false, time) is { IsOfKeys: true });

    [Fact]
    public void Few_keys_beside_a_large_state_are_not_rejected()
    {
        var memory = Actor with { KeyBytes = 1000, Objects = new ObjectMemory(1 << 20, 0) };

        Assert.True(MemoryShortage.OfHeap("", memory, memory, isShard: false, 1 << 22, 0) is { IsOfKeys: false, IsOfState: false });
    }

    [Fact]
    public void Snapshot_corrects_the_estimate_before_it_is_stored()
    {
        var growth = new StateGrowth();
        growth.OnCommand(typeof(string), bytes: 100, addedWork: 0);
        growth.OnSaving();

        growth.OnSerialized(new ObjectMemory(10_000, 10_000));
        growth.OnCommand(typeof(string), bytes: 50, addedWork: 0);

        Assert.Equal(new ObjectMemory(15_000, 15_000), growth.Objects);
        growth.OnSaved(new ObjectMemory(10_000, 10_000));
        Assert.Equal(new ObjectMemory(15_000, 15_000), growth.Objects);
    }

    [Theory]
    [InlineData(0, 170)]
    [InlineData(1, 25)]
    public void State_is_rarely_measured_and_its_estimate_follows_steady_growth(int growth, int maxMeasurements)
    {
        var (estimate, size, measurements) = (new SizeEstimate(1000), 1000L, 0);
        for (var i = 0; i < 100_000; i++)
        {
            size += 100 * growth;
            estimate = estimate.After(100);
            measurements += estimate.IsDue ? 1 : 0;
            estimate = estimate.IsDue ? estimate.With(size) : estimate;
        }

        Assert.Equal(size, estimate.Bytes);
        Assert.InRange(measurements, 1, maxMeasurements);
    }
}
