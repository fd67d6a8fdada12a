namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>The state of the database server.</summary>
/// <param name="System">The id that it shares with its standbys; zero if it is unknown.</param>
/// <param name="Timeline">One of the <see cref="Timelines"/>, which each promotion raises; zero if the server does not tell it.</param>
/// <param name="HasStandby">True if a standby is connected, or has a replication slot.</param>
internal readonly record struct ServerState(long System, long Timeline, bool HasStandby)
{
    /// <summary>The time on the server's clock.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>See <see cref="ISlotDatabase.ReadRestoreTarget"/>. It is read only until the timeline is decided.</summary>
    public string? RestoreTarget { get; init; }

    /// <summary>Returns true if this is a primary that another one has replaced.</summary>
    public bool IsBefore(ServerState seen) => System == seen.System && Timeline > 0 && Timeline < seen.Timeline;
}

/// <summary>The result of one survey of one timeline.</summary>
/// <param name="Server">The server.</param>
/// <param name="Record">The record, which was read first; null if no slot has had a writer.</param>
/// <param name="Slots">All slots, in order.</param>
internal sealed record FailoverView(ServerState Server, FailoverRecord? Record, IReadOnlyList<SlotView> Slots)
{
    public long Timeline => Server.Timeline;

    public bool IsDecided => Record is null || Record.Timeline == Timeline;

    /// <summary>False while a holder without a writer may use the new timeline without a report.</summary>
    public bool IsProtected => Record is not null && Slots.All(static slot => slot.Claim is not { HasWriter: false });

    /// <summary>The writes that all holders have repeated on this timeline.</summary>
    public RepeatedWrites Repeated =>
        Slots.Select(slot => ReportOf(slot.Slot)?.Repeated ?? default).Aggregate(default(RepeatedWrites), RepeatedWrites.Sum);

    /// <summary>Returns null while the slot's member must not run.</summary>
    public SlotTerms? TermsOf(int slot) => Record is null ? new SlotTerms(Timeline, 0, 0)
        : IsDecided && !Record.StandingOf(slot).IsPending ? StoredTermsOf(slot)
        : null;

    /// <summary>Returns the terms of the last decision.</summary>
    public SlotTerms StoredTermsOf(int slot) => new(Record!.Timeline, Record.StandingOf(slot).Losses, Record.Restarts);

    /// <summary>Returns the slot's report on this failover, or null. A new server may repeat the number of an old timeline.</summary>
    public SlotReport? ReportOf(int slot) =>
        Slots[slot - 1].Report is { } report && report.Timeline == Timeline && report.Decisions >= Record?.Decisions - (IsDecided ? 1 : 0)
            ? report
            : null;
}
