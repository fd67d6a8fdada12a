namespace Akka.Smr.Byzantine.Consensus;

/// <summary>The validators of one height, and their keys.</summary>
internal interface ICommittee
{
    long Height { get; }

    int Count { get; }

    /// <summary>The position of this validator.</summary>
    int Self { get; }

    int ProposerOf(int round);

    Vote Sign(Statement statement);

    /// <summary>Checks the signature of a vote whose signer is in range.</summary>
    bool IsSigned(Vote vote);

    /// <summary>True if a member has signed the vote for this height.</summary>
    sealed bool Accepts(Vote vote) => vote.Height == Height && vote.Round >= 0 && (uint)vote.Signer < Count && IsSigned(vote);
}
