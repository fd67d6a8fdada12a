using Akka.Smr.Raft.Leadership;

namespace Akka.Smr.Raft.Roles;

/// <content>
/// Quiescence. A node hosts many groups, and most are idle most of the time. The leader of an idle group stops sending heartbeats but
/// remains the leader.
/// </content>
internal sealed partial class Leader
{
    // The time of the last request.
    private TimeSpan _calledAt;

    // The time at which the leader quiesced, or null while it is active.
    private TimeSpan? _sleepsSince;

    public override bool IsAsleep => _sleepsSince is not null;

    private bool HasRested => State.Now.Monotonic - _calledAt >= State.Options.SleepAfter;

    /// <summary>
    /// Wakes up and sends a heartbeat round immediately. The quorum gets its usual time to respond. Until then the leader assumes that it
    /// still leads, and serves nothing without a round of its own.
    /// </summary>
    public override void OnCalled()
    {
        _calledAt = State.Now.Monotonic;
        if (_sleepsSince is not { } since)
            return;
        _sleepsSince = null;
        _followers.HaveSlept(State.Now.Monotonic - since);
        Tick();
    }

    /// <summary>Quiesces instead of sending another round, if the group has been idle long enough and nothing is in progress.</summary>
    private bool FallsAsleep()
    {
        if (!_isReady || !HasRested || _transfer.IsUnderWay || !_reads.IsIdle || !QuiescenceRule.Allows(State, _followers, _rounds.Current))
            return false;
        _sleepsSince = State.Now.Monotonic;
        _rounds.End();
        return true;
    }
}
