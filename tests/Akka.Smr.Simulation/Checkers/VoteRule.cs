using System.Runtime.InteropServices;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that a disk votes at most once in a term, and that the vote is durable before it is sent (§3.4, §3.8). This includes a
/// candidate's vote for itself. Durable means that the simulated disk would return the vote after a crash now. Also checks that every
/// leader has such votes from a quorum, in both halves of a joint configuration (§4.3).
/// </summary>
internal sealed class VoteRule
{
    private readonly Dictionary<(int Disk, long Term), Identity> _votes = [];
    private readonly Dictionary<(int Candidate, long Term), ulong> _voters = [];
    private readonly Dictionary<(int Candidate, long Term), EntryId> _logs = [];

    /// <summary>A candidate announces its last log entry.</summary>
    public void OnCandidacy(int disk, long term, EntryId last) => _logs[(disk, term)] = last;

    /// <summary>A vote goes to a candidate only if its log is at least as up to date as the voter's (§3.6.1).</summary>
    public void CheckUpToDate(int disk, long term, Identity candidate, EntryId durableLast)
    {
        var last = _logs.GetValueOrDefault((Majority.DiskOf(candidate), term));

        // An entry of this term comes from the candidate, so it was already elected and this response is late.
        var isBehind = last.Term < durableLast.Term || (last.Term == durableLast.Term && last.Index < durableLast.Index);
        if (isBehind && durableLast.Term.Value < term)
            throw new RuleViolationException(
                nameof(VoteRule), $"disk {disk} has {durableLast} and votes in term {term} for {candidate}, whose log ends at {last}");
    }

    /// <summary>A vote is sent: either granted to another member, or the candidate's own vote that its request implies.</summary>
    public void OnVoteSent(int disk, long term, Identity candidate, HardState durable)
    {
        if (!_votes.TryAdd((disk, term), candidate) && _votes[(disk, term)] != candidate)
            throw new RuleViolationException(
                nameof(VoteRule), $"disk {disk} votes for {_votes[(disk, term)]} and for {candidate} in term {term}");
        if (durable.Term.Value != term || durable.Vote != candidate)
            throw new RuleViolationException(
                nameof(VoteRule), $"disk {disk} speaks of its vote for {candidate} in term {term}, but holds {durable}");
        CollectionsMarshal.GetValueRefOrAddDefault(_voters, (Majority.DiskOf(candidate), term), out _) |= 1UL << disk;
    }

    /// <summary>A candidate has won the election of a term under its active configuration.</summary>
    public void OnElected(int disk, long term, Configuration configuration, HardState own)
    {
        var voters = _voters.GetValueOrDefault((disk, term));

        // A single-member group sends no vote request, but the vote must still be durable.
        if (own.Term.Value == term && Majority.DiskOf(own.Vote) == disk)
            voters |= 1UL << disk;
        if (!Majority.Agrees(configuration, voters))
            throw new RuleViolationException(
                nameof(VoteRule), $"disk {disk} leads term {term} by the votes of {voters:b} alone, of {configuration}");
    }

    /// <summary>A member responds to the leader of a term, which relies on that term being durable.</summary>
    public static void OnResponseToLeader(int disk, long term, HardState durable)
    {
        if (durable.Term.Value < term)
            throw new RuleViolationException(nameof(VoteRule), $"disk {disk} answers the leader of term {term}, but holds {durable}");
    }
}
