using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Writing;
using Xunit;

namespace Akka.Smr.Tests.Slots;

/// <summary>Tests the memory in which the slots' writers keep their latest batches.</summary>
public sealed class RetentionTests
{
    private const long Mebibyte = 1 << 20;

    private static readonly RowChange[] Changes = [new EventRow("id", 1, 0, new RowPayload(4, "", new byte[Mebibyte]))];

    [Theory]
    [InlineData(100_000, 63)]
    [InlineData(200, 17)]
    public void Writer_keeps_a_tenth_of_the_room_and_at_most_64_MiB(long heapMebibytes, int expected)
    {
        var heap = new NodeHeap(new FixedHeap(heapMebibytes * Mebibyte));
        var retained = new RetainedBatches(heap.Retention);

        Add(retained, from: 0, count: 100);

        Assert.Equal(expected, retained.ChangesFrom(100 - expected)!.Count);
        Assert.Null(retained.ChangesFrom(99 - expected));
    }

    [Fact]
    public void Retained_batches_count_in_the_budget_of_the_node_until_their_writer_ends()
    {
        var heap = new NodeHeap(new FixedHeap(200 * Mebibyte));
        var retained = new RetainedBatches(heap.Retention);
        Add(retained, from: 0, count: 10);

        Assert.False(heap.Budget.TryReserve(175 * Mebibyte, isOptional: true));
        retained.Release();
        Assert.True(heap.Budget.TryReserve(175 * Mebibyte, isOptional: true));
    }

    [Fact]
    public void Writer_that_becomes_busy_gets_an_equal_share_without_losing_a_batch()
    {
        var heap = new NodeHeap(new FixedHeap(100_000 * Mebibyte));
        var early = new RetainedBatches(heap.Retention);
        var late = new RetainedBatches(heap.Retention);
        Add(early, from: 0, count: 100);

        for (var position = 0; position < 31; position++)
        {
            Add(early, 100 + position, count: 1);
            Add(late, position, count: 1);
        }

        Assert.Equal(31, late.ChangesFrom(0)!.Count);
        Assert.Null(early.ChangesFrom(131 - 33));
    }

    [Fact]
    public void Busy_writer_displaces_the_old_batches_of_idle_writers_down_to_their_reserve()
    {
        var heap = new NodeHeap(new FixedHeap(100_000 * Mebibyte));
        var writers = Enumerable.Range(0, 8).Select(_ => new RetainedBatches(heap.Retention)).ToList();
        for (var position = 0; position < 20; position++)
            writers.ForEach(writer => Add(writer, position, count: 1));

        Add(writers[0], from: 20, count: 200);

        Assert.InRange(writers[0].Limit, 48 * Mebibyte, 64 * Mebibyte);
        Assert.Equal(56, writers[0].ChangesFrom(220 - 56)?.Count);
        Assert.Null(writers[0].ChangesFrom(219 - 56));
        Assert.All(writers[1..], static idle => Assert.Single(idle.ChangesFrom(19)!));
    }

    [Fact]
    public void Batch_that_a_failover_has_abandoned_counts_once_in_the_budget()
    {
        var heap = new NodeHeap(new FixedHeap(100_000 * Mebibyte));
        var ledger = new BatchLedger(first: 10, new RetainedBatches(heap.Retention));
        var other = new RetainedBatches(heap.Retention);

        for (var failovers = 0; failovers < 3; failovers++)
        {
            ledger.Send(Changes);
            Commit(ledger, ledger.MoveTo(ledger.Position, Changes)!);
            Assert.InRange(other.Limit, (62 * Mebibyte) + 1, 63 * Mebibyte);
        }

        Commit(ledger, Changes);
        Assert.InRange(other.Limit, (62 * Mebibyte) + 1, 63 * Mebibyte);
    }

    [Fact]
    public void Abandoned_batch_leaves_the_budget_when_the_writer_gives_it_up()
    {
        var heap = new NodeHeap(new FixedHeap(100_000 * Mebibyte));
        var ledger = new BatchLedger(first: 10, new RetainedBatches(heap.Retention));
        var other = new RetainedBatches(heap.Retention);
        ledger.Send(Changes);
        Commit(ledger, ledger.MoveTo(10, Changes)!);

        ledger.GiveUp();

        Assert.InRange(other.Limit, (63 * Mebibyte) + 1, 64 * Mebibyte);
    }

    [Fact]
    public void Repetition_that_a_second_failover_has_abandoned_is_not_kept_and_evicts_nothing()
    {
        var ledger = new BatchLedger(first: 10, new RetainedBatches(new NodeHeap(new FixedHeap(100_000 * Mebibyte)).Retention));
        for (var batches = 0; batches < 40; batches++)
            Commit(ledger, [.. Changes]);

        var repetition = SendRepetition(ledger, position: 11);
        Commit(ledger, ledger.MoveTo(10, [])!);
        GC.Collect();

        Assert.False(repetition.IsAlive);
        Assert.Equal(40, ledger.MoveTo(10, [])?.Count);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference SendRepetition(BatchLedger ledger, long position) =>
        new(ledger.Send(ledger.MoveTo(position, [])!).Changes);

    private static void Commit(BatchLedger ledger, IReadOnlyList<RowChange> changes)
    {
        Assert.True(ledger.Land(ledger.Send(changes).To));
        ledger.Confirm();
    }

    private static void Add(RetainedBatches retained, long from, int count)
    {
        for (var position = from; position < from + count; position++)
            retained.Add(new SlotBatch(position, position + 1, Changes));
    }

    private sealed class FixedHeap(long limit) : IHeapSource
    {
        public HeapSample? Sample() => new HeapSample(Collection: 1, Live: 0, limit);
    }
}
