using Akka.Actor;
using Akka.Smr.Replicas.Effects;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// One call of <see cref="SimulatedNodes.SkipTime"/>. It moves the wall clocks and the cluster time of the application's groups from timer
/// to timer. A region's coordinator keeps its time, because it would take all nodes for lost.
/// </summary>
internal sealed class TimeSkip(NodeParts parts)
{
    private const int MaxJumps = 100_000;

    // A jump expires sessions and idempotency keys. An attempt that a client has abandoned must have ended before, or it would run again.
    private static readonly TimeSpan AbandonedAttemptsEnd = TimeSpan.FromSeconds(5);

    // An effect that keeps failing, or a timer that cannot run, is left behind after this time.
    private static readonly TimeSpan WorkTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private readonly SimulatedWorld _world = parts.World;

    // Each group's cluster time at its first report, minus Elapsed. A change of leader loses some time, which the next jump restores.
    private readonly Dictionary<string, TimeSpan> _offsets = [];
    private TimeSpan _skipped;
    private long _leftBehind;

    private TimeSpan Elapsed => _world.Now + _skipped;

    public void Run(TimeSpan duration)
    {
        var end = _world.Now + duration;
        if (duration <= AbandonedAttemptsEnd)
        {
            parts.RunFor(duration);
            return;
        }

        parts.Timeline.Add($"the script skips {duration:c}");
        parts.Nemesis.IsPaused = true;
        parts.PauseClients();
        Survey(TargetsOf(parts.ApplicationGroups()));
        parts.RunUntil(() => !parts.HasOpenCalls, NodeParts.DefaultTimeout, "a call is not answered, so no time can be skipped");
        parts.RunFor(AbandonedAttemptsEnd);
        var reports = Settle(TargetsOf(parts.ApplicationGroups()));
        for (var jumps = 0; Elapsed < end; jumps++)
        {
            if (jumps == MaxJumps)
            {
                throw new SimulationException(
                    $"SkipTime stops at each timer, and {MaxJumps} timers were due before {duration:c} had passed. "
                    + "Skip less time, or give a periodic timer a longer interval in this test.");
            }

            var next = reports.Select(group => group.Value.NextTimer - _offsets[group.Key]).OfType<TimeSpan>().Append(end).Min();
            var step = next > Elapsed ? next - Elapsed : TimeSpan.Zero;
            _skipped += step;
            foreach (var node in _world.Nodes)
                node.Clock.Skip(step);
            reports = Settle(TargetsOf(reports.Keys));
        }

        parts.ResumeClients();
        parts.Nemesis.IsPaused = false;
    }

    private Dictionary<string, TimeSpan> TargetsOf(IEnumerable<string> groups) =>
        groups.ToDictionary(static group => group, group => _offsets.TryGetValue(group, out var offset) ? offset + Elapsed : TimeSpan.Zero);

    /// <summary>Runs until each group has logged its target time, and has done the work that is due.</summary>
    private Dictionary<string, ClusterTimeReport> Settle(Dictionary<string, TimeSpan> targets)
    {
        var startedAt = _world.Now;
        while (true)
        {
            var reports = Survey(targets);
            var waited = _world.Now - startedAt;
            var lagging = targets.Keys.FirstOrDefault(group => !reports.TryGetValue(group, out var at) || at.Applied < targets[group]);
            var unfinished = reports.Values.Sum(static report => report.Unfinished);
            if (lagging is null && (unfinished <= _leftBehind || waited >= WorkTimeout))
            {
                _leftBehind = unfinished;
                return reports;
            }

            if (waited >= NodeParts.DefaultTimeout)
                throw new SimulationException($"no time can be skipped, because {lagging} has no leader with a majority. Call Heal first.");
            _world.RunFor(PollInterval + (waited / 10));
            parts.ThrowIfFailed();
        }
    }

    private Dictionary<string, ClusterTimeReport> Survey(Dictionary<string, TimeSpan> targets)
    {
        Dictionary<string, ClusterTimeReport> reports = [];
        foreach (var (group, target) in targets)
        {
            var skip = new SkipClusterTime(target, report =>
            {
                _offsets.TryAdd(group, report.Now - Elapsed);
                reports[group] = Later(reports.GetValueOrDefault(group), report);
            });
            foreach (var node in _world.Nodes)
                NodeOperator.ReplicaOn(node, group)?.Tell(skip, ActorRefs.NoSender);
        }

        _world.TryRunUntil(HasEveryGroupArrived, PollInterval);
        return new(reports);

        bool HasEveryGroupArrived() => targets.All(target => reports.GetValueOrDefault(target.Key)?.Applied >= target.Value);

        // A deposed leader may answer too. It has applied less than its successor.
        static ClusterTimeReport Later(ClusterTimeReport? known, ClusterTimeReport next) => known?.Applied > next.Applied ? known : next;
    }
}
