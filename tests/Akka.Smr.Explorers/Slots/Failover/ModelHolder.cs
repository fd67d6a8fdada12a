using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;
using Akka.Smr.Storage.Slots.Writing;

namespace Akka.Smr.Explorers.Slots.Failover;

/// <summary>One claim with its writer, which uses the product's <see cref="BatchLedger"/> and <see cref="WriterFailover"/>.</summary>
internal sealed class ModelHolder
{
    private readonly FailoverMistake _mistake;
    private readonly RetentionBudget _budget = new NodeHeap(new UnmeasuredHeap()).Retention;
    private readonly WriterFailover _failover = new("renewal");
    private readonly BatchLedger _ledger;
    private SlotReport? _report;
    private long _timeline;
    private bool _isSettled = true;

    public ModelHolder(int slot, SlotClaim claim, FailoverView basis, FailoverMistake mistake)
    {
        _mistake = mistake;
        _ledger = new BatchLedger(claim.Number * StoredClaim.Positions, new RetainedBatches(_budget));
        _timeline = basis.Timeline;
        Slot = slot;
        Claim = claim;
        Terms = basis.TermsOf(slot);
        IsHeld = Terms is null;
    }

    public int Slot { get; }

    public SlotClaim Claim { get; }

    public SlotTerms? Terms { get; private set; }

    public bool IsHeld { get; set; }

    public long ReportedOn { get; private set; }

    /// <summary>True if a timeline lacks writes that this holder no longer has.</summary>
    public bool IsShort { get; private set; }

    /// <summary>The replicas in memory; empty until they are loaded.</summary>
    public Dictionary<int, ReplicaRow> Replicas { get; } = [];

    /// <summary>The claims that the last check has found; null for none.</summary>
    public (long Claims, long Timeline)? Checked { get; private set; }

    public (long Claims, long Timeline)? Fingerprint => IsHeld && _mistake != FailoverMistake.FingerprintOmitsTimeline ? null : Checked;

    public void Resume(SlotTerms terms)
    {
        Terms = terms;
        IsHeld = false;
        _timeline = terms.Timeline;
        if (_mistake != FailoverMistake.FingerprintOmitsTimeline)
            Checked = null;
    }

    /// <summary>Evicts all retained batches, as another writer that needs all the memory does.</summary>
    public void Forget()
    {
        var other = _budget.Open();
        _budget.Request(other, RetentionBudget.MaxBytes);
        _budget.Close(other);
    }

    public bool Check(ModelServer server)
    {
        if (IsHeld || !Reaches(server) || server[Slot].View.Claim != Claim)
            return false;
        var claims = Enumerable.Range(1, server.Size).Select(slot => server[slot].View.Claim!)
            .Aggregate(0L, static (sum, claim) => (sum * 1009) + claim.Number + (31 * claim.Process));
        Checked = (claims, _mistake == FailoverMistake.FingerprintOmitsTimeline ? 0 : server.Timeline);
        return true;
    }

    public bool MayLoad(ModelServer server) => _isSettled && Check(server);

    /// <summary>Returns true if the write is acknowledged. It may land without that.</summary>
    public bool Write(ModelServer server, ReplicaRow row, bool losesReply)
    {
        if (IsHeld || !_isSettled || !Commit(server, [row], losesReply))
            return false;
        Replicas[row.Shard] = row;
        return true;
    }

    public void Report(FailoverView view, ReportKind kind, IReadOnlyList<long> seen)
    {
        ReportedOn = view.Timeline;
        _timeline = view.Timeline;
        _isSettled = false;
        _failover.Begin(new ReportOnTimeline(view.Timeline, kind, "report", (found, repeated) =>
        {
            var isRewritten = repeated.Count > 0;
            IsShort = found == ReportKind.Short;
            found = IsShort && _mistake == FailoverMistake.ShortHolderReportsUnknown ? ReportKind.Unknown : found;
            _report = FailoverRules.ReportOf(view, Slot, found, isRewritten && _mistake != FailoverMistake.RewriteIsNotRecorded, seen);
            return new SnapshotRow("report", 1, 0, new RowPayload(0, "", []));
        }));
    }

    /// <summary>Reads the position after a failure or a failover, and commits what is due.</summary>
    public void Settle(ModelServer server, bool losesReply)
    {
        if (_isSettled || !Reaches(server) || server.PositionOf(Slot, Claim) is not { } position)
            return;
        if (_failover.NeedsPosition)
        {
            _failover.OnPosition(_ledger, position, unconfirmed: []);
            _ledger.Confirm();
        }

        _ledger.Land(position);
        var due = _failover.Changes is { } changes && !_ledger.HasLanded(changes) ? changes : [];
        if (Commit(server, due, losesReply))
            _failover.OnConfirmed();
    }

    private bool Reaches(ModelServer server) => server.Timeline == _timeline
        || (_mistake == FailoverMistake.HolderReturnsToFormerPrimary && server.Timeline < _timeline);

    private bool Commit(ModelServer server, IReadOnlyList<RowChange> changes, bool losesReply)
    {
        _isSettled = false;
        var batch = _ledger.Send(changes);
        var report = changes is [.., SnapshotRow] ? _report : null;
        var sent = report is not null && _mistake == FailoverMistake.LostWritesAreNotRepeated ? batch with { Changes = [] } : batch;
        if (!Reaches(server) || !server.Commit(Slot, Claim, sent, report) || losesReply)
            return false;
        _ledger.Land(batch.To);
        _ledger.Confirm();
        return _isSettled = true;
    }

    private sealed class UnmeasuredHeap : IHeapSource
    {
        public HeapSample? Sample() => null;
    }
}
