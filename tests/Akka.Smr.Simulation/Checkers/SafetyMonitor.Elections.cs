using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>Checks campaigns and leader stickiness.</summary>
internal sealed partial class SafetyMonitor
{
    private readonly CampaignRule _campaigns = new();

    /// <summary>A replica has received a vote request while it was bound to its leader.</summary>
    public static void OnVoteRequestWhileBound(SimulatedNode node, Envelope request, HardState before, HardState after) =>
        Stickiness.OnVoteRequest(node.Disk.Number, request, before, after);

    /// <summary>A leader remains leader after its timer has fired.</summary>
    public static void OnLeaderTick(SimulatedNode node, CheckQuorum contact, long now) =>
        contact.OnTick(node.Disk.Number, now, node.Configuration!);

    private void CheckCampaign(SimulatedNode node, RoleKind role, Term term)
    {
        if (role is not (RoleKind.PreCandidate or RoleKind.Candidate))
            return;
        var isKnownToVote = node.ConfigurationIndex > node.Replica!.CommitIndex.Value
            || node.Configuration?.Find(node.Disk.Identity) is { IsVoter: true };
        CampaignRule.OnCampaignStarted(node.Disk.Number, node.IsStallReported, isKnownToVote);
        if (role == RoleKind.Candidate && node.CurrentMessage is not TimeoutNow)
            _campaigns.OnCandidacy(node.Disk.Number, term.Value, node.Configuration!);
    }

    private void CheckPreVote(SimulatedNode node, Envelope answer)
    {
        _campaigns.OnPreVoteGranted(node.Disk.Number, answer.Term.Value, answer.To);

        // A response that waited for the disk was granted earlier, possibly before the leader's message arrived.
        if (node.CurrentMessage is PreVote)
            Stickiness.OnPreVoteGranted(node.Disk.Number, answer, !node.IsFreeToVote, node.HasJustVoted);
    }

    private void CheckTimeoutNow(SimulatedNode node, Envelope invitation)
    {
        node.TimeoutNowTerm = invitation.Term;
        var target = Majority.DiskOf(invitation.To);
        foreach (var other in Nodes)
        {
            // The leader may not know yet that the target has discarded its log.
            if (other.Disk.Number == target && !other.Disk.WasCorrupt)
                TransferRule.OnTimeoutNow(node.Disk.Number, node.LastEntry, target, other.Disk.Durable);
        }
    }
}
