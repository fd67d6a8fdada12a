using Akka.Smr.Raft.Leadership;

namespace Akka.Smr.Raft.Roles;

/// <content>
/// Quiescence. A node hosts many groups, and most are idle most of the time. The leader of an idle group stops sending heartbeats but
/// remains the leader.
/// </content>
internal sealed partial class Leader
{
    // The time of the last request.
    private TimeSpan _lastActivityAt;

    // The time at which the leader quiesced, or null while it is active.
    private TimeSpan? _quiescedSince;

    public override bool IsQuiesced => _quiescedSince is not null;

    private bool IsIdleLongEnough => State.Now.Monotonic - _lastActivityAt >= State.Options.SleepAfter;

    /// <summary>
    /// Wakes up and sends a heartbeat round immediately. The quorum gets its usual time to respond. Until then the leader assumes that it
    /// still leads, and serves nothing without a round of its own.
    /// </summary>
    public override void OnActivity()
    {
        _lastActivityAt = State.Now.Monotonic;
        if (_quiescedSince is not { } since)
            return;
        _quiescedSince = null;
        _followers.DiscountQuiescence(State.Now.Monotonic - since);
        Tick();
    }

    /// <summary>Quiesces instead of sending another round, if the group has been idle long enough and nothing is in progress.</summary>
    private bool TryQuiesce()
    {
        if (!_isReady || !IsIdleLongEnough || _transfer.IsInProgress || !_reads.IsIdle || _change.IsConfirming
            || !QuiescenceRule.Allows(State, _followers, _rounds.Current))
            return false;
        _quiescedSince = State.Now.Monotonic;
        _rounds.AnnounceQuiescence();
        return true;
    }
}
