using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that a leader without quorum contact for an election timeout steps down by its next tick (§6.2). One instance tracks one process,
/// by that process's clock.
/// </summary>
/// <param name="patience">An election timeout plus the heartbeat intervals that may pass before the leader notices.</param>
internal sealed class CheckQuorum(long patience)
{
    private readonly long[] _heardAt = new long[64];
    private long _since;

    /// <summary>The process has become leader or changed its configuration, so the timeout starts again.</summary>
    public void Reset(long now) => _since = now;

    /// <summary>The leader receives a response.</summary>
    public void OnResponse(int disk, long now) => _heardAt[disk] = now;

    /// <summary>The leader's timer has fired, and it remains leader.</summary>
    public void OnTick(int disk, long now, Configuration configuration)
    {
        if (now - _since <= patience)
            return;
        var heard = 1UL << disk;
        for (var other = 0; other < _heardAt.Length; other++)
        {
            if (_heardAt[other] >= _since && now - _heardAt[other] <= patience)
                heard |= 1UL << other;
        }

        if (!Majority.Commits(configuration, heard))
            throw new RuleViolationException(
                nameof(CheckQuorum),
                $"disk {disk} goes on leading, and has heard only {heard:b} of {configuration} for an election timeout");
    }
}
