namespace Akka.Smr.Byzantine.Consensus;

/// <summary>All that a validator must remember of a height. Each record replaces the last, so a restart reads only one.</summary>
internal sealed record VoteRecord(long Height)
{
    public int Round { get; init; }

    /// <summary>This validator's proposal in the round, until it precommits that value.</summary>
    public Proposal? Proposal { get; init; }

    public Vote? Prevote { get; init; }

    public Vote? Precommit { get; init; }

    /// <summary>Its last precommit for a value: the paper's locked value and locked round.</summary>
    public Vote? Lock { get; init; }

    /// <summary>The latest quorum of prevotes for a known value: the paper's valid value and valid round.</summary>
    public Certified? Valid { get; init; }

    /// <summary>The latest quorum of any precommits, which lets other validators leave its round too.</summary>
    public Certificate? RoundEnd { get; init; }

    public IEnumerable<Message> Signed => new Message?[] { Proposal, Prevote, Precommit }.OfType<Message>();
}
