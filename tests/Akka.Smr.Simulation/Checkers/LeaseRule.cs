using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that at most one lease is valid (§6.4.1). A leader may serve a read without a heartbeat round only while no later leader has been
/// or could be elected. The latter is decided by each voter's own clock and last leader contact, not by the leader's view.
/// </summary>
internal static class LeaseRule
{
    /// <summary>A leader serves a read, or lets a follower serve it, in the step in which the read arrived.</summary>
    /// <param name="disk">The leader.</param>
    /// <param name="term">The leader's term.</param>
    /// <param name="lastElectedTerm">The last term that had a leader.</param>
    /// <param name="configuration">The leader's active configuration.</param>
    /// <param name="free">The disks that have had no contact with the leader for so long that they may vote for another member.</param>
    /// <param name="hasInvited">True if the leader has sent TimeoutNow in its term.</param>
    public static void OnLeaseRead(int disk, long term, long lastElectedTerm, Configuration configuration, ulong free, bool hasInvited)
    {
        if (lastElectedTerm > term)
            throw new RuleViolationException(
                nameof(LeaseRule), $"disk {disk} serves a read by its lease of term {term} while term {lastElectedTerm} has a leader");
        if (Majority.Agrees(configuration, free))
            throw new RuleViolationException(
                nameof(LeaseRule),
                $"disk {disk} serves a read by its lease of term {term} while {free:b} are free to elect another, in {configuration}");
        if (hasInvited && (Majority.Voters(configuration, outgoing: false) & ~(1UL << disk)) != 0)
            throw new RuleViolationException(
                nameof(LeaseRule), $"disk {disk} serves a read by its lease of term {term} after it has invited an election");
    }
}
