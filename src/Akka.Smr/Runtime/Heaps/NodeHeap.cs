using Akka.Actor;
using Akka.Actor.Setup;

#pragma warning disable RS0030 // Replicas on several threads share one heap. A simulated node has its own, on one thread.

namespace Akka.Smr.Runtime.Heaps;

/// <summary>
/// Estimates the use of a heap between two full collections: the last one's result, plus the growth that the replicas have reported since.
/// All actor systems of a process share one instance, unless their setup has another. Thread-safe.
/// </summary>
internal sealed class NodeHeap(IHeapSource source) : Setup
{
    private static readonly NodeHeap OfProcess = new(new ProcessHeap());

    private readonly Lock _gate = new();
    private HeapSample _sample;
    private long _retained;
    private long _work;
    private long _chunks;
    private long _objects;
    private long _grown;
    private MemoryBudget? _budget;
    private RetentionBudget? _retention;

    public IHeapSource Source => source;

    public MemoryBudget Budget
    {
        get
        {
            lock (_gate)
                return _budget ??= new MemoryBudget(this);
        }
    }

    public RetentionBudget Retention
    {
        get
        {
            lock (_gate)
                return _retention ??= new RetentionBudget(Budget);
        }
    }

    public static NodeHeap Of(ActorSystem system) => system.Settings.Setup.Get<NodeHeap>().GetOrElse(OfProcess);

    /// <summary>Records a change of the bytes that a replica retains.</summary>
    /// <param name="bytes">The difference.</param>
    /// <param name="isGrowth">False if a whole state was loaded or discarded. The last collection may have seen any part of that.</param>
    /// <param name="workBytes">The difference in <see cref="HeapUse.Work"/>.</param>
    /// <param name="chunkBytes">The difference in <see cref="HeapUse.Chunks"/>.</param>
    /// <param name="objectBytes">The difference in <see cref="HeapUse.Objects"/>.</param>
    public void Add(long bytes, bool isGrowth, long workBytes = 0, long chunkBytes = 0, long objectBytes = 0)
    {
        if (bytes == 0 && workBytes == 0 && chunkBytes == 0 && objectBytes == 0)
            return;
        lock (_gate)
        {
            _retained += bytes;
            _work += workBytes;
            _chunks += chunkBytes;
            _objects += objectBytes;
            _grown += isGrowth ? bytes + workBytes + objectBytes : 0;
        }
    }

    /// <summary>Returns the share of the heap that is in use. Before the first collection, it has only what the replicas retain.</summary>
    public double UsedShare(long assumedLimit)
    {
        lock (_gate)
            return Measure() is { } use ? (double)use.Live / use.Limit : (double)_retained / assumedLimit;
    }

    /// <summary>Returns null if the heap is not measured.</summary>
    public HeapUse? Measure()
    {
        lock (_gate)
        {
            if (source.Sample() is not { } sample)
                return null;
            if (sample != _sample)
                (_sample, _grown) = (sample, 0);
            return new HeapUse(Math.Max(sample.Live + _grown, _retained + _work), sample.Limit, _retained, _work)
            {
                Collection = sample.Collection,
                Overhead = sample.Overhead,
                Chunks = _chunks,
                Objects = _objects,
            };
        }
    }
}
