using Akka.Smr.Raft.Leadership;

namespace Akka.Smr.Raft.Roles;

/// <content>Many groups live on a node, and most of them are asked for nothing most of the time: such a leader stays silent, and leads on.</content>
internal sealed partial class Leader
{
    // When anybody wanted something last.
    private TimeSpan _calledAt;

    // Null while it is awake.
    private TimeSpan? _sleepsSince;

    public override bool IsAsleep => _sleepsSince is not null;

    private bool HasRested => State.Now.Monotonic - _calledAt >= State.Options.SleepAfter;

    /// <summary>
    /// Awake again, it tells everybody at once. Its quorum has all the time to answer that it always has: until then it leads, as far as it
    /// knows, and answers nothing without a round of its own.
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

    /// <summary>In place of another round, if nobody has wanted anything for long enough and nothing is under way.</summary>
    private bool FallsAsleep()
    {
        if (!_isReady || !HasRested || _transfer.IsUnderWay || !_reads.IsIdle || !QuiescenceRule.Allows(State, _followers, _rounds.Current))
            return false;
        _sleepsSince = State.Now.Monotonic;
        _rounds.End();
        return true;
    }
}
