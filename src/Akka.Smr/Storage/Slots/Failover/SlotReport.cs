namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>A holder's report on its member's storage on a new timeline.</summary>
internal enum ReportKind
{
    /// <summary>The holder has claimed the slot after the failover.</summary>
    Unknown,

    /// <summary>The database lacks writes that the holder has relied on, and no longer has or must not repeat.</summary>
    Short,

    /// <summary>The database has the holder's claim, and all its writes.</summary>
    Complete,
}

/// <summary>The row in which a holder describes its slot after a failover. The lost writes are repeated in the same transaction.</summary>
/// <param name="Timeline">The new timeline.</param>
/// <param name="Decisions">The value of <see cref="FailoverRecord.Decisions"/> that the holder saw.</param>
/// <param name="Kind">The finding.</param>
/// <param name="Claim">The number of the holder's claim.</param>
/// <param name="Address">The holder's address.</param>
internal sealed record SlotReport(long Timeline, long Decisions, ReportKind Kind, long Claim, string Address)
{
    /// <summary>True if writes were repeated since the last decision. The database is then no state that has ever existed.</summary>
    public bool IsRewritten { get; init; }

    /// <summary>The writes that were repeated with this report. A holder of version 2.0.0 does not describe them.</summary>
    public RepeatedWrites Repeated { get; init; }

    /// <summary>The last timeline since that decision on which the slot was complete; zero for none.</summary>
    public long CompleteOn { get; init; }

    /// <summary>For each slot, the number of the newest claim that the holder saw on earlier timelines.</summary>
    public IReadOnlyList<long> Seen { get; init; } = [];
}
