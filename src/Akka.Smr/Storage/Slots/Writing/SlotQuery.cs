using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>One read of the journal or the snapshot store.</summary>
internal closed record SlotQuery
{
    /// <summary>Reads the highest sequence number, and at most <paramref name="Max"/> events in a range, which may be empty.</summary>
    internal sealed record Events(string Id, long From, long To, long Max) : SlotQuery;

    /// <summary>Reads the snapshot with the highest number in a range.</summary>
    internal sealed record Snapshot(string Id, SnapshotRange Range) : SlotQuery;
}

/// <summary>The result of a <see cref="SlotQuery"/>.</summary>
internal sealed record Loaded
{
    public long Highest { get; init; }

    public IReadOnlyList<EventRow> Events { get; init; } = [];

    public SnapshotRow? Snapshot { get; init; }
}
