using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Effects;

/// <summary>From the test kit: the leader is to advance the cluster time, unless it is past that time already, and to report.</summary>
internal sealed record SkipClusterTime(TimeSpan To, Action<ClusterTimeReport> OnReport) : ILocalMessage;

/// <summary>A leader's answer to <see cref="SkipClusterTime"/>.</summary>
/// <param name="Now">The cluster time.</param>
/// <param name="Applied">The cluster time of the last applied entry, which no later leader goes back from.</param>
/// <param name="NextTimer">The cluster time of the first timer that is not due yet; null if there is none.</param>
/// <param name="Unfinished">The number of due timers and pending effects.</param>
internal sealed record ClusterTimeReport(TimeSpan Now, TimeSpan Applied, TimeSpan? NextTimer, long Unfinished);

/// <summary>Moves the cluster time of a simulated group ahead. The monotonic clock does not jump, so no election starts.</summary>
internal sealed class TimeSkipper(IReplicaIncarnation incarnation, ScheduledWorkDriver work, DecisionProposer decisions) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;

    private TimeSpan Now => incarnation.Core.ClusterTimeAt(_host.Now);

    public override void Register(ComponentRoutes routes) => routes.On<SkipClusterTime>(Skip);

    private void Skip(SkipClusterTime skip)
    {
        if (work.Due is null)
            return;
        var step = skip.To - Now;
        if (step > TimeSpan.Zero)
        {
            _host.SkippedTime += step;
            decisions.OnTimeSkipped(step);
        }

        if (TimeAt(incarnation.Core.LastEntry.Index) < skip.To)
            work.OnTimeSkipped();
        if (incarnation.HasEnded || work.Due is not { } due)
            return;

        var now = Now;
        var passed = 0;
        while (passed < due.Length && due.Span[passed] <= now.Ticks)
            passed++;
        var next = passed < due.Length ? new TimeSpan(due.Span[passed]) : (TimeSpan?)null;
        skip.OnReport(new ClusterTimeReport(now, TimeAt(incarnation.Core.AppliedIndex), next, passed + _host.Metrics.PendingEffects));
    }

    private TimeSpan TimeAt(LogIndex index) => new(incarnation.Core.ClusterTimeTicksAt(index) ?? 0);
}
