using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks leader stickiness. A member with recent leader contact grants no pre-vote, and grants no vote unless the leader has sent
/// TimeoutNow (§4.2.3, §6.4.1). A member that has just voted, for itself or another member, grants no pre-vote either (§3.4).
/// </summary>
internal static class Stickiness
{
    /// <summary>A member has received a vote request while it was bound to its leader.</summary>
    public static void OnVoteRequest(int disk, Envelope request, HardState before, HardState after)
    {
        if (request.Body is RequestVote { Force: false } && before != after)
            throw new RuleViolationException(
                nameof(Stickiness), $"disk {disk} has just heard its leader, and goes from '{before}' to '{after}' for {request}");
    }

    /// <summary>A member grants a pre-vote in the step in which the request arrived.</summary>
    public static void OnPreVoteGranted(int disk, Envelope answer, bool isBound, bool hasJustVoted)
    {
        if (isBound)
            throw new RuleViolationException(nameof(Stickiness), $"disk {disk} has just heard its leader, and says {answer}");
        if (hasJustVoted)
            throw new RuleViolationException(nameof(Stickiness), $"disk {disk} has just given its vote, and says {answer}");
    }
}
