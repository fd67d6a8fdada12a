using System.Diagnostics.Metrics;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Observability;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>The metrics of the transactions that one node drives. Only its <see cref="TransactionDriver"/> writes them.</summary>
internal sealed class TransactionMetrics(string node)
{
    private static readonly GaugeSet<TransactionMetrics> Gauges = new();

    private static readonly Histogram<double> Durations = GaugeSet<TransactionMetrics>.DefineDurations(
        "smr.transaction.duration", "The time from the call of a transaction or a consistent read to its result.");

    private static readonly Counter<long> Resolutions = GaugeSet<TransactionMetrics>.DefineCounter(
        "smr.transaction.resolutions", "{lock}", "Overdue locks for which this node has asked the home, by the answer.");

    private readonly KeyValuePair<string, object?> _node = new("smr.node", node);
    private volatile int _running;

    static TransactionMetrics() => Gauges.Define(
        "smr.transaction.running", "{transaction}", "Transactions and consistent reads whose callers on this node wait for the result.",
        static all => all.Select(static one => new Measurement<long>(one._running, one._node)));

    /// <summary>The number of calls without a result.</summary>
    public int Running
    {
        get => _running;
        set => _running = value;
    }

    public void StartReporting() => Gauges.Add(this);

    public void StopReporting() => Gauges.Remove(this);

    public void Completed(SmrOutcome outcome, bool isRead, bool hasLocked, TimeSpan duration)
    {
        if (!Durations.Enabled)
            return;
        var name = outcome switch
        {
            SmrOutcome.Done => "done",
            SmrOutcome.Failed => "failed",
            SmrOutcome.Rejected => "rejected",
            _ => "unknown",
        };
        var kind = isRead ? hasLocked ? "locking-read" : "read" : hasLocked ? "two-phase" : "one-write";
        Durations.Record(duration.TotalSeconds, _node, new("smr.outcome", name), new("smr.kind", kind));
    }

    public void Resolved(ReplyStatus? status) => Resolutions.Add(
        1, _node, new("smr.outcome", status switch { ReplyStatus.Done => "committed", ReplyStatus.Aborted => "aborted", _ => "unknown" }));
}
