using Akka.Smr.Runtime.Heaps;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>An aggregate that is kept as objects, and its place in the order of use.</summary>
internal sealed class ActiveAggregate(string id, AggregateRecord record)
{
    public string Id => id;

    public AggregateRecord Record { get; set; } = record;

    /// <summary>The last known serialized size; zero if it was never known. On disk, the size of its row.</summary>
    public int Bytes { get; set; }

    /// <summary>The estimated size of its state. Only <see cref="ResidentAggregates"/> sets it, because that keeps the sum.</summary>
    public SizeEstimate Size { get; set; }

    /// <summary>On disk, the index of the entry that last changed it; zero if its row is up to date.</summary>
    public long ChangedAt { get; set; }

    /// <summary>True if a view may share its state.</summary>
    public bool IsInView { get; set; }

    public ActiveAggregate? Newer { get; set; }

    public ActiveAggregate? Older { get; set; }
}
