using System.Text.Json;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>One aggregate. <c>Shard</c> is from the plan, which names the source shard until a handover is complete.</summary>
internal sealed record AggregateView(
    string Id, bool Exists, int Slice, int? Shard, long Sequence, string Type, JsonElement State, TimerView[] Timers, int PendingEffects,
    bool Importing)
{
    public static AggregateView Of(string id, int slice, int? shard, AggregateReport report) => new(
        id,
        report.Exists,
        slice,
        shard,
        report.Sequence,
        report.StateType,
        JsonElement.Parse(report.State),
        [.. report.Timers.Select(static timer =>
            new TimerView(timer.Key, (long)timer.DueIn.TotalMilliseconds, (long)timer.Interval.TotalMilliseconds))],
        report.PendingEffects,
        report.IsImporting);
}

internal sealed record TimerView(string Key, long DueInMs, long IntervalMs);
