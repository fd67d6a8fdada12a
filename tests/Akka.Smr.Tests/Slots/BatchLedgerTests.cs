using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Storage.Slots.Writing;
using Xunit;

namespace Akka.Smr.Tests.Slots;

public sealed class BatchLedgerTests
{
    [Fact]
    public void Attempt_that_lands_after_the_position_was_read_for_a_report_is_recognized()
    {
        var ledger = new BatchLedger(first: 10, new RetainedBatches(new NodeHeap(new UnmeasuredHeap()).Retention));
        var attempt = ledger.Send([]);

        Assert.Empty(ledger.GoBackTo(10)!);

        Assert.True(ledger.Land(attempt.To));
    }

    private sealed class UnmeasuredHeap : IHeapSource
    {
        public HeapSample? Sample() => null;
    }
}
