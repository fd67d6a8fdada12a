using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>
/// Reports the parts of transactions that this node's shards have lost in a restore or a recovery, if the other region was silent or not
/// started at the resume. It stores nothing, because that region may still be restored to a state that relies on the lost entries.
/// </summary>
internal sealed class PartialTransactionWatch(ActorSystem system, RegionGroups groups, RegionMetrics metrics)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    // Only the current round uses these. A comparison wakes both regions, so one that has found no loss is not repeated.
    private readonly HashSet<Question> _intact = [];
    private readonly Dictionary<Question, string> _losses = [];

    private Task _round = Task.CompletedTask;
    private TimeSpan _startedAt = system.Scheduler.MonotonicClock;

    public void StartIfDue(RegionPlan plan, TimeSpan now)
    {
        if (_round.IsCompleted && now - _startedAt >= Interval && plan is { IsFounded: true, IsRecovering: false })
            (_startedAt, _round) = (now, Run(plan));
    }

    private async Task Run(RegionPlan plan)
    {
        var open = await OpenQuestions(plan).ConfigureAwait(false);
        foreach (var accepted in _losses.Keys.Except(open).ToList())
            _losses.Remove(accepted);
        foreach (var questions in open.Except(_intact).Except(_losses.Keys).ToLookup(static question => question.Other))
        {
            if (await RestoreComparison.FindLosses(system, groups.Settings.Name, questions.Key).ConfigureAwait(false) is not { } losses)
                continue;
            foreach (var question in questions)
            {
                if (losses.Find(loss => loss.Shard == question.Shard) is { } lost)
                    _losses[question] = lost.ToString();
                else
                    _intact.Add(question);
            }
        }

        Report(plan);
    }

    private async Task<List<Question>> OpenQuestions(RegionPlan plan)
    {
        var others = RegionExtension.Of(system).Names.Where(name => name != groups.Settings.Name).ToList();
        List<Question> open = [];
        if (others.Count == 0)
            return open;
        foreach (var shard in plan.Shards.Where(group => !group.IsUnused && group.Members.Contains(groups.Settings.NodeName)))
        {
            var read = await groups.ClientOf(shard.Number, plan).Query<Holdings>(new GetHoldings(), ReadConsistency.Local)
                .ConfigureAwait(false);
            if (!read.IsDone)
                open.AddRange(_losses.Keys.Where(known => known.Shard == shard.Number));
            else if (read.Value?.Transactions is { Restored: { } kept } clock)
                open.AddRange(others.Where(clock.AwaitsComparisonWith).Select(one => new Question(shard.Number, one, kept.LimitFor(one))));
        }

        return open;
    }

    private void Report(RegionPlan plan)
    {
        var problem = _losses.Count == 0
            ? null
            : $"Some transactions are only partly applied after a restore or a recovery: {string.Join("; ", _losses.Values)}. "
                + $"Correct the aggregates, and call ResumeWithPartialTransactions for the region \"{groups.Settings.Name}\".";
        if (problem is not null && problem != metrics.PartialTransactions)
            Logging.GetLogger(system, typeof(PartialTransactionWatch)).Error("{0}", problem);
        metrics.PartialTransactions = problem;
        var affected = _losses.Keys.Select(static lost => lost.Shard).ToHashSet();
        foreach (var shard in plan.Groups)
            groups.Node.ReportPartialTransactions(groups.NameOf(shard.Number), affected.Contains(shard.Number) ? problem : null);
    }

    /// <summary>Asks whether another region relies on a stamp of a shard above the last one that the shard has kept.</summary>
    private sealed record Question(int Shard, string Other, long Limit);
}
