using Akka.Smr.Clients;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime.Heaps;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

public sealed class MemoryBudgetTests
{
    private const int MiB = 1 << 20;

    private readonly FixedHeap _heap = new();
    private readonly MemoryBudget _budget;

    public MemoryBudgetTests() => _budget = new NodeHeap(_heap).Budget;

    [Fact]
    public void Heap_that_is_not_measured_limits_nothing()
    {
        Assert.Equal(long.MaxValue, _budget.Report(NewLog(), 1000 * MiB, 0));
        Assert.True(_budget.TryReserve(1000 * MiB, isOptional: true));
    }

    [Fact]
    public void Three_busy_groups_keep_their_default_limits_in_an_ordinary_heap()
    {
        var defaults = new MemoryDefaults(2000L * MiB);
        _heap.Collect(live: 500, limit: 2000);
        LogAccount[] logs = [NewLog(), NewLog(), NewLog()];

        var smallest = logs.Min(log => _budget.Report(log, defaults.PartBytes, MiB));

        Assert.InRange(smallest, defaults.LogBytes, long.MaxValue);
    }

    [Fact]
    public void Share_follows_the_other_objects_and_not_the_log_itself()
    {
        var log = NewLog();
        _heap.Collect(live: 30, limit: 100);
        Assert.Equal(20 * MiB, _budget.Report(log, 10 * MiB, 0));

        _heap.Collect(live: 40, limit: 100);
        Assert.Equal(20 * MiB, _budget.Report(log, 10 * MiB, 0));

        _heap.Collect(live: 70, limit: 100);
        Assert.Equal(10 * MiB, _budget.Report(log, 10 * MiB, 0));
    }

    [Fact]
    public void Large_state_gets_the_greater_share_and_only_the_borrower_is_notified()
    {
        var notified = new List<string>();
        var small = new LogAccount(() => notified.Add("small"));
        var large = new LogAccount(() => notified.Add("large"));
        _heap.Collect(live: 30, limit: 100);
        _budget.Report(small, 18 * MiB, snapshotBytes: 0);

        Assert.Equal(15 * MiB, _budget.Report(large, 10 * MiB, snapshotBytes: 25 * MiB));
        Assert.Equal(15 * MiB, _budget.Report(large, 11 * MiB, snapshotBytes: 25 * MiB));

        Assert.Equal(["small"], notified);
    }

    [Fact]
    public void Queues_share_the_room_and_each_accepts_its_first_request()
    {
        _heap.Collect(live: 80, limit: 100);
        var first = new PendingTable(100, 64 * MiB, _budget);
        var second = new PendingTable(100, 64 * MiB, _budget);

        Assert.Equal(10, Fill(first));
        Assert.Equal(1, Fill(second));

        while (first.First is { } request)
            first.Remove(request);
        Assert.Equal(9, Fill(second));
    }

    [Theory]
    [InlineData("", true, true)]
    [InlineData("raft.max-log-bytes = 100 MiB", false, true)]
    [InlineData("raft.snapshot-after-bytes = 3 MiB", false, true)]
    [InlineData("raft.trailing-bytes = 3 MiB", false, true)]
    [InlineData("past-entries = 10", false, true)]
    [InlineData("max-pending-bytes = 100 MiB", true, false)]
    public void Explicit_limit_takes_a_group_out_of_the_budget(string setting, bool hasDefaultLog, bool hasDefaultQueue)
    {
        var settings = GroupSettings.Create("g", $"akka.smr.group {{ {setting} }}");

        Assert.Equal(hasDefaultLog, MemoryDefaults.Current.HasDefaultLog(settings));
        Assert.Equal(hasDefaultQueue, MemoryDefaults.Current.HasDefaultQueue(settings));
    }

    private static LogAccount NewLog() => new(static () => { });

    /// <summary>Returns the number of requests of one MiB that a table accepts.</summary>
    private static int Fill(PendingTable table)
    {
        for (var count = 0; ; count++)
        {
            var request = new PendingRequest(count, TimeSpan.Zero, message: null, MessageKind.Command, caller: null);
            if (!table.TryReserve(request, MiB))
                return count;
            table.Add(request);
        }
    }

    private sealed class FixedHeap : IHeapSource
    {
        private HeapSample? _sample;

        public void Collect(long live, long limit) => _sample = new HeapSample((_sample?.Collection ?? 0) + 1, live * MiB, limit * MiB);

        public HeapSample? Sample() => _sample;
    }
}
