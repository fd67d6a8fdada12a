using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>Describes the changes of rows that were written again, because a new timeline lacked them.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Since">The time of the oldest record of a log among them, on its node's clock; null for none.</param>
internal readonly record struct RepeatedWrites(long Count, DateTimeOffset? Since)
{
    public static RepeatedWrites Of(IReadOnlyList<RowChange> changes) => new(changes.Count, changes.Min(TimeOf));

    public static RepeatedWrites Sum(RepeatedWrites one, RepeatedWrites other) =>
        new(one.Count + other.Count, one.Since is null || other.Since < one.Since ? other.Since : one.Since);

    /// <summary>A deletion has no time, and some snapshots have a constant one.</summary>
    private static DateTimeOffset? TimeOf(RowChange change) => change is EventRow row ? new DateTimeOffset(row.Time, TimeSpan.Zero) : null;
}
