using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Failover;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>The part of a <see cref="SlotWriter"/> that finds what a new timeline lacks, and builds the batch with its report.</summary>
/// <param name="renewalId">The persistence id of the slot's renewals.</param>
internal sealed class WriterFailover(string renewalId)
{
    private ReportOnTimeline? _request;

    /// <summary>True from a request until the position on its timeline is known.</summary>
    public bool NeedsPosition => _request is not null;

    /// <summary>True once a timeline has lacked changes that were not repeated. No further write may follow them.</summary>
    public bool HasGap { get; private set; }

    /// <summary>The lost changes and the report, until they are confirmed; null otherwise.</summary>
    public IReadOnlyList<RowChange>? Changes { get; private set; }

    public void Begin(ReportOnTimeline request) => _request = request;

    /// <summary>Moves the ledger to the position on the new timeline, and sets <see cref="Changes"/>.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="position">The position.</param>
    /// <param name="unconfirmed">The changes that the writer is sending.</param>
    public void OnPosition(BatchLedger ledger, long position, IReadOnlyList<RowChange> unconfirmed)
    {
        var request = _request!;
        _request = null;

        // A renewal could replace a later release.
        var lost = ledger.MoveTo(position, unconfirmed)?.FindAll(one => one.PersistenceId != renewalId && one.PersistenceId != request.Id);
        HasGap |= lost is null || request.Kind != ReportKind.Complete || (request.IsRestore && lost.Count > 0);
        var kind = HasGap && request.Kind == ReportKind.Complete ? ReportKind.Short : request.Kind;
        var repeated = HasGap ? [] : lost!;
        Changes = [.. repeated, request.RowOf(kind, RepeatedWrites.Of(repeated))];
    }

    public void OnConfirmed() => Changes = null;
}
