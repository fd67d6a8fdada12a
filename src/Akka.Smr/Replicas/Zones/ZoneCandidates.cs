using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas.Zones;

/// <summary>The zone reports that a leader has received in its term, and for how long each member has been fit to lead.</summary>
/// <param name="leaderZone">The leader's own <c>leader-zone</c>.</param>
/// <param name="maxSilence">A member that has not reported for this long is no longer fit.</param>
internal sealed class ZoneCandidates(string leaderZone, TimeSpan maxSilence)
{
    private readonly Dictionary<Identity, Observation> _observed = [];
    private readonly string _setting = leaderZone;
    private TimeSpan? _pausedAt;

    /// <summary>The zone in which a leader is sought. With <c>auto</c> it changes, which discards all reports.</summary>
    public string Zone
    {
        get;
        set
        {
            if (field != value)
                Clear();
            field = value;
        }
    } = leaderZone;

    public void Clear() => _observed.Clear();

    /// <summary>Keeps the reports valid while a quiesced leader asks for none, so that it still knows a next leader in the zone.</summary>
    public void Pause(TimeSpan now) => _pausedAt ??= now;

    public void Resume(TimeSpan now)
    {
        if (_pausedAt is not { } since)
            return;
        _pausedAt = null;
        foreach (var (member, seen) in _observed.ToArray())
            _observed[member] = seen with { At = seen.At + now - since };
    }

    /// <summary>Records a member's answer.</summary>
    /// <param name="member">The member.</param>
    /// <param name="report">Its report; null if it has no zone settings.</param>
    /// <param name="term">The leader's term.</param>
    /// <param name="recentCommit">The index that a member must have applied to count as caught up.</param>
    /// <param name="now">The time.</param>
    public void Record(Identity member, ZoneReport? report, long term, long recentCommit, TimeSpan now)
    {
        TimeSpan? fitSince = null;
        if (report is { MayLead: true } && Agrees(report) && report.Term == term && report.AppliedIndex >= recentCommit)
        {
            // A restart between two reports shows only in the uptime.
            var observed = FitFor(member, now) ?? TimeSpan.Zero;
            fitSince = now - (observed < report.Uptime ? observed : report.Uptime);
        }

        _observed[member] = new Observation(report, _pausedAt ?? now, fitSince);
    }

    /// <summary>Returns for how long a member in the zone has been fit to lead without interruption; null if it is not fit.</summary>
    public TimeSpan? FitFor(Identity member, TimeSpan now) =>
        _observed.TryGetValue(member, out var seen) && IsRecent(seen, now) ? now - seen.FitSince : null;

    /// <summary>Returns true for a member that is in the zone, prefers it too, and has reported recently. It may be unfit.</summary>
    public bool IsPresent(Identity member, TimeSpan now) =>
        _observed.TryGetValue(member, out var seen) && IsRecent(seen, now) && Agrees(seen.Report);

    /// <summary>Returns true if the member has answered in this term. Its report is null if it has no zone settings.</summary>
    public bool TryGetReport(Identity member, out ZoneReport? report)
    {
        var hasAnswered = _observed.TryGetValue(member, out var seen);
        report = seen.Report;
        return hasAnswered;
    }

    /// <summary>
    /// Returns true if the member is in the zone and prefers it too. Such a member never passes leadership out of the zone, so members with
    /// different settings cannot pass it back and forth.
    /// </summary>
    public bool Agrees(ZoneReport? report) => report?.Zone == Zone && report.LeaderZone == _setting;

    private bool IsRecent(Observation seen, TimeSpan now) => (_pausedAt ?? now) - seen.At <= maxSilence;

    private readonly record struct Observation(ZoneReport? Report, TimeSpan At, TimeSpan? FitSince);
}
