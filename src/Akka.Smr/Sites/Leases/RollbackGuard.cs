using Akka.Event;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Leases;

/// <summary>
/// Withholds the grants of a third site that may have lost a promotion, because it was started from old volumes. Times are on the node's
/// monotonic clock.
/// </summary>
internal sealed class RollbackGuard(SiteLease lease, SiteTerms terms, ILoggingAdapter log)
{
    private const string Remedy = "It grants the lease once a majority of the standby has answered.";
    private const string Lost = $"The third site has lost data, which may include a promotion. Never start it from old volumes. {Remedy}";
    private const string Outdated = $"The third site lacks the last change of the primary, so it may also lack a promotion. {Remedy}";

    private ThirdSiteMark _mark = lease.Mark is { } stored && stored.Version == terms.Version ? stored : new(terms.Version, 0, 0);
    private Answer? _last;
    private TimeSpan _answersSince;
    private TimeSpan? _lostAt;

    /// <summary>
    /// True if an answer may renew the lease. A promotion can have completed only after this node's lease had ended. The node then reads
    /// for one duration first, in which a promoted site repeats a lost claim. Without agreed terms, no promotion has relied on the lease.
    /// </summary>
    public bool AllowsGrant => _lostAt is null && (lease.IsHeld || terms.Version == 0 || _last?.SentAt - _answersSince >= terms.Duration);

    /// <summary>The highest version of the terms that the third site has ever shown as retired.</summary>
    public long RetiredVersion => _mark.RetiredVersion;

    /// <summary>Compares an answer with the previous one, or the first answer with the stored mark.</summary>
    public void OnAnswered(TimeSpan sentAt, long index, LeaseState state, SiteRole role)
    {
        var answer = new Answer(sentAt, lease.Now.Monotonic, index, state.Record?.Term ?? -1);
        if (_last is null || answer.ReceivedAt - _last.SentAt >= terms.Length)
            _answersSince = answer.ReceivedAt;
        _mark = _mark with { RetiredVersion = Math.Max(RetiredVersion, state.RetiredVersion) };
        if (lease.End?.Monotonic > _lostAt + terms.Length)
            _lostAt = null;

        // Concurrent requests may be answered in any order.
        if (sentAt <= _last?.ReceivedAt)
            return;

        // A standby may accept a wiped third site. The primary must remember that loss, because the old volumes can still return.
        var isNew = role != SiteRole.Primary && IsWiped(state);
        if (terms.Version > 0 && (index < (_last?.Index ?? (isNew ? 0 : _mark.Index)) || answer.Term < _last?.Term))
        {
            _lostAt = answer.ReceivedAt;
            log.Error("{0}", Lost);
        }

        // The third site's log grows again, so the primary records a loss with an index that no answer reaches.
        _mark = _mark with { Index = _lostAt is not null && role == SiteRole.Primary ? long.MaxValue : index };
        _last = answer;
        if (terms.Version > 0)
            lease.Mark = _mark;
    }

    /// <summary>Returns the reason why a node without a lease must neither use nor update a state; null if there is none.</summary>
    public string? Obstacle(SiteView view, LeaseState state) =>
        view.Role != SiteRole.Primary || lease.IsHeld || terms.Version == 0 || state.Record?.Term > view.Record.Term ? null
        : state.Record?.Term < view.Record.Term ? Outdated
        : _lostAt is not null && !IsWiped(state) ? Lost
        : null;

    /// <summary>Returns true until a register's first claim is settled. The link does that only after the standby has answered.</summary>
    public static bool IsWiped(LeaseState state) => state is { IsSettled: false, PreviousDuration.Ticks: 0 };

    private sealed record Answer(TimeSpan SentAt, TimeSpan ReceivedAt, long Index, long Term);
}
