namespace Akka.Smr.Byzantine.Consensus;

/// <summary>
/// The votes of a quorum in one phase of one round. It is judged on its own, so it counts even if a signer has sent the receiver another
/// vote. Otherwise a faulty validator could make a quorum unusable for some members.
/// </summary>
internal sealed class Certificate(IReadOnlyList<Vote> votes)
{
    public IReadOnlyList<Vote> Votes { get; } = votes.Count > 0 ? votes : throw new InvalidDataException("A certificate has no votes.");

    public long Height => Votes[0].Height;

    public int Round => Votes[0].Round;

    public Phase Phase => Votes[0].Phase;

    /// <summary>The value of all votes; null if they differ.</summary>
    public Hash? Value { get; } = votes.All(vote => vote.Value == votes[0].Value) ? votes[0].Value : null;

    public bool IsValid(ICommittee committee) =>
        Votes.Count >= Quorums.Of(committee.Count)
        && Phase is Phase.Prevote or Phase.Precommit
        && Votes.All(vote => vote.Round == Round && vote.Phase == Phase)
        && Votes.DistinctBy(static vote => vote.Signer).Count() == Votes.Count
        && Votes.All(committee.Accepts);
}
