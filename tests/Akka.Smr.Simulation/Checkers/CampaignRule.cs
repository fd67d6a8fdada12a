using System.Runtime.InteropServices;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks which members campaign (§3.4, §4.2.2), and when. Only a voter with a responsive disk may campaign. It needs a quorum of pre-votes
/// for that term (§9.6), unless the leader has sent it TimeoutNow (§3.10).
/// </summary>
internal sealed class CampaignRule
{
    private readonly Dictionary<(int Candidate, long Term), ulong> _granted = [];

    /// <summary>A member grants a pre-vote for a term.</summary>
    public void OnPreVoteGranted(int disk, long term, Identity candidate) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_granted, (Majority.DiskOf(candidate), term), out _) |= 1UL << disk;

    /// <summary>A member starts to request pre-votes or votes.</summary>
    /// <param name="disk">The member.</param>
    /// <param name="isStalled">True if the member was notified that its disk has stalled.</param>
    /// <param name="isKnownToVote">False if its active configuration is committed and does not list it as a voter.</param>
    public static void OnCampaignStarted(int disk, bool isStalled, bool isKnownToVote)
    {
        if (isStalled)
            throw new RuleViolationException(nameof(CampaignRule), $"disk {disk} does not answer, and its member stands for election");
        if (!isKnownToVote)
            throw new RuleViolationException(nameof(CampaignRule), $"the member of disk {disk} stands for election, and is no voter");
    }

    /// <summary>A member becomes a candidate in a term without having received TimeoutNow.</summary>
    public void OnCandidacy(int disk, long term, Configuration configuration)
    {
        var granted = _granted.GetValueOrDefault((disk, term)) | (1UL << disk);
        if (!Majority.Agrees(configuration, granted))
            throw new RuleViolationException(
                nameof(CampaignRule),
                $"disk {disk} stands for election in term {term} by the pre-votes of {granted:b} alone, of {configuration}");
    }
}
